package io.fastdp.controller.forwarding.plan;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.path.CleartextAllowlist;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.controller.forwarding.plan.EncryptionPlan.Hosts;
import io.fastdp.netlink.xfrm.Network;
import io.fastdp.netlink.xfrm.Policy;
import java.net.Inet6Address;
import java.util.Collection;
import java.util.Optional;

/**
 * What the nftables tables of a node with a password need to know to keep its frames encrypted (ADR 21). Immutable.
 *
 * @param udpPorts the VXLAN ports in use
 * @param trusted the networks to which frames may go in cleartext
 * @param ipv6 whether any path uses IPv6
 * @param connections the mesh connections whose frames travel in ESP, by their handles, which grow with time
 */
public record CleartextGuardPlan(
        ImmutableSet<Integer> udpPorts,
        ImmutableSet<Network> trusted,
        boolean ipv6,
        ImmutableSortedMap<Long, MeshSocket> connections) {

    /** The two ends of a mesh connection, as this node's socket has them. */
    public record MeshSocket(Hosts hosts, NeighbourConnection.TcpPorts ports) {}

    /** The plan for a state; empty if the node may send VXLAN to any host in cleartext. */
    public static Optional<CleartextGuardPlan> of(ForwardingState state, CleartextAllowlist cleartext) {
        if (cleartext.equals(CleartextAllowlist.ALL)) {
            return Optional.empty();
        }
        ImmutableSortedMap.Builder<Long, MeshSocket> connections = ImmutableSortedMap.naturalOrder();
        for (NeighbourConnection each : state.links().connections().values()) {
            if (each.encryption().isPresent()) {
                Hosts hosts = new Hosts(each.link().local(), each.link().remote());
                connections.put(
                        each.connection(),
                        new MeshSocket(hosts, each.handshake().ports()));
            }
        }
        return Optional.of(new CleartextGuardPlan(
                ImmutableSet.copyOf(state.ports().vxlan().keySet()),
                cleartext.networks(),
                CleartextAllowlist.usesIpv6(state.links()),
                connections.buildOrThrow()));
    }

    /**
     * Extends the plan to the paths that the kernel still has policies for. It goes on decrypting their packets after
     * the VXLAN port has closed, and would quote them in its ICMP errors.
     *
     * @return empty if no port is left to protect
     */
    public Optional<CleartextGuardPlan> covering(Collection<Policy> installed) {
        ImmutableSet.Builder<Integer> ports = ImmutableSet.<Integer>builder().addAll(udpPorts);
        boolean anyIpv6 = ipv6;
        for (Policy policy : installed) {
            if (policy.isBetweenHosts()) {
                ports.add(policy.destinationPort());
                anyIpv6 |= policy.source().first() instanceof Inet6Address;
            }
        }
        return Optional.of(new CleartextGuardPlan(ports.build(), trusted, anyIpv6, connections))
                .filter(plan -> !plan.udpPorts.isEmpty());
    }
}
