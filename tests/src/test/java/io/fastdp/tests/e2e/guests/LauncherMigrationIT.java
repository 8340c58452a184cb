package io.fastdp.tests.e2e.guests;

import static io.fastdp.tests.lab.guest.LauncherCluster.ADDRESS;
import static io.fastdp.tests.lab.guest.LauncherCluster.GATEWAY;
import static io.fastdp.tests.lab.guest.LauncherCluster.MAC;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.DoctorRuns;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.guest.LauncherCluster;
import io.fastdp.tests.lab.guest.LauncherCluster.Launcher;
import io.fastdp.tests.lab.guest.NamespaceGuest;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy;
import io.fastdp.tests.lab.policy.EchoConnection;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.NotInMain;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import io.fastdp.tests.lab.traffic.EchoCounters;
import io.fastdp.tests.lab.traffic.TcpStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A guest with a fixed address moves between launcher pods on the pod network. */
@AnyConfiguration
class LauncherMigrationIT {
    private static final Duration BRIEFLY = Duration.ofSeconds(2);

    @AutoClose
    private final LauncherCluster cluster = new LauncherCluster();

    private final NamespaceGuest guest = new NamespaceGuest(cluster.lab(), MAC, ADDRESS + "/12");
    private final List<TcpStream> streams = new ArrayList<>();
    private Launcher current;

    LauncherMigrationIT() throws IOException {}

    @AfterEach
    void closeStreams() {
        streams.forEach(TcpStream::close);
    }

    @Test
    void connectionsSurviveAnAbortAndMovesUnderAOneWayPolicy() throws IOException {
        cluster.node(1)
                .isolate(
                        "vm",
                        "'policyTypes':['Ingress','Egress'],'ingress':[{'from':[" + KubernetesNode.pods("web") + "]}]");
        cluster.node(1).allow("web", "nobody");
        boot();
        assertOnlyClientsKeepTheirConnections();
    }

    @Test
    @Thorough
    void connectionsSurviveUnderAOneWayClusterPolicy() throws IOException {
        cluster.node(1)
                .putClusterPolicy(
                        "vm",
                        "Admin",
                        1,
                        "vm",
                        "'ingress':[{'action':'Accept','from':[" + KubernetesNode.clusterPods("web")
                                + "]},{'action':'Deny','from':[{'namespaces':{}}]}],'egress':[{'action':'Deny','to':[{'namespaces':{}}]}]");
        boot();
        assertOnlyClientsKeepTheirConnections();
    }

    private void assertOnlyClientsKeepTheirConnections() throws IOException {
        List<TestPod> strangers = new ArrayList<>();
        for (int node = 1; node <= 3; node++) {
            cluster.node(node).awaitEnforced();
            strangers.add(cluster.node(node).run("other-" + node));
        }
        Await.until(
                "the policy",
                Lab.COMMAND_LIMIT,
                cluster::logs,
                () -> !strangers.get(0).reaches(guest.pod()));
        long answersBefore = strangers.stream()
                .mapToLong(each -> EchoCounters.of(each).answers())
                .sum();
        strangers.forEach(each -> {
            each.startPing(guest.pod(), 100_000, 0.05);
            guest.pod().startPing(each, 100_000, 0.05);
        });
        // A switch between a request and its response stalls the connection until the client sends again.
        cluster.clients()
                .forEach(each -> each.run(
                                "sysctl", "-qw", "net.ipv4.tcp_keepalive_time=2", "net.ipv4.tcp_keepalive_intvl=2")
                        .orFail());
        connectClients();

        abortAMigration();
        migrate(2);
        // Conntrack on the first node must not judge the connections by what it saw before.
        for (int i = 0; i < 10; i++) {
            awaitStreams();
        }
        migrate(1);

        assertThat(strangers.stream()
                        .mapToLong(each -> EchoCounters.of(each).answers())
                        .sum())
                .isEqualTo(answersBefore);
        assertThat(strangers)
                .allMatch(each -> EchoCounters.of(each).received() == 0
                        && EchoCounters.of(each).sent() > 20);
        assertThat(cluster.logs()).doesNotContain("Source guard:");
    }

    @Test
    @Thorough
    @NotInMain("A password turns direct routing off.")
    void connectionsSurviveWithTheFastPaths() throws IOException {
        cluster.start("EBPF=1", "DIRECT_ROUTING=1");
        current = cluster.launch(1);
        startGuest();
        Await.until(
                "direct routing",
                Lab.COMMAND_LIMIT,
                cluster::logs,
                () -> cluster.node(3)
                                .agent()
                                .connections()
                                .lines()
                                .filter(line -> line.contains(" direct"))
                                .count()
                        == 2);
        connectClients();
        abortAMigration();
        migrate(2);
        migrate(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Thorough
    void guestsOwnConnectionResumesWhenItSendsUnlessPoliciesAreStrict(boolean strict) throws IOException {
        cluster.node(1)
                .isolate(
                        "vm",
                        "'policyTypes':['Ingress','Egress'],'egress':[{'to':[" + KubernetesNode.pods("web") + "]}]");
        boot("SOURCE_GUARD=0", "EXTRA_ARGS=--strict-policies=" + strict);
        TestPod server = cluster.clients().get(2);
        guest.pod().awaitPing(server, cluster::logs);
        try (var connection = new EchoConnection(
                cluster.lab(), NamespaceGuest.NAME, server.toString(), new InetSocketAddress(server.address(), 7), 7)) {
            migrate(2);

            assertThat(connection.push(BRIEFLY)).isEqualTo(EchoConnection.Outcome.LOST);
            assertThat(connection.ask())
                    .isEqualTo(strict ? EchoConnection.Outcome.RESET : EchoConnection.Outcome.ANSWERED);
        }
    }

    @Test
    @Thorough
    void gatewayAndServiceConnectionsOutliveTheFirstNode() throws IOException {
        boot("IPALLOC_RANGE6=" + Lab.IPV6_RANGE);
        TestPod outside =
                TestPod.existing(cluster.lab(), "outside", cluster.lab().ownAddress() + "/24");
        TestPod gateway = TestPod.existing(cluster.lab(), "gateway", GATEWAY + "/12");
        Lab.ipIn(
                NamespaceGuest.NAME,
                "address add " + guest.pod().withDerivedIpv6(Lab.IPV6_RANGE).address() + "/108 dev eth0");
        var service = new SimulatedKubeProxy.Service("10.96.0.10", guest.pod());
        SimulatedKubeProxy.iptables(cluster.node(3).node(), List.of(service));
        streams.add(TcpStream.open(cluster.lab(), cluster.clients().get(2), service));
        cluster.node(2)
                .node()
                .run("sysctl", "-qw", "net.ipv4.conf.all.arp_ignore=1")
                .orFail();
        guest.pod().awaitPing(outside, cluster::logs);

        // The Service loses its endpoint if both launchers are briefly not ready.
        cluster.node(3).node().run("iptables", "-t", "nat", "-F", "PREROUTING").orFail();
        migrate(2);
        cluster.node(1).agent().kill();
        Lab.ip("link set %s down", cluster.node(1).node().underlayPort());

        assertThat(guest.pod().ping(outside, 1, 1).lost()).isZero();
        guest.pod().run("ip", "neigh", "flush", "all").orFail();
        for (TestPod each : List.of(outside, gateway, gateway.withDerivedIpv6(Lab.IPV6_RANGE))) {
            guest.pod().awaitPing(each, cluster::logs);
        }
        awaitStreams();
        assertThat(cluster.clients().get(1).run("ip", "route").output())
                .contains("default via " + cluster.node(2).bridge().address() + " ");
    }

    @Test
    @Thorough
    void traceFollowsTheSharedGatewayToTheHost() throws IOException {
        cluster.start("IPALLOC_RANGE6=" + Lab.IPV6_RANGE);
        String pod = cluster.launch(1).name();
        TestPod gateway = TestPod.existing(cluster.lab(), "gateway", GATEWAY + "/12");

        for (String destination : List.of(
                cluster.lab().ownAddress(),
                GATEWAY,
                gateway.withDerivedIpv6(Lab.IPV6_RANGE).address())) {
            Await.until(
                    "a reply from " + destination,
                    Lab.COMMAND_LIMIT,
                    cluster::logs,
                    () -> Lab.run(pod, "ping", "-c1", "-W1", destination).succeeded());

            assertThat(cluster.node(1)
                            .node()
                            .fastdp("trace", pod, destination)
                            .orFail()
                            .output())
                    .contains("is answered", "to this host's network stack")
                    .doesNotContain("predicted another path", "vethwe-");
        }
    }

    @Test
    @Thorough
    void launcherOfAnotherMachineIsRefusedAfterAnAbort() throws IOException {
        boot();
        abortAMigration();
        new Launcher(cluster.node(3), "rival", "vmi-2", true).publish("Pending");
        cluster.lab().addNamespace("rival");

        assertThat(cluster.node(3).add("rival").output()).contains("is held by pod shop/vm-0");
    }

    @Test
    @Thorough
    void doctorFindsNoFaultDuringAMigration() throws IOException {
        boot();
        cluster.launch(2).bind();

        DoctorRuns.expectNoFault(
                1, List.of(cluster.node(1).node(), cluster.node(2).node()));
        assertThat(cluster.node(2)
                        .node()
                        .fastdp("trace", "web-1", ADDRESS)
                        .orFail()
                        .output())
                .contains("pod shop/vm-1 is on standby", "the bridge has " + MAC);
    }

    /** With the binding {@code masquerade}, the pod keeps its addresses, and no RARP leaves it. */
    @Test
    @Thorough
    void targetThatKeepsItsAddressTakesOverWhenTheSourceEnds() throws IOException {
        cluster.start();
        Launcher source = cluster.launch(1);
        TestPod target = TestPod.existing(cluster.lab(), cluster.launch(2).name(), ADDRESS + "/12");
        cluster.clients().forEach(each -> each.awaitPing(target, cluster::logs));
        assertThat(EchoCounters.of(target).received()).isZero();

        source.end();

        cluster.clients().forEach(each -> each.awaitPing(target, cluster::logs));
    }

    @Test
    @Thorough
    void targetThatKeepsItsAddressTakesOverWhenKubeVirtMarksIt() throws IOException {
        cluster.start();
        TestPod source = TestPod.existing(cluster.lab(), cluster.launch(1).name(), ADDRESS + "/12");
        Launcher launcher = cluster.launch(2);
        TestPod target = TestPod.existing(cluster.lab(), launcher.name(), ADDRESS + "/12");
        cluster.clients().forEach(each -> each.awaitPing(source, cluster::logs));
        source.run("sysctl", "-qw", "net.ipv4.icmp_echo_ignore_all=1").orFail();

        launcher.markReady();

        cluster.clients().forEach(each -> each.awaitPing(target, cluster::logs));
    }

    @Test
    @Thorough
    void newestMarkedTargetKeepsTheTrafficWhileItsSourceStillSends() throws IOException {
        cluster.start();
        Launcher source = cluster.launch(1);
        for (int node : List.of(2, 3)) {
            TestPod left = TestPod.existing(cluster.lab(), source.name(), ADDRESS + "/12");
            left.run("sysctl", "-qw", "net.ipv4.icmp_echo_ignore_all=1").orFail();
            Launcher launcher = cluster.launch(node);
            TestPod target = TestPod.existing(cluster.lab(), launcher.name(), ADDRESS + "/12");
            launcher.markReady();
            cluster.clients().forEach(each -> each.awaitPing(target, cluster::logs));

            long losses = lossesOfTheAddress(node);
            // The target must not send, because its own frame would also bring the address back.
            target.run("ip", "neigh", "flush", "all").orFail();
            Await.until("a frame of the source that takes the address", Lab.COMMAND_LIMIT, cluster::logs, () -> {
                var _ = left.reaches(cluster.clients().getFirst());
                return lossesOfTheAddress(node) > losses;
            });
            left.run("ip", "neigh", "flush", "all").orFail();

            cluster.clients().forEach(each -> each.awaitPing(target, cluster::logs));
            source.end();
            source = launcher;
        }
    }

    private long lossesOfTheAddress(int node) {
        return cluster.node(node)
                .agent()
                .log()
                .lines()
                .filter(line -> line.contains("MAC " + MAC + " moved from here"))
                .count();
    }

    @Test
    @Thorough
    void guestWithItsOwnMacAddressAnswersTheFirstRequest() throws IOException {
        Lab.ipIn(NamespaceGuest.NAME, "link set eth0 address 02:00:00:00:00:05");

        boot();

        for (TestPod client : cluster.clients()) {
            client.awaitPing(guest.pod(), cluster::logs);
        }
        assertThat(cluster.clients())
                .as("no node has answered ARP with the pod's MAC address")
                .allMatch(each ->
                        each.run("ip", "neigh", "show", ADDRESS).output().contains("02:00:00:00:00:05"));
        assertThat(cluster.clients()).allMatch(each -> EchoCounters.of(each).sent() <= 2);
    }

    private void boot(String... variables) throws IOException {
        cluster.start(variables);
        current = cluster.launch(1);
        startGuest();
    }

    private void startGuest() {
        assertThat(Lab.run(current.name(), "ip", "route").output()).contains("default via " + GATEWAY);
        guest.plugInto(current.bind());
        Lab.ipIn(NamespaceGuest.NAME, "route add default via " + GATEWAY);
    }

    private void connectClients() {
        cluster.clients().forEach(each -> {
            each.awaitPing(guest.pod(), cluster::logs);
            streams.add(TcpStream.open(cluster.lab(), each, guest.pod()));
        });
    }

    private void abortAMigration() throws IOException {
        cluster.clients().forEach(each -> each.awaitPing(guest.pod(), cluster::logs));
        List<ContinuousPing> pings = cluster.clients().stream()
                .map(each -> ContinuousPing.start(each, guest.pod()))
                .toList();
        Launcher target = cluster.launch(2);
        assertThat(Lab.run(target.name(), "ping", "-c1", "-W1", GATEWAY).succeeded())
                .isFalse();
        assertThat(cluster.node(2).agent().http("/status").output()).contains("on standby: pod shop/" + target.name());
        target.publish("Failed");
        pings.get(1).awaitAnswers(20, cluster::logs);
        target.end();
        pings.get(1).awaitAnswers(20, cluster::logs);
        pings.forEach(each -> each.endWithoutLoss(cluster::logs));
        awaitStreams();
    }

    private void migrate(int node) throws IOException {
        Launcher target = cluster.launch(node);
        assertThat(TestPod.existing(cluster.lab(), target.name(), ADDRESS + "/12")
                        .mac())
                .isEqualTo(MAC);
        guest.migrateTo(target.bind());
        awaitStreams();
        current.publish("Succeeded");
        Await.pause(BRIEFLY);
        awaitStreams();
        current.end();
        current = target;
        awaitStreams();
    }

    private void awaitStreams() {
        streams.forEach(each -> each.awaitProgress(cluster::logs));
    }
}
