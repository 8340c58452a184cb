package io.fastdp.controller.ports;

import com.google.common.collect.ImmutableSet;
import com.google.common.net.InetAddresses;
import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.controller.ports.PortPlan.Ports;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One node's message on the channel {@code fastdp-addresses} (docs/develop/protocol.md): where its agent listens. Immutable.
 *
 * @param version the time of the announcement, in milliseconds since 1970
 */
record HostAddresses(PeerName node, long version, Ports ports, Set<InetAddress> addresses) {
    static final int MAX_ADDRESSES = 1024;

    /** The mesh with sleeve, VXLAN and WireGuard. */
    private static final int MAX_PORTS = 3;

    private static final int LAST_PORT = 65_535;

    private record Message(String node, long version, int firstPort, int lastPort, List<String> addresses)
            implements JsonRecord {}

    HostAddresses {
        addresses = ImmutableSet.copyOf(addresses);
    }

    byte[] encode() {
        List<String> texts = addresses.stream().map(InetAddresses::toAddrString).toList();
        return Json.write(new Message(node.toString(), version, ports.first(), ports.last(), texts));
    }

    /** Returns empty for malformed bytes. */
    static Optional<HostAddresses> decode(byte[] payload) {
        try {
            Message message = JsonField.parse(payload).asLenient(Message.class);
            int first = message.firstPort();
            int last = message.lastPort();
            boolean arePorts = first > 0 && first < last && last <= LAST_PORT && last - first < MAX_PORTS;
            if (!arePorts
                    || message.addresses().size() > MAX_ADDRESSES
                    || message.addresses().stream().anyMatch(each -> each.contains("%"))) {
                return Optional.empty();
            }
            return Optional.of(new HostAddresses(
                    PeerName.parse(message.node()),
                    message.version(),
                    new Ports(first, last),
                    message.addresses().stream().map(InetAddresses::forString).collect(ImmutableSet.toImmutableSet())));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
