package io.fastdp.kubernetes.api;

import com.google.common.base.Splitter;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.kubernetes.objects.ObjectMeta;
import io.fastdp.kubernetes.peers.ListedPeer;
import io.fastdp.kubernetes.peers.PeerList;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The list of the cluster's agents ({@link PeerList}) together with the Kubernetes ConfigMap from which it was read. An
 * update of the list needs that ConfigMap: its other content is written back unchanged, and its resource version lets
 * the API server detect concurrent updates. Immutable.
 *
 * @param configMap the whole object, including its resource version
 */
public record StoredPeerList(PeerList peerList, JsonField configMap) {
    private static final String PREFIX = "kube-peers.weave.works/";
    private static final String PEERS = PREFIX + "peers";

    /** It lacks the prefix, under which earlier releases and Weave Net expect only locks. */
    public static final String RANGE = "fastdp.io/ipalloc-range";

    /** Lists {@code node=address} pairs, separated by commas. */
    private static final String SOURCES = "fastdp.io/source-addresses";

    /** The value of the annotation {@link #PEERS}. */
    private record Listing(List<ListedPeer> peers) implements JsonRecord.Capitalized {}

    static StoredPeerList of(JsonField configMap) throws IOException {
        Map<String, String> annotations = ObjectMeta.of(configMap).annotations();
        SortedMap<String, String> locks = new TreeMap<>();
        annotations.forEach((name, holder) -> {
            if (isLock(name)) {
                locks.put(name.substring(PREFIX.length()), holder);
            }
        });
        return new StoredPeerList(new PeerList(peers(annotations.getOrDefault(PEERS, "")), locks), configMap);
    }

    private static boolean isLock(String annotation) {
        return annotation.startsWith(PREFIX) && !annotation.equals(PEERS);
    }

    private static List<ListedPeer> peers(String text) throws IOException {
        return text.isEmpty()
                ? List.of()
                : JsonField.parse(text).asLenient(Listing.class).peers();
    }

    /** The same object with another list. */
    public StoredPeerList with(PeerList changed) {
        return new StoredPeerList(changed, configMap);
    }

    /** The address range that agents with {@code IPALLOC_RANGE=auto} have recorded. */
    public Optional<String> range() {
        return Optional.ofNullable(ObjectMeta.of(configMap).annotations().get(RANGE));
    }

    public StoredPeerList withRange(String range) {
        return withAnnotation(RANGE, range);
    }

    /** By node name, the addresses from which agents dial although their Node objects do not list them. */
    public Map<String, List<String>> sourceAddresses() {
        String text = ObjectMeta.of(configMap).annotations().getOrDefault(SOURCES, "");
        return Splitter.on(',')
                .splitToStream(text)
                .map(Splitter.on('=').trimResults()::splitToList)
                .filter(pair -> pair.size() == 2)
                .collect(Collectors.groupingBy(
                        pair -> pair.get(0), Collectors.mapping(pair -> pair.get(1), Collectors.toList())));
    }

    public StoredPeerList withSourceAddresses(Map<String, List<String>> byNode) {
        return withAnnotation(
                SOURCES,
                byNode.entrySet().stream()
                        .flatMap(node -> node.getValue().stream().map(address -> node.getKey() + "=" + address))
                        .collect(Collectors.joining(",")));
    }

    private StoredPeerList withAnnotation(String name, String value) {
        Map<String, String> annotations =
                new LinkedHashMap<>(ObjectMeta.of(configMap).annotations());
        annotations.put(name, value);
        return new StoredPeerList(peerList, annotated(annotations));
    }

    /** The object to write. */
    JsonField toJson() {
        Map<String, String> annotations =
                new LinkedHashMap<>(ObjectMeta.of(configMap).annotations());
        annotations.keySet().removeIf(StoredPeerList::isLock);
        annotations.put(PEERS, JsonWriter.compact(new Listing(peerList.peers())));
        peerList.locks().forEach((peer, holder) -> annotations.put(PREFIX + peer, holder));
        return annotated(annotations);
    }

    private JsonField annotated(Map<String, String> annotations) {
        JsonField metadata =
                configMap.get("metadata").isObject() ? configMap.get("metadata") : JsonField.root(Map.of());
        return configMap.with(
                "metadata", metadata.with("annotations", annotations).value());
    }
}
