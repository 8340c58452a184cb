package io.fastdp.tests.lab;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A lab whose nodes run connected agents. */
public final class Cluster implements AutoCloseable {

    private final Lab lab;
    private final List<Agent> agents = new ArrayList<>();
    private final int size;
    private final String[] flags;

    private Cluster(Lab lab, int size, String... flags) {
        this.lab = lab;
        this.size = size;
        this.flags = flags;
    }

    /** Starts nodes 1 to {@code size} as a full mesh. Every agent gets {@code flags} in addition to the defaults. */
    public static Cluster start(int size, String... flags) {
        return start(1500, size, flags);
    }

    /** Starts a cluster on an underlay with this MTU. */
    public static Cluster start(int mtu, int size, String... flags) {
        return start(Lab.open(mtu), size, flags);
    }

    /** Starts a cluster in an existing lab, which is closed with the cluster. */
    public static Cluster start(Lab lab, int size, String... flags) {
        return start(new Cluster(lab, size, flags), cluster -> {
            cluster.launchAll();
            cluster.awaitFullMesh();
        });
    }

    /** Waits until all agents are connected to each other by the best overlay that the kernel offers. */
    void awaitFullMesh() {
        boolean encrypts = Stream.of(flags).anyMatch(flag -> flag.startsWith("--password="));
        String overlay = encrypts ? Environment.encryptedOverlay() : "fastdp";
        agents.forEach(agent -> agent.awaitEstablished(overlay, size - 1));
    }

    /** Starts a cluster with the fast datapath disabled. */
    public static Cluster startSleeveOnly(int size, String... flags) {
        List<String> all = new ArrayList<>(List.of(flags));
        all.add("--no-fastdp");
        return start(new Cluster(Lab.open(), size, all.toArray(String[]::new)), cluster -> cluster.launchAll("sleeve"));
    }

    /** Nodes 1 to 4, of which 1 and 2 do not reach 3 and 4. */
    public static Cluster startHalves(String... flags) {
        String overlay = List.of(flags).contains("--no-fastdp") ? "sleeve" : "fastdp";
        return start(new Cluster(Lab.open(), 4, flags), cluster -> {
            cluster.lab.separate(cluster.node(3), cluster.node(4));
            cluster.launchAll();
            cluster.agents.forEach(agent -> agent.awaitEstablished(overlay, 1));
        });
    }

    /** Nodes 1, 2 and 3, where 1 and 3 reach only 2. */
    public static Cluster startLine(String... flags) {
        return startLine(Lab.open(), flags);
    }

    public static Cluster startLine(Lab lab, String... flags) {
        return startStar(lab, 3, "fastdp", flags);
    }

    /** Nodes 1 to {@code size}, where all others reach only 2. */
    public static Cluster startStar(int size, String overlay, String... flags) {
        return startStar(Lab.open(), size, overlay, flags);
    }

    private static Cluster startStar(Lab lab, int size, String overlay, String... flags) {
        return start(new Cluster(lab, size, flags), cluster -> {
            for (int number = 3; number <= size; number++) {
                cluster.lab.cut(cluster.node(1), cluster.node(number));
            }
            cluster.launchAll();
            for (int number = 1; number <= size; number++) {
                cluster.agent(number).awaitEstablished(overlay, number == 2 ? size - 1 : 1);
            }
        });
    }

    private static Cluster start(Cluster cluster, Consumer<Cluster> steps) {
        boolean started = false;
        try {
            steps.accept(cluster);
            started = true;
            return cluster;
        } finally {
            // The caller gets no cluster that it could close.
            if (!started) {
                cluster.close();
            }
        }
    }

    private void launchAll(String overlay) {
        launchAll();
        agents.forEach(agent -> agent.awaitEstablished(overlay, size - 1));
    }

    private void launchAll() {
        for (int number = 1; number <= size; number++) {
            // All nodes, as an operator would give one list to all.
            agents.add(node(number).launch(allNodes(), flags));
        }
    }

    public Lab lab() {
        return lab;
    }

    public Node node(int number) {
        return lab.node(number);
    }

    public List<Agent> agents() {
        return List.copyOf(agents);
    }

    public Agent agent(int number) {
        return agents.get(number - 1);
    }

    /** Restarts the agent of a node. The previous agent must have exited. */
    public Agent relaunch(int number) {
        return relaunch(number, Environment.program());
    }

    /** Restarts the agent of a node with another build of the program. */
    public Agent relaunch(int number, Path program) {
        return relaunch(number, program, flags);
    }

    /** Restarts the agent of a node with other flags, which apply to this start only. */
    public Agent relaunchWith(int number, String... others) {
        return relaunch(number, Environment.program(), others);
    }

    private Agent relaunch(int number, Path program, String... all) {
        Agent agent = Agent.launch(program, node(number), allNodes(), all);
        agents.set(number - 1, agent);
        return agent;
    }

    /** Starts an agent that names these members on a further node, and has the first of them admit it as an operator would. */
    public Agent join(int number, int... members) {
        List<Node> peers = IntStream.of(members).mapToObj(lab::node).toList();
        Agent agent = node(number).launch(peers, flags);
        agent.awaitAnswer();
        peers.get(0).fastdp("connect", node(number).address()).orFail();
        Await.until(
                "the connection to " + node(number),
                Lab.COMMAND_LIMIT,
                agent::log,
                () -> agent.connections().contains("established"));
        peers.get(0).fastdp("forget", node(number).address()).orFail();
        return agent;
    }

    private List<Node> allNodes() {
        List<Node> nodes = new ArrayList<>();
        for (int number = 1; number <= size; number++) {
            nodes.add(lab.node(number));
        }
        return nodes;
    }

    /** Returns the total number of datapath misses on all nodes. */
    public long misses() {
        return IntStream.rangeClosed(1, size)
                .mapToLong(number -> node(number).misses())
                .sum();
    }

    /** Returns the logs of all agents, for failure messages. */
    public String logs() {
        return agents.stream().map(Agent::log).collect(Collectors.joining("\n\n"));
    }

    /** Waits until another node's kernel has a flow or FDB entry for this pod, without sending a packet. */
    public void awaitForwardingEntry(TestPod pod, Node from) {
        String mac = pod.mac();
        Await.until(
                "way to " + pod + " (" + mac + ") on " + from,
                Lab.COMMAND_LIMIT,
                () -> String.join("\n", from.forwardingEntries()),
                () -> from.forwardingEntries().stream().anyMatch(way -> way.contains(mac)));
    }

    @Override
    public void close() {
        lab.close();
    }
}
