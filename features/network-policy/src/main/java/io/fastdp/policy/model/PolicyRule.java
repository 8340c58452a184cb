package io.fastdp.policy.model;

import java.util.List;

/**
 * The conditions of an ingress or egress rule. A connection matches if one of the peers and one of the ports do. A
 * NetworkPolicy allows such connections. Immutable.
 *
 * @param index the rule's zero-based index in the policy
 * @param peers an empty list matches any peer, even outside the cluster
 * @param ports an empty list matches all ports and protocols, including protocols without ports
 */
public record PolicyRule(int index, List<PolicyPeer> peers, List<Ports> ports) {
    public PolicyRule {
        peers = List.copyOf(peers);
        ports = List.copyOf(ports);
    }

    /** The destination ports of a rule, matched after DNAT from a Service to a pod. */
    public sealed interface Ports permits PortRange, NamedPort {}

    /** An inclusive range of ports. */
    public record PortRange(Protocol protocol, int first, int last) implements Ports {
        /** The highest port. */
        public static final int LAST = 65535;

        /** All ports of a protocol. */
        public static PortRange all(Protocol protocol) {
            return new PortRange(protocol, 0, LAST);
        }
    }

    /** The port that the destination's pod has under this name. */
    public record NamedPort(PortName name) implements Ports {}
}
