package io.fastdp.agent.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.host.CniDirectories;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.api.ApiServerConfig;
import io.fastdp.kubernetes.api.PodNetworkStatus;
import io.fastdp.kubernetes.testing.FakeApiServer;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KubeletReportCheckTest {
    private static final String NO_NETWORK = "container runtime network not ready: NetworkReady=false"
            + " reason:NetworkPluginNotReady message:Network plugin returns error: cni plugin not initialized";

    private final Instant installed = Instant.now();
    private Instant now = installed.plusSeconds(3600);
    private CniDirectories directories = CniDirectories.USUAL;
    private FakeApiServer server;
    private Path configuration;

    @TempDir
    private Path root;

    @BeforeEach
    void startReadyNode() throws IOException {
        server = new FakeApiServer(InetAddress.getLoopbackAddress(), 0);
        server.putNode("node1", "192.0.2.1");
        configuration = Files.createDirectories(root.resolve("etc/cni/net.d")).resolve("10-weave.conflist");
        Files.writeString(configuration, "{\"type\": \"weave-net\"}");
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    @Test
    void aNodeWithoutANetworkIsAFindingOnceTheKubeletHadTime() throws IOException {
        directories = CniDirectories.of(Map.of("HOST_CNI_CONF_DIR", "/var/net.d"));
        putReadyCondition("False", NO_NETWORK);
        assertThat(findings()).contains("has not loaded fastdp's CNI configuration from /var/net.d", "cni.confDir");

        now = installed;
        assertThatIOException().isThrownBy(this::findings).withMessageContaining("has not reported it yet");
    }

    @Test
    void otherReasonsForANodeThatIsNotReadyAreNoFinding() throws IOException {
        putReadyCondition("False", "PLEG is not healthy");
        assertThat(findings()).isEmpty();

        putReadyCondition("False", NO_NETWORK);
        Files.move(configuration, configuration.resolveSibling("10-weave.conflist.waiting"));
        assertThat(findings()).isEmpty();
    }

    @Test
    void aWaitingPodsEventNamesTheRuntimesDirectory() throws IOException {
        putPod("web", "", 100);
        putSandboxFailure("failed to find plugin \"weave-net\" in path [/usr/lib/cni /b]");

        assertThat(findings()).contains("in /usr/lib/cni and /b, but fastdp installs them in /opt/cni/bin");
    }

    @Test
    void aPluginThatIsMissingFromTheRightDirectoryIsNamed() throws IOException {
        putPod("web", "", 100);
        putSandboxFailure("failed to find plugin \"portmap\" in path [/opt/cni/bin/]");

        assertThat(findings()).contains("the CNI plugin portmap is missing from /opt/cni/bin/");
    }

    @Test
    void eventsAreNotReadOnceANewerPodHasStarted() throws IOException {
        putPod("web", "", 100);
        putPod("newer", "10.32.0.2", 200);
        putSandboxFailure("failed to find plugin \"weave-net\" in path [/usr/lib/cni]");

        assertThat(findings()).isEmpty();
        assertThat(server.requests()).noneMatch(request -> request.contains("events"));
    }

    @Test
    void eventsThatMayNotBeListedAreUnknown() {
        putPod("web", "", 100);
        server.failing(
                request -> Optional.of(FakeApiServer.Fault.status(403)).filter(fault -> request.contains("events")));

        assertThatIOException().isThrownBy(this::findings).withMessageContaining("list the events of the pod");
    }

    @Test
    void onlyAPodThatIsNewerThanTheConfigurationShowsAnotherNetwork() throws IOException {
        putPod("old", "10.244.0.2", -100);
        assertThat(findings()).isEmpty();

        putPod("new", "10.244.0.3", 100);
        assertThat(findings()).contains("default/new, has the address 10.244.0.3, which is outside 10.32.0.0/12");

        Files.writeString(configuration, "{\"type\": \"weave-net\", \"ipam\": {\"type\": \"host-local\"}}");
        assertThat(findings()).isEmpty();
    }

    private void putReadyCondition(String status, String message) {
        Map<String, Object> ready = Map.of("type", "Ready", "status", status, "message", message);
        server.put(
                "nodes", Map.of("metadata", Map.of("name", "node1"), "status", Map.of("conditions", List.of(ready))));
    }

    private void putPod(String name, String address, int secondsAfterInstallation) {
        Map<String, Object> status = Map.of(
                "phase",
                address.isEmpty() ? "Pending" : "Running",
                "podIP",
                address,
                "startTime",
                installed.plusSeconds(secondsAfterInstallation).toString());
        server.put("pods", Map.of("metadata", Map.of("namespace", "default", "name", name), "status", status));
    }

    private void putSandboxFailure(String message) {
        server.put("events", Map.of("metadata", Map.of("namespace", "default", "name", "web.1"), "message", message));
    }

    private String findings() throws IOException {
        ApiServerClient api = new ApiServerClient(new ApiServerConfig(server.uri(), root), Duration.ofMinutes(1));
        AgentReport report = ReportReader.parse("""
                {"Router":{"Name":"n","NickName":"","Port":6783,"Connections":null,"UnicastRoutes":[],"MACs":null},
                 "IPAM":{"Range":"10.32.0.0/12","Entries":null,"PendingAllocates":null}}
                """);
        return new KubeletReportCheck(new PodNetworkStatus(api, "node1"), root, directories, () -> now)
                .run(Optional.of(report), Duration.ofMinutes(1)).stream()
                        .map(Finding::toString)
                        .collect(Collectors.joining("\n"));
    }
}
