package io.fastdp.controller.forwarding.path;

import com.google.common.collect.ImmutableSet;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.xfrm.Direction;
import io.fastdp.netlink.xfrm.Network;
import io.fastdp.netlink.xfrm.Policy;
import java.net.InetAddress;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The underlay networks with which this node may exchange unencrypted VXLAN packets: the trusted subnets if a password
 * is set, otherwise all. IPsec policies enforce it. A tunnel id has 24 bits and is not secret, so nothing else
 * distinguishes a peer's frame from a forged one. Immutable.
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

    /** Whether any path uses IPv6. Without one, no flow or device sends or accepts IPv6 packets. */
    public static boolean usesIpv6(NeighbourPaths links) {
        return Stream.concat(links.connections().values().stream().map(NeighbourConnection::link), links.vxlanPaths())
                .anyMatch(VxlanPath::isIpv6);
    }

    /**
     * Policies that keep plain frames from leaving for other networks. They name no source, because the kernel looks up
     * the policy again after NAT or a change of route. They drop a packet by requiring a key that does not exist.
     *
     * <p>The permitted networks are cut out instead of getting policies of their own, which would override the host's
     * IPsec policies for those networks.
     *
     * @param all all addresses of one family
     */
    public ImmutableSet<Policy> outboundPolicies(Set<Integer> udpPorts, Network all) {
        return outside(all)
                .flatMap(destination -> udpPorts.stream()
                        .map(port ->
                                new Policy(Direction.OUT, all, destination, port, false, ConnectionEncryption.REQ_ID)))
                .collect(ImmutableSet.toImmutableSet());
    }

    /** The fewest prefixes that cover the addresses of a range which are in none of the networks. */
    private Stream<Network> outside(Network range) {
        if (networks.stream()
                .anyMatch(each -> each.prefixLength() <= range.prefixLength() && each.contains(range.first()))) {
            return Stream.empty();
        }
        if (networks.stream().noneMatch(each -> range.contains(each.first()))) {
            return Stream.of(range);
        }
        int length = range.prefixLength() + 1;
        InetAddress last = new IpPrefix(range.first(), range.prefixLength()).last();
        return Stream.concat(
                outside(new Network(range.first(), length)),
                outside(new Network(new IpPrefix(last, length).network(), length)));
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
