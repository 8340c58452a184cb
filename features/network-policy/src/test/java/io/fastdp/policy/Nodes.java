package io.fastdp.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.policy.PolicyState.Desired;
import io.fastdp.policy.model.AddressParser;
import io.fastdp.policy.table.Field;
import io.fastdp.policy.table.PacketFilter;
import io.fastdp.policy.table.PacketFilter.Packet;
import io.fastdp.policy.table.Table;
import io.fastdp.policy.testing.SimulatedCluster;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Simulates the nodes of a cluster, each with its policy state and tables, and the path of packets through them. */
final class Nodes {
    static final int NEW = 8;
    static final int CLIENT_PORT = 40000;
    private static final int TCP_SYN = 2;
    private static final int RTN_LOCAL = 2;
    private static final int RTN_UNICAST = 1;

    /** @param tables as last compiled */
    private record Node(PolicyState state, List<Table> tables) {}

    private final Map<String, Node> nodes = new LinkedHashMap<>();
    private final Map<PolicyState, Long> revisions = new HashMap<>();

    Nodes(Collection<String> names) {
        for (String name : names) {
            nodes.put(name, new Node(new PolicyState(CompilerSettings.of(name)), new ArrayList<>()));
        }
    }

    void tell(SimulatedCluster.Event event) {
        nodes.values().forEach(node -> event.applyTo(node.state()));
    }

    void locate(Map<String, List<String>> addresses) {
        addresses.forEach((name, all) -> nodes.values()
                .forEach(node -> node.state()
                        .node(
                                name,
                                SimulatedCluster.nodeLabels(name),
                                all.stream().map(Nodes::address).toList())));
    }

    List<PolicyState> states() {
        return nodes.values().stream().map(Node::state).toList();
    }

    PolicyState state(String node) {
        return nodes.get(node).state();
    }

    List<Table> tables(String node) {
        return List.copyOf(nodes.get(node).tables());
    }

    /** Lets each node write its changes; returns the released addresses. */
    Set<InetAddress> sync() {
        Set<InetAddress> released = new HashSet<>();
        for (Node node : nodes.values()) {
            long revision = node.state().revision();
            Desired desired = node.state().compile();
            if (Long.valueOf(revision).equals(revisions.put(node.state(), revision))) {
                assertThat(desired.tables())
                        .as("the tables of an unchanged revision")
                        .isEqualTo(node.tables());
            }
            node.tables().clear();
            node.tables().addAll(desired.tables());
            released.addAll(desired.released());
        }
        return released;
    }

    static InetAddress address(String text) {
        return AddressParser.address(text).orElseThrow();
    }

    /** Where the ends of a connection are; blank outside the cluster. */
    record Ends(String sourceNode, boolean fromPod, String destinationNode, boolean toPod) {}

    /** The reason why the first packet does not arrive; empty if it does. */
    Optional<String> refusal(AttemptedConnection flow, Ends ends, int connectionState, boolean syn) {
        return refusal(flow, CLIENT_PORT, ends, connectionState, syn);
    }

    /** The same for a packet from another port. */
    Optional<String> refusal(AttemptedConnection flow, int from, Ends ends, int connectionState, boolean syn) {
        Packet packet = packet(flow)
                .with(Field.SOURCE_PORT, from)
                .with(Field.CONNECTION_STATE, connectionState)
                .with(Field.SOURCE_TYPE, RTN_UNICAST);
        if (flow.protocol() == IpProtocols.TCP) {
            packet.with(Field.TCP_FLAGS, syn ? TCP_SYN : 16);
        }
        if (ends.sourceNode().equals(ends.destinationNode()) && ends.fromPod() != ends.toPod()) {
            // Packets between a pod and its own node are not forwarded.
            return ends.fromPod()
                    ? pass(ends.sourceNode(), NftHook.INPUT, packet.with(Field.DESTINATION_TYPE, RTN_LOCAL))
                    : pass(ends.sourceNode(), NftHook.OUTPUT, packet.with(Field.SOURCE_TYPE, RTN_LOCAL));
        }
        Optional<String> refusal = Optional.empty();
        if (ends.fromPod()) {
            refusal = pass(ends.sourceNode(), NftHook.FORWARD, packet);
        } else if (!ends.sourceNode().isEmpty()) {
            refusal = pass(ends.sourceNode(), NftHook.OUTPUT, packet.with(Field.SOURCE_TYPE, RTN_LOCAL));
        }
        if (refusal.isEmpty()
                && ends.toPod()
                && !(ends.fromPod() && ends.sourceNode().equals(ends.destinationNode()))) {
            refusal = pass(ends.destinationNode(), NftHook.FORWARD, packet.with(Field.SOURCE_TYPE, RTN_UNICAST));
        }
        return refusal;
    }

    /** The reason for refusing a packet that the host sends, or forwards as if it had sent it; empty if it passes. */
    Optional<String> refusalOfOutput(String node, AttemptedConnection flow, boolean ownSource) {
        return refusalOfOutput(node, flow, ownSource, NEW);
    }

    Optional<String> refusalOfOutput(String node, AttemptedConnection flow, boolean ownSource, int connectionState) {
        return pass(
                node,
                NftHook.OUTPUT,
                packet(flow)
                        .with(Field.CONNECTION_STATE, connectionState)
                        .with(Field.TCP_FLAGS, TCP_SYN)
                        .with(Field.SOURCE_TYPE, ownSource ? RTN_LOCAL : RTN_UNICAST));
    }

    private Optional<String> pass(String node, NftHook hook, Packet packet) {
        Optional<String> refusal = new PacketFilter(tables(node)).refusal(NftFamily.INET, hook, packet);
        assertThat(refusal.isEmpty() ? packet.mark() : 0)
                .as("the mark of an accepted packet")
                .isZero();
        return refusal;
    }

    static Packet packet(AttemptedConnection flow) {
        boolean ipv4 = flow.source() instanceof Inet4Address;
        Packet packet = new Packet()
                .with(ipv4 ? Field.IPV4_SOURCE : Field.IPV6_SOURCE, FieldValue.address(flow.source()))
                .with(ipv4 ? Field.IPV4_DESTINATION : Field.IPV6_DESTINATION, FieldValue.address(flow.destination()))
                .with(Field.DESTINATION_TYPE, RTN_UNICAST)
                .with(Field.IPV4_SERVICE, 0)
                .with(Field.PROTOCOL, flow.protocol())
                .with(Field.DESTINATION_PORT, flow.port());
        if (flow.protocol() == IpProtocols.ICMPV6) {
            packet.with(Field.ICMPV6_TYPE, 128);
        }
        return packet;
    }
}
