package io.fastdp.tests.bench.comparison;

import com.google.common.collect.ObjectArrays;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.run.Need;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds fastdp's networks with everything that costs time on a Kubernetes node without network policies: the agent
 * installs its firewall rules, and the CNI plugin attaches the pods in hairpin mode.
 */
final class AgentNetworks {

    static final String EBPF = "--ebpf";

    /** ESP adds up to 37 bytes. */
    private static final int ENCRYPTED_MTU = StaticNetworks.VXLAN_MTU - 40;

    private static final String CNI_ADD = """
            echo '{"cniVersion": "1.0.0", "name": "weave", "type": "weave-net", "hairpinMode": true}' |
                CNI_COMMAND=ADD CNI_CONTAINERID=%s CNI_NETNS=%s CNI_IFNAME=eth0 CNI_PATH=/usr/lib/cni \
                FASTDP_CNI_SOCKET=%s %s
            """;

    private AgentNetworks() {}

    /** Forwards with VXLAN devices. */
    static Ends kernel(Node one, Node two, String... flags) {
        return connect(launch(Environment.program(), List.of(one, two), "--no-openvswitch", flags), one, two);
    }

    /** The nodes also have ordinary pods, and so the same rules as those of {@link #kernel}. */
    static Ends isolatedSubnet(Node one, Node two) {
        kernel(one, two, "--isolate-subnets");
        return new Ends(one.pod("member-" + one, "10.32.9.1/24"), two.pod("member-" + two, "10.32.9.2/24"));
    }

    /** Forwards with openvswitch and a password. */
    static Ends encrypted(Path program, Node one, Node two, String... flags) {
        return connect(launch(program, List.of(one, two), SharedPair.PASSWORD, flags), one, two, ENCRYPTED_MTU);
    }

    private static Ends connect(List<Agent> agents, Node one, Node two) {
        return connect(agents, one, two, StaticNetworks.VXLAN_MTU);
    }

    private static Ends connect(List<Agent> agents, Node one, Node two, int mtu) {
        Ends pods = new Ends(addPod(one), addPod(two));
        agents.forEach(agent -> agent.awaitEstablished("fastdp", 1));
        // The agents raise the MTU after they have probed the path.
        for (TestPod pod : List.of(pods.client(), pods.server())) {
            Await.until(
                    "the MTU of a VXLAN tunnel in " + pod,
                    Lab.COMMAND_LIMIT,
                    () -> "its MTU is " + pod.mtu(),
                    () -> pod.mtu() >= mtu);
        }
        return pods;
    }

    /** Returns when the pods' own packets are routed in both directions, which is later than the agents' probes. */
    static Ends direct(Node one, Node two, String... flags) {
        return awaitDirect(
                launch(
                        Environment.program(),
                        List.of(one, two),
                        "--no-openvswitch",
                        ObjectArrays.concat("--direct-routing", flags)),
                one,
                two);
    }

    /** The tunnel of the latest release, whose speed the current one must match. */
    static Ends releasedTunnel(Node one, Node two, String... flags) {
        Path program = Releases.program(Need.LATEST_RELEASE);
        return connect(launch(program, List.of(one, two), "--no-openvswitch", flags), one, two);
    }

    /** The same for direct routing. */
    static Ends releasedDirect(Node one, Node two, String... flags) {
        return awaitDirect(
                launch(
                        Releases.program(Need.LATEST_RELEASE),
                        List.of(one, two),
                        "--no-openvswitch",
                        ObjectArrays.concat("--direct-routing", flags)),
                one,
                two);
    }

    private static Ends awaitDirect(List<Agent> agents, Node one, Node two) {
        Ends pods = connect(agents, one, two);
        Await.until(
                "direct routing between " + one + " and " + two,
                Lab.COMMAND_LIMIT,
                () -> one.fastdp("status", "connections").output()
                        + two.fastdp("status", "connections").output(),
                () -> pods.client()
                                .run("ping", "-n", "-c1", "-W1", pods.server().address())
                                .succeeded()
                        && agents.stream().allMatch(agent -> agent.metric("fastdp_direct_received_packets_total") > 0));
        return pods;
    }

    static Ends sleeve(Node one, Node two, String... flags) {
        launch(Environment.program(), List.of(one, two), "--no-fastdp", flags)
                .forEach(agent -> agent.awaitEstablished("sleeve", 1));
        return new Ends(addPod(one), addPod(two));
    }

    private static List<Agent> launch(Path program, List<Node> nodes, String dataPath, String... flags) {
        List<Agent> agents = new ArrayList<>();
        for (Node node : nodes) {
            List<String> all = new ArrayList<>(List.of(dataPath, "--host-rules=auto", "--cni-socket=" + socket(node)));
            all.addAll(List.of(flags));
            agents.add(Agent.launch(program, node, nodes, all.toArray(String[]::new)));
        }
        agents.forEach(Agent::awaitReady);
        if (List.of(flags).contains(EBPF)) {
            agents.forEach(AgentNetworks::awaitCache);
        }
        return agents;
    }

    static void awaitCache(Agent agent) {
        Await.until("the eBPF cache", Lab.COMMAND_LIMIT, agent::log, () -> agent.metric("fastdp_ebpf_active") == 1);
    }

    private static TestPod addPod(Node node) {
        String name = "pod-" + node;
        TestPod pod = TestPod.create(node.lab(), name, "");
        Path plugin = Environment.installation().resolve("bin/fastdp-cni");
        node.run("sh", "-c", CNI_ADD.formatted(name, pod.namespace(), socket(node), plugin))
                .orFail();
        return TestPod.existing(node.lab(), name, pod.addresses().get(0));
    }

    private static Path socket(Node node) {
        return node.lab().directory(node.name()).resolve("cni.sock");
    }
}
