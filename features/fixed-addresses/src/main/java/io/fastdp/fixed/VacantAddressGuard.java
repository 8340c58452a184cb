package io.fastdp.fixed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import io.fastdp.base.file.DeferredWriter;
import io.fastdp.base.file.StateFile;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.controller.attach.AddressOwnership;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.fixed.pod.AddressList;
import io.fastdp.fixed.pod.PodApi;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.address.Spans;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.objects.ObjectMeta;
import io.fastdp.kubernetes.watch.ClusterObject;
import io.fastdp.kubernetes.watch.ClusterWatch;
import io.fastdp.kubernetes.watch.ObjectName;
import io.fastdp.kubernetes.watch.WatchListener;
import io.fastdp.kubernetes.watch.WatchedResource;
import io.fastdp.netlink.route.LinkIndex;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Watches the namespaces' annotations, and tells the source guard which vacant addresses each container may claim. It saves
 * the annotations, so that the next agent can do so while the API server fails. Thread-safe.
 */
final class VacantAddressGuard implements WatchListener, Closeable {
    private static final String FORMAT = "version 1";
    private static final Duration SAVE_DELAY = Duration.ofMillis(100);

    private final Cidr range;
    private final AddressOwnership ownership;
    private final Runnable onChange;
    private final ClusterWatch watch;
    private final Map<String, List<Cidr>> allowed = new ConcurrentHashMap<>();
    /** The saved namespaces that the API server has not listed yet. */
    private final Set<String> unconfirmed = ConcurrentHashMap.newKeySet();

    private final DeferredWriter writer;
    private volatile boolean isKnown;

    VacantAddressGuard(
            Cidr range,
            ApiServerClient api,
            StateFile file,
            OpenProblems problems,
            AddressOwnership ownership,
            Runnable onChange) {
        this.range = range;
        this.ownership = ownership;
        this.onChange = onChange;
        file.read(VacantAddressGuard::decode).ifPresent(saved -> {
            allowed.putAll(saved);
            unconfirmed.addAll(saved.keySet());
            isKnown = true;
        });
        this.writer = new DeferredWriter(
                file,
                "fastdp-vacant",
                problems,
                "after a restart, pods could claim vacant fixed addresses until the API server answers",
                this::encode);
        this.watch = new ClusterWatch(api);
        watch.watch(WatchedResource.namespaces("metadata.annotations." + PodApi.ALLOWED.replace(".", "\\.")), this);
    }

    /** After the format, each line has a namespace and its networks. */
    private byte[][] encode() {
        StringBuilder text = new StringBuilder(FORMAT).append('\n');
        allowed.forEach((namespace, networks) -> {
            text.append(namespace);
            networks.forEach(network -> text.append(' ').append(network));
            text.append('\n');
        });
        return new byte[][] {text.toString().getBytes(UTF_8)};
    }

    private static Map<String, List<Cidr>> decode(byte[] content) throws IOException {
        List<String> lines = new String(content, UTF_8).lines().toList();
        if (lines.indexOf(FORMAT) != 0) {
            throw new IOException("its format is unknown");
        }
        Map<String, List<Cidr>> saved = new HashMap<>();
        try {
            for (String line : lines.subList(1, lines.size())) {
                List<String> words = Splitter.on(' ').splitToList(line);
                saved.put(words.get(0), words.stream().skip(1).map(Cidr::parse).toList());
            }
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
        return saved;
    }

    /** Reserves nothing until the namespaces are known, so that an upgrade does not cut off a permitted floating address. */
    void update(List<Attachment> containers) {
        if (!isKnown) {
            return;
        }
        Map<LinkIndex, List<Cidr>> exceptions = new HashMap<>();
        for (Attachment each : containers) {
            List<Cidr> networks = each.isManual()
                    ? List.of(range)
                    : each.pod().map(pod -> allowed.get(pod.namespace())).orElse(List.of());
            if (!networks.isEmpty()) {
                exceptions.put(each.hostIndex(), networks);
            }
        }
        ownership.reserve(range, exceptions);
    }

    @Override
    public void added(ClusterObject namespace) {
        String text =
                ObjectMeta.of(JsonField.root(namespace.fields())).annotations().getOrDefault(PodApi.ALLOWED, "");
        List<Span> spans;
        try {
            spans = Spans.intersect(AddressList.ofNamespace(text), List.of(Span.of(range)));
        } catch (IllegalArgumentException e) {
            spans = List.of(); // a pod that asks for an address gets the error
        }
        set(
                namespace.name().name(),
                spans.stream().flatMap(each -> each.cidrs().stream()).toList());
    }

    private void set(String namespace, List<Cidr> networks) {
        unconfirmed.remove(namespace);
        List<Cidr> before = networks.isEmpty() ? allowed.remove(namespace) : allowed.put(namespace, networks);
        if (!networks.equals(Objects.requireNonNullElse(before, List.of()))) {
            changed();
        }
    }

    private void changed() {
        if (isKnown) {
            writer.saveWithin(SAVE_DELAY);
            onChange.run();
        }
    }

    @Override
    public void deleted(ObjectName namespace) {
        set(namespace.name(), List.of());
    }

    @Override
    public void listed() {
        allowed.keySet().removeAll(unconfirmed);
        unconfirmed.clear();
        isKnown = true;
        changed();
    }

    @Override
    public void close() {
        watch.close();
        writer.close();
    }
}
