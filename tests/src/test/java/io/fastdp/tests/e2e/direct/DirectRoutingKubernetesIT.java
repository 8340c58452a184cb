package io.fastdp.tests.e2e.direct;

import static io.fastdp.tests.lab.direct.RoundTrip.DIRECT;
import static io.fastdp.tests.lab.direct.RoundTrip.TUNNEL;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.direct.DirectCluster;
import io.fastdp.tests.lab.direct.RoundTrip;
import io.fastdp.tests.lab.direct.SwitchFilter;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy.Service;
import io.fastdp.tests.lab.policy.ConnectionAttempts;
import io.fastdp.tests.lab.policy.ConnectionProbe;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.CapturedPacket;
import io.fastdp.tests.lab.traffic.PacketCapture;
import io.fastdp.tests.lab.traffic.TcpStream;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Network policies and Services work between Kubernetes nodes that route directly. */
@RunsIn(Configuration.VXLAN)
@Thorough
class DirectRoutingKubernetesIT {
    private static final int PORT = 5000;

    private static KubernetesNode here;
    private static KubernetesNode there;
    private static Lab lab;
    private static TestPod web;
    private static TestPod other;
    private static TestPod db;
    private static TestPod free;

    @BeforeAll
    static void start() throws IOException {
        here = new KubernetesNode();
        there = new KubernetesNode(here);
        lab = here.lab();
        here.allow("db", "web");
        here.isolate("job", "'policyTypes':['Egress'],'egress':[{'to':[" + KubernetesNode.pods("free") + "]}]");
        here.isolate(
                "hook", "'ingress':[{'from':[{'ipBlock':{'cidr':'" + here.node().address() + "/32'}}]}]");
        for (KubernetesNode each : List.of(here, there)) {
            each.node().enableForwarding();
            DirectCluster.filterReversePaths(each.node(), 1);
            each.launch("DIRECT_ROUTING=1");
        }
        here.awaitEnforced();
        there.awaitEnforced();
        web = here.run("web-0");
        other = here.run("other-0");
        db = there.run("db-0");
        free = there.run("free-0");
    }

    @BeforeEach
    void awaitDirectPaths() {
        DIRECT.await(lab, web, db, DirectRoutingKubernetesIT::logs);
        DIRECT.await(lab, other, free, DirectRoutingKubernetesIT::logs);
    }

    @AfterEach
    void removeServices() {
        here.node().run("sh", "-c", "nft delete table ip kube-proxy; iptables -t nat -F KUBE-SERVICES");
    }

    @AfterAll
    static void stop() {
        here.close();
    }

    private static String logs() {
        return here.agent().connections() + here.agent().log() + there.agent().log();
    }

    @Test
    void policiesHoldOnTheDirectPath() throws IOException {
        TestPod job = here.run("job-0");
        TestPod hook = there.run("hook-0");
        TestPod forger = here.run("forger-0");
        TestPod idle = there.run("idle-0");
        DIRECT.await(lab, job, free, DirectRoutingKubernetesIT::logs);
        DIRECT.await(lab, hook, forger, DirectRoutingKubernetesIT::logs);
        DIRECT.await(lab, idle, other, DirectRoutingKubernetesIT::logs);
        Lab.ip("-n %s address add %s/32 dev lo", forger, web.address());

        try (PacketCapture wire = PacketCapture.onSwitch(lab)) {
            List<ConnectionProbe> wrong = new ConnectionAttempts(lab)
                    .allowed(web, db, PORT)
                    .refused(other, db, PORT)
                    .refusedAs(web, forger, db, PORT + 1)
                    .allowed(db, other, PORT)
                    .allowed(job, free, PORT)
                    .refused(job, idle, PORT)
                    .refused(other, hook, PORT)
                    .mismatches();

            assertThat(wrong).as(here.status() + there.status()).isEmpty();
            assertThat(wire.packets())
                    .as("packets that the receiver's policy refused")
                    .anyMatch(
                            packet -> !packet.inVxlan() && packet.isFrom(other.address()) && packet.isTo(db.address()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"iptables", "nftables"})
    void serviceKeepsTheClientsAddressAndSurvivesAFallback(String mode) throws IOException {
        Service service = new Service("10.96.0.1", db);
        SimulatedKubeProxy.Mode proxy =
                mode.equals("iptables") ? SimulatedKubeProxy::iptables : SimulatedKubeProxy::nftables;
        proxy.serve(here.node(), List.of(service));

        assertThat(new ConnectionAttempts(lab)
                        .allowed(web, service)
                        .refused(other, service)
                        .mismatches())
                .isEmpty();
        try (TcpStream stream = TcpStream.open(lab, web, service)) {
            assertThat(stream.clientAddress()).isEqualTo(web.address());
            await(DIRECT, stream);
            try (SwitchFilter filter = SwitchFilter.dropIpv4(here.node(), there.node())) {
                await(TUNNEL, stream);
                assertThat(filter.dropped()).isPositive();
            }
            await(DIRECT, stream);
        }
    }

    /** Once the lease has expired, a peer's probes reach the host's IP stack, which routes them towards the bridge. */
    @Test
    void probesToAStalledAgentAreNotReportedAsAnOutsideHost() {
        Node outsider = lab.node(9);
        Lab.ipIn(outsider.name(), "route add 10.32.0.0/12 via " + here.node().address());
        Supplier<String> refused = () -> here.node()
                .run("nft", "list set ip fastdp-routed refused")
                .orFail()
                .output();
        DirectCluster.filterReversePaths(here.node(), 2);
        here.agent().pause();
        try {
            Await.until(
                    "a refused probe",
                    Lab.COMMAND_LIMIT,
                    refused,
                    () -> refused.get().contains("{ 10."));
        } finally {
            here.agent().resume();
            DirectCluster.filterReversePaths(here.node(), 1);
        }

        assertThat(outsider.run("ping", "-c1", "-W1", other.address()).succeeded())
                .isFalse();

        Await.until(
                "the report of the outside host",
                Lab.COMMAND_LIMIT,
                here.agent()::log,
                () -> here.agent().page("/status").contains(outsider.address()));
        assertThat(here.agent().log()).doesNotContain("container network from 10.");
    }

    private static void await(RoundTrip expected, TcpStream stream) {
        expected.await(lab, stream, web, db, DirectRoutingKubernetesIT::logs);
    }

    /** With the node's address as their source, the packets would match an {@code ipBlock} that names the node. */
    @Test
    void masqueradedServiceKeepsTheTunnelAndTheBridgesAddress() {
        Service service = new Service("10.96.0.2", free);
        SimulatedKubeProxy.iptables(here.node(), List.of(service));
        here.node()
                .run("iptables -t nat -I KUBE-SERVICES -d 10.96.0.2 -j KUBE-MARK-MASQ".split(" "))
                .orFail();

        try (PacketCapture wire = PacketCapture.onSwitch(lab);
                TcpStream stream = TcpStream.open(lab, other, service)) {
            stream.awaitProgress(DirectRoutingKubernetesIT::logs);

            assertThat(here.node().run("ip", "address", "show", "weave").output())
                    .contains("inet " + stream.clientAddress() + "/");
            assertThat(wire.packets())
                    .filteredOn(packet -> packet.isTo(free.address()) || packet.isFrom(free.address()))
                    .isNotEmpty()
                    .allMatch(CapturedPacket::inVxlan);
        }
    }
}
