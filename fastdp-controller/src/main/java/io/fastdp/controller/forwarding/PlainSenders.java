package io.fastdp.controller.forwarding;

import com.google.common.collect.ImmutableSet;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.xfrm.Direction;
import io.fastdp.netlink.xfrm.Network;
import io.fastdp.netlink.xfrm.Policy;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The networks that may send plain frames to our VXLAN ports: with a password the trusted ones, else all. A tunnel id
 * has 24 bits and is not secret, so nothing else distinguishes a peer's frame from a forged one. Immutable.
 *
 * @param networks the permitted networks
 */
public record PlainSenders(ImmutableSet<Network> networks) {
    /** Without a password. */
    public static final PlainSenders ALL = new PlainSenders(ImmutableSet.of(Network.ANY));

    /** Only the neighbours among them: a VXLAN device, unlike a flow, takes frames from any address. */
    public PlainSenders among(NeighbourPaths links) {
        return new PlainSenders(Stream.concat(
                        links.connections().values().stream()
                                .filter(each -> each.excluded().isEmpty())
                                .map(NeighbourConnection::link),
                        links.kept().values().stream().map(NeighbourPaths.Kept::link))
                .map(VxlanPath::remote)
                .filter(remote -> networks.stream()
                        .anyMatch(network -> new Cidr(network.address(), network.prefixLength()).contains(remote)))
                .map(Network::of)
                .collect(ImmutableSet.toImmutableSet()));
    }

    /**
     * Policies that drop plain frames from other networks. Those of a connection name both hosts, so they take
     * precedence.
     */
    public ImmutableSet<Policy> policies(Set<Integer> udpPorts) {
        if (networks.contains(Network.ANY)) {
            return ImmutableSet.of();
        }
        ImmutableSet.Builder<Policy> policies = ImmutableSet.builder();
        for (int port : udpPorts) {
            // Permissions come first, so that a permitted network is never blocked.
            networks.forEach(trusted -> policies.add(inbound(trusted, port, true)));
            policies.add(inbound(Network.ANY, port, false));
        }
        return policies.build();
    }

    private static Policy inbound(Network source, int port, boolean optional) {
        return new Policy(Direction.IN, source, Network.ANY, port, optional, Encryption.REQ_ID);
    }
}
