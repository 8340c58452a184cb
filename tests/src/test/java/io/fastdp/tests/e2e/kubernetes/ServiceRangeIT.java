package io.fastdp.tests.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.kubernetes.testing.FakeApiServer.Fault;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy.Service;
import io.fastdp.tests.lab.policy.ConnectionAttempts;
import io.fastdp.tests.lab.policy.ConnectionProbe;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Service ranges inside the pods' range, as on k3s, with a fake API server and kube-proxy's rules. */
@AnyConfiguration
class ServiceRangeIT {
    private static final String K3S = "10.43.0.0/16";

    private final KubernetesNode first = new KubernetesNode();
    private final Lab lab = first.lab();

    ServiceRangeIT() throws IOException {}

    @AfterEach
    void close() {
        first.close();
    }

    @Test
    void podReachesAServiceAndGetsNoneOfItsAddresses() throws IOException {
        putRange(first, "kubernetes", K3S);
        // An operator's route into the Service range is no reason to refuse the start.
        onNode("ip route add 10.43.0.1 dev eth0 metric 100");
        start(first);
        TestPod web = first.run("web");
        TestPod client = first.run("client");
        Service service = new Service("10.43.0.10", web);
        SimulatedKubeProxy.iptables(first.node(), List.of(service));

        awaitVerdicts(
                first, new ConnectionAttempts(lab).allowed(client, service).allowed(web, service));
        assertThat(first.node()
                        .fastdp("ip", "allocate", "other", "10.43.0.0/28")
                        .errors())
                .contains("reserved for Services by [10.43.0.0/16]");
    }

    @Thorough
    @Test
    void rangeThatIsAddedLaterMovesTheGatewayAndNamesThePodsInside() throws IOException {
        putRange(first, "kubernetes", "10.96.0.0/16");
        start(first, "IPALLOC_RANGE6=fd00:32::/64");
        TestPod web = first.run("web");
        TestPod client = first.run("client");
        Service service = new Service("10.32.0.200", web);
        SimulatedKubeProxy.iptables(first.node(), List.of(service));

        putRange(first, "more", "10.32.0.0/24");

        await(
                "the new gateway",
                () -> routes(client),
                "default via 10.32.1.0",
                "10.32.0.0/24 via 10.32.1.0",
                "default via fd00:32::a20:100");
        await(
                "the pods' names",
                () -> first.agent().http("/status").output(),
                "shop/client (10.32.0.3), shop/web (10.32.0.2)");
        assertThat(first.node().fastdp("doctor").output()).contains("shop/client (10.32.0.3)");
        assertThat(first.node().run("ip", "address", "show", "weave").output())
                .doesNotContain("10.32.0.1/", "::a20:1/");
        TestPod late = first.run("late");
        assertThat(late.address()).isEqualTo("10.32.1.1");
        awaitVerdicts(
                first, new ConnectionAttempts(lab).allowed(client, service).allowed(late, service));
        late.awaitPing(web, first.agent()::log);

        first.api().delete("servicecidrs", "", "more");

        Await.until(
                "no route and no problem",
                Lab.COMMAND_LIMIT,
                first.agent()::log,
                () -> !routes(client).contains("proto 119")
                        && !routes(first.node()).contains("proto 119")
                        && !first.agent().page("/status").contains("shop/web"));
        assertThat(first.run("last").address()).isEqualTo("10.32.0.1");
    }

    @Thorough
    @Test
    void runningPodsGetTheirRoutesWhenTheAgentIsReplaced() throws IOException {
        putRange(first, "kubernetes", K3S, "fd00:32::a2c:0/112");
        start(first, "SERVICE_CIDRS=none", "IPALLOC_RANGE6=fd00:32::/64");
        TestPod client = first.run("client");
        assertThat(routes(client)).doesNotContain(K3S);
        first.agent().stop();

        start(first, "IPALLOC_RANGE6=fd00:32::/64");

        await("the routes", () -> routes(client), K3S + " via 10.32.0.1", "fd00:32::a2c:0/112 via fd00:32::a20:1");
        assertThat(first.node()
                        .fastdp("ip", "allocate", "other", "10.44.0.0/28")
                        .errors())
                .contains("reserved");
    }

    @Thorough
    @Test
    void operatorsRoutesWinOverThoseOfTheAgent() throws IOException {
        String ipv6 = "fd00:32::a2c:0/112";
        putRange(first, "kubernetes", K3S, ipv6);
        onNode("ip link add private type veth peer name far; ip link set private up; ip link set far up");
        onNode("ip route add " + K3S + " dev private metric 100; ip route add " + ipv6 + " dev private metric 2000");
        Supplier<String> chosen = () -> onNode("ip route get 10.43.0.1; ip route get fd00:32::a2c:1");
        Supplier<String> ours = () -> onNode("ip route show proto 119; ip -6 route show proto 119");

        start(first, "IPALLOC_RANGE6=fd00:32::/64");

        await("the agent's routes", ours, K3S, ipv6);
        assertThat(chosen.get()).doesNotContain("weave");
        assertThat(first.node().fastdp("doctor").output()).isNotEmpty().doesNotContain("overlaps");

        assertThat(ours.get()).hasLineCount(2);
        onNode("ip route add " + K3S + " dev far; ip route add " + ipv6 + " dev far");
        assertThat(chosen.get()).doesNotContain("weave", "private");

        putRange(first, "kubernetes", "10.96.0.0/16");
        Await.until(
                "no route of the agent",
                Lab.COMMAND_LIMIT,
                ours,
                () -> ours.get().isBlank());
        assertThat(chosen.get()).doesNotContain("weave", "private");
    }

    private String onNode(String commands) {
        return first.node().run("sh", "-ec", commands).orFail().output();
    }

    @Thorough
    @Test
    void savedRangesServeAStartWithoutTheApiServer() throws IOException {
        putRange(first, "kubernetes", K3S);
        start(first, "EXPECT_NPC=0");
        first.agent().stop();
        first.api().refuse();

        start(first, "EXPECT_NPC=0");

        assertThat(routes(first.attach("client"))).contains(K3S + " via 10.32.0.1");
    }

    @Thorough
    @ParameterizedTest
    @CsvSource({"403", "404"})
    void rangeIsAssumedIfTheClusterDoesNotListIt(int status) throws IOException {
        first.api()
                .failing(request -> Optional.of(Fault.status(status)).filter(any -> request.contains("servicecidrs")));

        start(first, "KUBERNETES_SERVICE_HOST=10.43.0.1");

        assertThat(routes(first.run("client"))).contains(K3S + " via 10.32.0.1");
        assertThat(first.agent().log()).contains("assuming " + K3S).doesNotContain("retrying, packet forwarding");
    }

    @Thorough
    @Test
    void podsStartIfServicesCoverTheirWholeRange() throws IOException {
        putRange(first, "kubernetes", "10.96.0.0/12");

        start(first, "IPALLOC_RANGE=10.100.0.0/16");

        assertThat(first.run("client").address()).isEqualTo("10.100.0.2");
        assertThat(first.agent().http("/status").output()).contains("cover all addresses for pods");
    }

    @Thorough
    @Test
    void fixedBridgeAddressIsKeptAndReported() throws IOException {
        putRange(first, "kubernetes", K3S);

        start(first, "WEAVE_EXPOSE_IP=10.43.0.5/12");

        await("the problem", () -> first.agent().http("/status").output(), "choose another WEAVE_EXPOSE_IP");
        assertThat(routes(first.run("client"))).contains("default via 10.43.0.5", K3S + " via 10.43.0.5");
    }

    @Thorough
    @Test
    void rangeOutsideThePodsRangeChangesNothing() throws IOException {
        putRange(first, "kubernetes", "10.96.0.0/16");

        start(first, "KUBERNETES_SERVICE_HOST=10.96.0.1");

        assertThat(routes(first.run("client")) + routes(first.node())).doesNotContain("10.96.");
        assertThat(first.agent().log()).doesNotContain("Service range");
        assertThat(lab.directory(first.node().name())).isDirectoryNotContaining("glob:**service-ranges*");
    }

    static void putRange(KubernetesNode node, String name, String... cidrs) {
        node.api()
                .put(
                        "servicecidrs",
                        KubernetesNode.object("{'metadata':{'name':'" + name + "'},'spec':{'cidrs':['"
                                + String.join("','", cidrs) + "']}}"));
    }

    private static void start(KubernetesNode node, String... variables) {
        node.launch(variables).awaitReady();
    }

    private static String routes(TestPod pod) {
        return pod.run("sh", "-c", "ip route; ip -6 route").output();
    }

    private static String routes(Node node) {
        return node.run("ip", "route").output();
    }

    private void await(String what, Supplier<String> text, String... parts) {
        Await.until(
                what,
                Lab.COMMAND_LIMIT,
                () -> text.get() + first.agent().log(),
                () -> Stream.of(parts).allMatch(text.get()::contains));
    }

    static void awaitVerdicts(KubernetesNode node, ConnectionAttempts attempts) {
        List<ConnectionProbe> wrong = new ArrayList<>();
        Await.until(
                "the expected verdicts",
                Lab.COMMAND_LIMIT,
                () -> wrong + "\n" + node.agent().log(),
                () -> {
                    wrong.clear();
                    try {
                        return !wrong.addAll(attempts.mismatches());
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
    }
}
