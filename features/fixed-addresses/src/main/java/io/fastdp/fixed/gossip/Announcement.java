package io.fastdp.fixed.gossip;

import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One node's message on the channel {@code fastdp-fixed} (docs/develop/protocol.md). Immutable.
 *
 * @param run the run id of the node's agent
 * @param version the time of the announcement, in milliseconds since 1970
 */
public record Announcement(PeerName node, long run, long version, Cidr range, Set<AddressUse> uses) {
    private record Message(String node, long run, long version, String range, List<Entry> holdings)
            implements JsonRecord {}

    private record Entry(String address, String identifier, String namespace, String name, String uid)
            implements JsonRecord {
        private static final PodRef NO_POD = new PodRef("", "", "");

        static Entry of(AddressUse use) {
            PodRef pod = use.pod().orElse(NO_POD);
            return new Entry(use.address().getHostAddress(), use.identifier(), pod.namespace(), pod.name(), pod.uid());
        }

        AddressUse toUse() {
            PodRef pod = new PodRef(text(namespace), text(name), text(uid));
            return new AddressUse(
                    Cidr.parseAddress(address),
                    text(identifier),
                    Optional.of(pod).filter(it -> !it.equals(NO_POD)));
        }

        private static String text(String untrusted) {
            return LogMessageFormatter.singleLine(untrusted);
        }
    }

    public Announcement {
        uses = Set.copyOf(uses);
    }

    byte[] encode() {
        return Json.write(new Message(
                node.toString(),
                run,
                version,
                range.toString(),
                uses.stream().map(Entry::of).toList()));
    }

    /** Returns empty for malformed bytes. */
    static Optional<Announcement> decode(byte[] payload) {
        try {
            Message message = JsonField.parse(payload).asLenient(Message.class);
            return Optional.of(new Announcement(
                    PeerName.parse(message.node()),
                    message.run(),
                    message.version(),
                    Cidr.parse(message.range()),
                    message.holdings().stream().map(Entry::toUse).collect(Collectors.toSet())));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
