package io.fastdp.tests.e2e.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.http.HttpReply;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.lookup.ContainerRuntime;
import io.fastdp.diagnostics.trace.Trace;
import io.fastdp.diagnostics.trace.TraceFormatter;
import io.fastdp.diagnostics.trace.Tracer;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy.Service;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The predictions of {@code fastdp trace} match real packets, for random policies, services and faults on two nodes.
 * {@code FASTDP_E2E_TRACES} is the number of scenarios, each of which takes one or two seconds.
 */
@AnyConfiguration
@Needs(Need.IPVSADM)
class TraceIT {
    private static final int FEW = 4;
    private static final int COLUMNS = 100;
    private static final int ALL = Environment.number("FASTDP_E2E_TRACES", 180);
    private static final int FIRST_SEED = Environment.number("FASTDP_E2E_SEED", 1);
    private static final List<String> APPS = List.of("web", "db", "job");
    private static final int PORT = 8080;
    private static final int FIRST_MARKER = 20_000;
    private static final Pattern CHOICE = Pattern.compile(
            "name=(\\w+), [^}]*forwards it to (\\S+), port " + SimulatedKubeProxy.TARGET + "/\\w+, one of 3");

    private int marker = FIRST_MARKER;

    @Test
    void packetsTakeThePredictedPath() throws IOException {
        assertPredicted(Environment.thorough() ? ALL : FEW, SimulatedKubeProxy::iptables);
    }

    @ParameterizedTest
    @ValueSource(strings = {"iptables", "nftables"})
    void serviceIsPredictedWhicheverPodItChooses(String mode) throws IOException {
        try (KubernetesNode cluster = new KubernetesNode()) {
            KubernetesNode other = new KubernetesNode(cluster);
            cluster.launch();
            other.launch();
            cluster.agent().awaitEstablished("fastdp", 1);
            other.agent().awaitEstablished("fastdp", 1);
            TestPod client = cluster.run("web-0");
            List<TestPod> servers = List.of(cluster.run("db-0"), cluster.run("db-1"), other.run("db-2"));
            Service service = new Service("10.96.0.1", servers);
            serve(mode, cluster.node(), service);

            for (String protocol : List.of("tcp", "udp")) {
                Set<String> chosen = new HashSet<>();
                while (chosen.size() < servers.size()) {
                    Map<String, Object> trace = new TraceScenario(
                                    cluster.node(),
                                    client + "",
                                    service.address(),
                                    Optional.empty(),
                                    protocol,
                                    SimulatedKubeProxy.PORT,
                                    SimulatedKubeProxy.TARGET,
                                    false)
                            .trace();

                    assertThat(trace).containsEntry("agrees", true);
                    assertThat(trace.get("outcome")).isIn("refused by end", "arrived");
                    assertThat(trace).doesNotContainKey("notSeen");
                    Matcher step = CHOICE.matcher(trace.get("steps") + "");
                    assertThat(step.find()).as(trace.toString()).isTrue();
                    assertThat(step.group(1)).isEqualTo(mode);
                    chosen.add(step.group(2));
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"iptables", "nftables"})
    void serviceWithoutPodsIsTheReason(String mode) throws IOException {
        try (KubernetesNode cluster = new KubernetesNode()) {
            cluster.launch();
            cluster.agent().awaitReady();
            TestPod client = cluster.run("web-0");
            serve(mode, cluster.node(), new Service("10.96.0.1", List.of()));

            for (String protocol : List.of("tcp", "udp")) {
                CommandResult trace = cluster.node()
                        .fastdp("trace", client + "", "10.96.0.1", protocol, SimulatedKubeProxy.PORT + "");

                assertThat(trace.status()).as(trace.toString()).isEqualTo(1);
                assertThat(trace.output())
                        .contains(": is rejected: " + mode
                                + " has no pod for that service\nTo do: compare the Service's selector");
            }
        }
    }

    @Test
    void policiesAreUnclearWhileTheAgentHangs() throws IOException {
        try (KubernetesNode cluster = new KubernetesNode()) {
            cluster.launch().awaitReady();
            TestPod client = cluster.run("web");
            TestPod server = cluster.run("db");
            client.awaitPing(server, cluster.agent()::log);
            cluster.allow("db", "job");
            Await.until("the policy", Lab.COMMAND_LIMIT, cluster.agent()::log, () -> !client.reaches(server));
            cluster.agent().pause();

            CommandResult trace = cluster.node().fastdp("trace", client.address(), server.address());
            cluster.agent().resume();

            assertThat(trace.status()).as(trace.toString()).isEqualTo(1);
            assertThat(trace.output().replaceAll("\\s+", " "))
                    .containsPattern("policies unclear .*may refuse it: the agent did not respond in time");
        }
    }

    /** The path fails after the kernel was read, and before the packet is sent. */
    @Test
    void pathThatChangesMeanwhileIsTracedAgain() {
        try (Cluster cluster = Cluster.start(2)) {
            Node node = cluster.node(1);
            TestPod right = cluster.node(2).pod("right", "10.32.2.1/12");
            node.pod("left", "10.32.1.1/12").awaitPing(right, cluster::logs);
            Tracer.Agent agent = new Tracer.Agent() {
                @Override
                public HttpReply get(String page) {
                    if (page.contains("&mac=")) {
                        node.run("iptables", "-A", "OUTPUT", "-p", "udp", "--dport", "6784", "-j", "DROP")
                                .orFail();
                        cluster.agent(1).awaitEstablished("sleeve", 1);
                    }
                    return page.startsWith("/report")
                            ? new HttpReply(
                                    200, cluster.agent(1).http(page).orFail().output())
                            : new HttpReply(404, "");
                }
            };
            Tracer tracer = new Tracer(
                    NetlinkKernel.host(),
                    agent,
                    ContainerDirectory.local(ContainerRuntime.NONE),
                    new HostResourceNames("weave", "datapath", ""),
                    new Random());

            Trace trace = node.inside(() -> tracer.trace("left", right.address(), IpProtocols.ICMP, 0));

            assertThat(trace.agrees()).as(new TraceFormatter(trace).text()).isTrue();
        }
    }

    private static void serve(String mode, Node node, Service service) {
        List<Service> services = List.of(service);
        switch (mode) {
            case "iptables" -> SimulatedKubeProxy.iptables(node, services);
            case "nftables" -> SimulatedKubeProxy.nftables(node, services);
            default -> SimulatedKubeProxy.ipvs(node, services);
        }
    }

    void assertPredicted(int count, SimulatedKubeProxy.Mode mode) throws IOException {
        try (KubernetesNode first = new KubernetesNode()) {
            KubernetesNode second = new KubernetesNode(first);
            isolateMarkers(first);
            for (Node node : List.of(first.node(), second.node())) {
                // So that the agent's rules are in iptables from the start, and do not go there while a packet is
                // traced.
                node.run("iptables", "-A", "INPUT", "-s", "192.0.2.1", "-j", "ACCEPT")
                        .orFail();
            }
            first.launch();
            second.launch();
            List<TestPod> near = new ArrayList<>();
            List<TestPod> far = new ArrayList<>();
            for (KubernetesNode each : List.of(first, second)) {
                each.awaitEnforced();
                each.agent().awaitEstablished("fastdp", 1);
            }
            for (String app : APPS) {
                near.add(run(first, app + "-0"));
                far.add(run(second, app + "-1"));
            }
            first.run("mark-0");
            second.run("mark-1");
            List<Service> services =
                    List.of(new Service("10.96.0.1", near.get(1)), new Service("10.96.0.2", far.get(1)));
            mode.serve(first.node(), services);
            near.get(0).awaitPing(far.get(0), first.agent()::log);
            String page = first.node()
                    .fastdp("trace", near.get(0) + "", far.get(0).address())
                    .orFail()
                    .output();
            assertThat(page.lines().skip(1)).as(page).allMatch(line -> line.length() <= COLUMNS);

            assertThat(new RandomTraceScenarios(
                                    first.node(),
                                    second.node(),
                                    near,
                                    far,
                                    services,
                                    random -> change(random, first, second))
                            .disagreements(FIRST_SEED, count))
                    .isEmpty();
        }
    }

    private static TestPod run(KubernetesNode node, String name) throws IOException {
        TestPod pod = node.run(name);
        pod.addIpv6();
        node.publishPod(name, pod.address(), pod.ipv6());
        return pod;
    }

    /** A policy that concerns no other pods, and whose port shows in the kernel that all before it is there. */
    private void isolateMarkers(KubernetesNode cluster) {
        cluster.isolate("mark", "'policyTypes':['Egress'],'egress':[{'ports':[{'port':" + marker + "}]}]");
    }

    private void change(Random random, KubernetesNode first, KubernetesNode second) {
        for (String app : APPS) {
            List<String> peers = APPS.stream()
                    .filter(peer -> random.nextBoolean())
                    .map(KubernetesNode::pods)
                    .toList();
            String port = random.nextBoolean() ? "" : ",'ports':[{'port':" + PORT + "}]";
            String ends = "'ENDS':[" + String.join(",", peers) + "]" + port;
            switch (random.nextInt(4)) {
                case 0 -> first.isolate(app, "'ingress':[{" + ends.replace("ENDS", "from") + "}]");
                case 1 ->
                    first.isolate(app, "'policyTypes':['Egress'],'egress':[{" + ends.replace("ENDS", "to") + "}]");
                default -> first.isolate(app, "'ingress':[{}]");
            }
        }
        marker++;
        isolateMarkers(first);
        for (Node node : List.of(first.node(), second.node())) {
            Await.until(
                    "changed policies",
                    Lab.COMMAND_LIMIT,
                    first::status,
                    () -> node.run("nft", "list", "table", "inet", "fastdp-policy")
                            .output()
                            .contains(marker + ""));
        }
    }
}
