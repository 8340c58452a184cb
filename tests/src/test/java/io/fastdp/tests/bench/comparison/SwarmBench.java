package io.fastdp.tests.bench.comparison;

import com.google.common.collect.ObjectArrays;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.GuardHooks;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.host.DockerNode;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Compares Docker hosts that have fastdp with hosts that have the overlay network of Docker's swarm mode, without encryption. */
@OnKernel(LabKernel.ANY)
@Needs({Need.DOCKER, Need.LATEST_RELEASE})
class SwarmBench {
    private static final String SWARM = "swarm's overlay";
    private static final String NEW_HOST = "fastdp, new host";
    private static final String UNFILTERED = NEW_HOST + " without br_netfilter";
    private static final String CONSTANT_SERVER = "172.18.0.253";
    private static final int ROUNDS = 120;
    private static final int WARM_UP_ROUNDS = 20;

    /** The agent has compiled its code after about 5000 lookups. */
    private static final int LOOKUP_WARM_UP_ROUNDS = 120;

    private static final Map<Measure, Goal> GOALS = Map.of(
            Measure.TCP_OFFLOAD,
            Goal.atLeast(100),
            Measure.ROUND_TRIP,
            Goal.atMost(100),
            Measure.ONE_REQUEST,
            Goal.atMost(120));

    private final Map<String, Ends> paths = new LinkedHashMap<>();

    @Test
    void networksInTurns() throws IOException {
        try (Lab lab = Lab.open();
                Traffic traffic = new Traffic(lab.directory("traffic"))) {
            Lab.shell("modprobe -q br_netfilter; sysctl -qw net.bridge.bridge-nf-call-iptables=0")
                    .orFail();
            Path current = Environment.installation();
            DockerNode host =
                    addFastdp(NEW_HOST, lab, current, AgentNetworks.EBPF).get(0);
            for (DockerNode each : addFastdp(UNFILTERED, lab, current, AgentNetworks.EBPF)) {
                each.node()
                        .run("sysctl", "-qw", "net.bridge.bridge-nf-call-iptables=0")
                        .orFail();
            }
            addFastdp("fastdp without eBPF", lab, current);
            addFastdp("latest release", lab, Need.LATEST_RELEASE.location(), AgentNetworks.EBPF);
            addSwarm(lab);
            lab.nodes().forEach(GuardHooks::awaitIngress);
            measureLookups(host);
            for (Measure measure : EnumSet.range(Measure.TCP_OFFLOAD, Measure.ONE_REQUEST)) {
                lab.nodes().forEach(measure::prepareCard);
                Map<String, Samples> results = Rounds.sample(
                        paths.keySet(), WARM_UP_ROUNDS, ROUNDS, path -> measure.sample(traffic, paths.get(path)));
                Goal goal = GOALS.get(measure);
                Rounds.record(
                        measure.label(),
                        measure.unit(),
                        results,
                        SWARM,
                        goal == null ? Map.of() : Map.of(NEW_HOST, goal, UNFILTERED, goal));
            }
        }
    }

    private void measureLookups(DockerNode host) throws IOException {
        host.shell("ip address add " + CONSTANT_SERVER + "/32 dev lo").orFail();
        host.run("other", "--network lab --dns " + CONSTANT_SERVER);
        TestPod server = paths.get(NEW_HOST).server();
        Map<String, Ends> clients = new LinkedHashMap<>(paths);
        clients.put("a server with a constant answer", new Ends(host.pod("other"), server));
        try (DatagramChannel constant =
                host.node().inside(() -> DatagramChannel.open().bind(new InetSocketAddress(CONSTANT_SERVER, 53)))) {
            new Thread(() -> NameLookups.answerAll(constant, server.address())).start();
            Map<String, Samples> results = Rounds.sample(
                    clients.keySet(), LOOKUP_WARM_UP_ROUNDS, ROUNDS, path -> NameLookups.micros(clients.get(path)));
            Rounds.record("Name lookup", "µs", results, SWARM, Map.of(NEW_HOST, Goal.atMost(300)));
        }
    }

    /** The agents have the other settings of {@code bootstrap-node --new} that apply without a password. */
    private List<DockerNode> addFastdp(String name, Lab lab, Path installation, String... more) throws IOException {
        String[] flags = ObjectArrays.concat(new String[] {"--isolate-subnets", "--restrict-api"}, more, String.class);
        List<Node> nodes = List.of(addNode(lab), addNode(lab));
        List<DockerNode> hosts = List.of(
                new DockerNode(installation, nodes.get(0), nodes, flags),
                new DockerNode(installation, nodes.get(1), nodes, flags));
        for (DockerNode host : hosts) {
            host.agent().awaitEstablished("fastdp", 1);
            host.docker(DockerNode.CREATE_NETWORK + "--subnet 10.32.1.0/24 lab");
        }
        if (List.of(more).contains(AgentNetworks.EBPF)) {
            hosts.forEach(host -> AgentNetworks.awaitCache(host.agent()));
        }
        addContainers(name, hosts.get(0), hosts.get(1));
        hosts.get(0).awaitName("server", paths.get(name).dialled());
        return hosts;
    }

    private void addSwarm(Lab lab) throws IOException {
        DockerNode manager = DockerNode.withoutAgent(addNode(lab));
        DockerNode worker = DockerNode.withoutAgent(addNode(lab));
        String address = manager.node().address();
        manager.docker("swarm init --advertise-addr " + address);
        worker.docker("swarm join --token " + manager.docker("swarm join-token -q worker") + " " + address);
        manager.docker("network create -d overlay --attachable lab");
        addContainers(SWARM, manager, worker);
    }

    private static Node addNode(Lab lab) {
        return lab.node(lab.nodes().size() + 1);
    }

    private void addContainers(String name, DockerNode one, DockerNode two) {
        one.run("client", "--network lab");
        two.run("server", "--network lab");
        Ends ends = new Ends(one.pod("client"), two.pod("server"));
        ends.client().awaitPing(ends.server(), one::logs);
        ends.useReno();
        paths.put(name, ends);
    }
}
