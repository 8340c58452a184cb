package io.fastdp.tests.lab.policy;

import io.fastdp.policy.AttachedContainer;
import io.fastdp.policy.CompilerSettings;
import io.fastdp.policy.PolicyEvaluator;
import io.fastdp.policy.PolicyState;
import io.fastdp.policy.PolicyState.Kind;
import io.fastdp.policy.kernel.KernelTables;
import io.fastdp.policy.model.AddressParser;
import io.fastdp.policy.testing.SimulatedCluster;
import io.fastdp.tests.lab.faults.Conntrack;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** A simulated cluster in network namespaces, with each node's policy tables installed directly, without agents. */
public final class AgentlessPolicyCluster implements Closeable {
    private final Map<String, PolicyState> states = new LinkedHashMap<>();
    private final Map<String, KernelTables> tables = new LinkedHashMap<>();
    private final Map<String, Set<Integer>> attached = new LinkedHashMap<>();
    private final SimulatedCluster cluster;
    private final PolicyNetwork network;

    /** Builds the cluster from a {@code world} in the format of {@code vectors/network-policy-cases.json} */
    public AgentlessPolicyCluster(Map<String, Object> world) throws IOException {
        for (String node : new SimulatedCluster(world, event -> {}).nodes().keySet()) {
            states.put(node, new PolicyState(CompilerSettings.of(node)));
        }
        cluster = new SimulatedCluster(world, event -> states.values().forEach(event::applyTo));
        network = new PolicyNetwork(cluster);
        for (Map.Entry<String, PolicyState> node : states.entrySet()) {
            cluster.nodes()
                    .forEach((name, addresses) -> node.getValue()
                            .node(
                                    name,
                                    SimulatedCluster.nodeLabels(name),
                                    addresses.stream()
                                            .map(AgentlessPolicyCluster::address)
                                            .toList()));
            for (Kind kind : Kind.values()) {
                node.getValue().listed(kind);
            }
            tables.put(
                    node.getKey(),
                    KernelTables.open(network.namespace("node:" + node.getKey()).kernel()));
            attached.put(node.getKey(), new HashSet<>());
        }
    }

    private static InetAddress address(String text) {
        return AddressParser.address(text).orElseThrow();
    }

    public SimulatedCluster cluster() {
        return cluster;
    }

    public PolicyNetwork network() {
        return network;
    }

    /** What policies mean now. */
    public PolicyEvaluator evaluator() {
        return states.values().iterator().next().evaluator();
    }

    /** Plugs pods in and out, and writes the tables of all nodes. */
    public void sync() throws IOException {
        sync(state -> {});
    }

    /** The same, with a last change to the state of each node. */
    public void sync(Consumer<PolicyState> change) throws IOException {
        network.sync();
        for (Map.Entry<String, PolicyState> node : states.entrySet()) {
            Collection<AttachedContainer> now = network.attachments(node.getKey());
            Set<Integer> before = attached.get(node.getKey());
            before.forEach(node.getValue()::detach);
            before.clear();
            for (AttachedContainer each : now) {
                node.getValue().attach(each);
                before.add(each.link());
            }
            change.accept(node.getValue());
            tables.get(node.getKey()).write(node.getValue().compile().tables());
        }
    }

    /** Ends all connections of pods, so that what comes next is new. */
    public void endConnections() throws IOException {
        for (String node : states.keySet()) {
            Conntrack.flush(network.namespace("node:" + node));
        }
    }

    /** Those of TCP and UDP that arrived. */
    public Set<ConnectionProbe> arrived(ConnectionProbe... probes) throws IOException {
        return ProbeRunner.arrived(network, List.of(probes));
    }

    @Override
    public void close() {
        tables.values().forEach(KernelTables::close);
        network.close();
    }
}
