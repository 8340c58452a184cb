package io.fastdp.diagnostics.drops;

import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.netlink.IpProtocols;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The packets that one node watches. Immutable.
 *
 * @param name the container's name
 * @param interfaces at least one
 * @param other the only other end that is of interest
 * @param protocol with {@code port}, the only source or destination port that is of interest; 0 for all packets
 * @param peers the underlay addresses of the nodes whose tunnels may carry these packets
 */
record WatchedTraffic(
        String name,
        List<ContainerDevice> interfaces,
        Optional<InetAddress> other,
        int protocol,
        int port,
        Set<InetAddress> peers,
        int meshPort) {
    List<InetAddress> addresses() {
        return interfaces.stream().flatMap(each -> each.addresses().stream()).toList();
    }

    /** Whether a packet is one of ESP, VXLAN or sleeve between any hosts. */
    boolean isTunnel(PacketFlow flow) {
        return !flow.involves(addresses())
                && (flow.protocol() == IpProtocols.ESP
                        || (flow.protocol() == IpProtocols.UDP
                                && (flow.port() == meshPort || flow.port() == meshPort + 1)));
    }
}
