package io.fastdp.controller.forwarding.path;

import com.google.common.collect.ImmutableSet;
import io.fastdp.netlink.xfrm.Direction;
import io.fastdp.netlink.xfrm.Network;
import io.fastdp.netlink.xfrm.Policy;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The underlay networks that may send unencrypted VXLAN packets to this node: the trusted subnets if a password is set,
 * otherwise all. IPsec policies enforce it. A tunnel id has 24 bits and is not secret, so nothing else distinguishes a
 * peer's frame from a forged one. Immutable.
 *
 * @param networks the permitted networks
 */
public record CleartextAllowlist(ImmutableSet<Network> networks) {
    /** Without a password. */
    public static final CleartextAllowlist ALL = new CleartextAllowlist(ImmutableSet.of(Network.ANY, Network.ANY_IPV6));

    /**
     * Narrows the list to the neighbours in it, because a VXLAN device, unlike a flow, accepts frames from any address.
     */
    public CleartextAllowlist among(NeighbourPaths links) {
        return new CleartextAllowlist(links.vxlanPaths()
                .map(VxlanPath::remote)
                .filter(remote -> networks.stream().anyMatch(network -> network.contains(remote)))
                .map(Network::of)
                .collect(ImmutableSet.toImmutableSet()));
    }

    /** The hosts of a list that {@link #among} has narrowed. */
    public AllowedSenders hosts(Set<Integer> udpPorts) {
        return new AllowedSenders(
                ImmutableSet.copyOf(udpPorts),
                networks.stream().map(Network::first).collect(ImmutableSet.toImmutableSet()));
    }

    /**
     * The IPsec policies for IPv4, and for IPv6 if any path uses it. Without such a path, no flow or device accepts
     * IPv6 packets.
     */
    public ImmutableSet<Policy> policies(Set<Integer> udpPorts, NeighbourPaths links) {
        boolean ipv6 = Stream.concat(
                        links.connections().values().stream().map(NeighbourConnection::link), links.vxlanPaths())
                .anyMatch(VxlanPath::isIpv6);
        return ImmutableSet.<Policy>builder()
                .addAll(policies(udpPorts, Network.ANY))
                .addAll(ipv6 ? policies(udpPorts, Network.ANY_IPV6) : Set.of())
                .build();
    }

    /**
     * Policies that drop plain frames from other networks. Those of a connection name both hosts, so they take
     * precedence.
     *
     * @param all all addresses of one family
     */
    public ImmutableSet<Policy> policies(Set<Integer> udpPorts, Network all) {
        if (networks.contains(all)) {
            return ImmutableSet.of();
        }
        ImmutableSet.Builder<Policy> policies = ImmutableSet.builder();
        for (int port : udpPorts) {
            // Permissions come first, so that a permitted network is never blocked.
            networks.stream()
                    .filter(trusted -> all.contains(trusted.first()))
                    .forEach(trusted -> policies.add(inbound(trusted, all, port, true)));
            policies.add(inbound(all, all, port, false));
        }
        return policies.build();
    }

    private static Policy inbound(Network source, Network all, int port, boolean optional) {
        return new Policy(Direction.IN, source, all, port, optional, ConnectionEncryption.REQ_ID);
    }
}
