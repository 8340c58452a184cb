package io.fastdp.controller.ports;

import io.fastdp.netlink.route.IpPrefix;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;

/**
 * Says which ports are guarded, and who may use them. Immutable.
 *
 * @param own the ports of this node
 * @param gateways this host's addresses on the containers' bridge, at which no other host may use its ports
 * @param owners the user ids whose sockets may send to the targets
 */
record PortPlan(
        Ports own,
        List<InetAddress> gateways,
        Targets targets,
        Senders senders,
        HostDevices devices,
        List<Integer> owners) {
    /** The ports of one agent. TCP uses only the first, and UDP uses all. */
    record Ports(int first, int last) {}

    /** Any of these ports is guarded at any of these addresses and networks. */
    record Targets(List<Ports> ports, Set<InetAddress> addresses, List<IpPrefix> networks) {}

    /** The other hosts whose packets this host may route to the targets. */
    record Senders(Set<InetAddress> members, List<IpPrefix> admitted) {}
}
