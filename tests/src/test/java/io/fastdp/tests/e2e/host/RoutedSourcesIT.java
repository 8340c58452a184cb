package io.fastdp.tests.e2e.host;

import static io.fastdp.tests.e2e.host.GatewayHost.bothVersions;
import static io.fastdp.tests.e2e.host.GatewayHost.reaches;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.RunsIn;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An outside host cannot open connections to containers by routing through their gateway, unless the operator wants that. */
@AnyConfiguration
class RoutedSourcesIT {
    private static final String SERVICE = "10.96.0.10";

    /** Replaces the tables with their listings, as a saved ruleset does at boot. */
    private static final String RELOAD = """
            for family in ip ip6; do
              listing=$(nft list table $family fastdp-routed)
              nft delete table $family fastdp-routed
              echo "$listing" | nft -f -
            done
            """;

    @Test
    void gatewayRefusesAnOutsideHostUntilTheOperatorExposesIt() throws IOException {
        try (GatewayHost host = new GatewayHost()) {
            host.launch(Environment.program());
            TestPod pod = host.cniPod("web", "10.32.5.1");

            bothVersions(pod).forEach(host::assertRefused);
            assertDiagnosticsNameTheSource(host, pod);
            host.assertPublishedPortWorks(pod, "iptables");
            host.agent.kill();
            host.node.run("sh", "-ec", RELOAD).orFail();
            bothVersions(pod).forEach(host::assertRefused);

            host.launch(Environment.program());
            host.node.fastdp("expose").orFail();
            host.cniPod("db", "10.32.5.2");
            bothVersions(pod).forEach(host::awaitAdmitted);
        }
    }

    private static void assertDiagnosticsNameTheSource(GatewayHost host, TestPod pod) {
        String sources = "from " + host.outsider.address() + ", " + host.outsider.ipv6();
        Await.until(
                "both sources",
                Lab.COMMAND_LIMIT,
                host.agent::log,
                () -> host.agent.http("/status").output().contains(sources));
        assertThat(host.node.fastdp("doctor").output()).contains(sources, "--admit-routed");

        var ping = host.outsider.start("ping", "ping", "-i0.2", pod.address());
        assertThat(host.node.fastdp("drops", pod.address(), "--time=2s").output())
                .contains(host.outsider.address(), "an outside host routes", "--admit-routed");
        ping.terminate();
    }

    @Test
    void nodeWithoutAnAgentIsAdmittedWhileItsObjectExists() throws IOException {
        try (KubernetesNode kubernetes = new KubernetesNode(Lab.Underlay.BOTH)) {
            Node other = kubernetes.lab().node(9);
            GatewayHost.route(other, kubernetes.node());
            kubernetes.launch().awaitReady();
            TestPod pod = kubernetes.run("webhook-0");
            assertThat(reaches(other, pod)).isFalse();

            kubernetes.api().putNode(other.name(), other.address());
            Await.until("a reply", Lab.COMMAND_LIMIT, kubernetes.agent()::log, () -> reaches(other, pod));

            kubernetes.api().deleteNode(other.name());
            Await.until("a refusal", Lab.COMMAND_LIMIT, kubernetes.agent()::log, () -> !reaches(other, pod));
        }
    }

    @Thorough
    @ParameterizedTest
    @ValueSource(strings = {"legacy", "nft", "nftables"})
    void tableThatWasFlushedIsRestoredBesideEachBackend(String backend) throws IOException {
        try (GatewayHost host = new GatewayHost()) {
            host.launch(Environment.program(), "--host-rules=" + backend);
            TestPod pod = host.cniPod("web", "10.32.5.1");
            bothVersions(pod).forEach(host::assertRefused);

            host.node
                    .run("nft", "flush table ip fastdp-routed; delete table ip6 fastdp-routed")
                    .orFail();

            for (TestPod each : bothVersions(pod)) {
                Await.until("a refusal", Lab.COMMAND_LIMIT, host.agent::log, () -> !reaches(host.outsider, each));
                host.assertRefused(each);
            }
        }
    }

    @Thorough
    @Test
    void flagsAdmitOnlyWhatTheyName() throws IOException {
        try (GatewayHost host = new GatewayHost()) {
            String fixed = "--fixed-range=10.47.0.0/24";
            host.launch(Environment.program(), fixed, "--no-masq-fixed", "--no-masq6");
            TestPod pod = host.cniPod("web", "10.32.5.1");
            TestPod fixedPod = host.node.pod("fixed", "10.47.0.1/12");
            Lab.ipIn("fixed", "route add default via 10.32.0.1");
            host.awaitAdmitted(fixedPod);
            host.awaitAdmitted(pod.withDerivedIpv6(Lab.IPV6_RANGE));
            host.assertRefused(pod);

            host.launch(Environment.program(), fixed, "--admit-routed=192.0.2.0/24," + host.outsider.ipv6());
            host.awaitAdmitted(pod.withDerivedIpv6(Lab.IPV6_RANGE));
            host.assertRefused(fixedPod);

            host.launch(Environment.program(), fixed, "--admit-routed=172.17.0.0/16");
            host.awaitAdmitted(pod);
            host.assertRefused(pod.withDerivedIpv6(Lab.IPV6_RANGE));
        }
    }

    @Thorough
    @RunsIn(Configuration.MAIN)
    @Needs(Need.IPVSADM)
    @ParameterizedTest
    @ValueSource(strings = {"iptables", "ipvs"})
    void outsideHostReachesAService(String mode) throws IOException {
        try (GatewayHost host = new GatewayHost()) {
            host.launch(Environment.program());
            TestPod pod = host.cniPod("web", "10.32.5.1");
            pod.start("server", "iperf3", "-s", "-p", String.valueOf(SimulatedKubeProxy.TARGET));
            SimulatedKubeProxy.Mode proxy =
                    mode.equals("ipvs") ? SimulatedKubeProxy::ipvs : SimulatedKubeProxy::iptables;
            proxy.serve(host.node, List.of(new SimulatedKubeProxy.Service(SERVICE, pod)));
            Lab.ipIn(host.outsider.name(), "route add " + SERVICE + " via " + host.node.address());

            String port = String.valueOf(SimulatedKubeProxy.PORT);
            Await.until(
                    "the Service",
                    Lab.COMMAND_LIMIT,
                    host.agent::log,
                    () -> host.outsider
                            .run("iperf3", "-c", SERVICE, "-p", port, "-n", "1K", "--connect-timeout", "2000")
                            .succeeded());
            host.assertRefused(pod);
        }
    }

    @Thorough
    @Needs(Need.LATEST_RELEASE)
    @Test
    void upgradeClosesTheGatewayAndKeepsWhatTheOperatorHasExposed() throws IOException {
        try (GatewayHost host = new GatewayHost()) {
            host.launch(Releases.program(Need.LATEST_RELEASE));
            TestPod ofPlugin = host.cniPod("web", "10.32.5.1");
            host.node.fastdp("expose", "10.40.0.254/24").orFail();
            TestPod exposed = host.node.pod("db", "10.40.0.1/24");
            Lab.ipIn("db", "route add default via 10.40.0.254");
            host.awaitAdmitted(ofPlugin);

            host.launch(Environment.program());
            host.awaitAdmitted(exposed);
            bothVersions(ofPlugin).forEach(host::assertRefused);

            host.launch(Releases.program(Need.LATEST_RELEASE));
            host.awaitAdmitted(exposed);
            ofPlugin.run("ping", "-c1", "-w30", host.outsider.address()).orFail();
        }
    }
}
