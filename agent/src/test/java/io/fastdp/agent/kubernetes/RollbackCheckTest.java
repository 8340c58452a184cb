package io.fastdp.agent.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.api.ApiServerConfig;
import io.fastdp.kubernetes.testing.FakeApiServer;
import io.fastdp.kubernetes.testing.FakeApiServer.Fault;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RollbackCheckTest {
    private final FakeApiServer server;
    private final ApiServerClient api;

    @TempDir
    Path directory;

    private RollbackCheck rollback;

    RollbackCheckTest() throws IOException {
        server = new FakeApiServer(InetAddress.getLoopbackAddress(), 0);
        api = new ApiServerClient(new ApiServerConfig(server.uri(), Path.of("/nonexistent")), Duration.ofSeconds(10));
    }

    @BeforeEach
    void begin() {
        rollback = new RollbackCheck(api, directory + "/weave-");
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private void deploy(String... containers) {
        List<Map<String, Object>> named = List.of(containers).stream()
                .map(name -> Map.<String, Object>of("name", name))
                .toList();
        server.put(
                "daemonsets",
                Map.of(
                        "metadata",
                        Map.of("namespace", "kube-system", "name", "weave-net"),
                        "spec",
                        Map.of("template", Map.of("spec", Map.of("containers", named)))));
    }

    private void forbid(String resource) {
        server.failing(request -> request.contains(resource) ? Optional.of(Fault.status(403)) : Optional.empty());
    }

    @Test
    void theDaemonSetListsTheNextContainers() {
        deploy("weave");
        assertThat(rollback.isWeaveNetNext()).isFalse();

        deploy("weave", "weave-npc");
        assertThat(rollback.isWeaveNetNext()).isTrue();
    }

    /** Weave Net's Role is like ours without the right to read the DaemonSet. */
    @Test
    void weaveNetIsRecognisedByTheLostRight() throws Exception {
        deploy("weave");
        rollback.recordPermission(new KubernetesIntegration.SystemTiming());
        forbid("daemonsets");
        new RollbackCheck(api, directory + "/weave-").recordPermission(new KubernetesIntegration.SystemTiming());

        assertThat(rollback.isWeaveNetNext())
                .as("also after a restart without the right")
                .isTrue();
        assertThat(rollback.isWeaveNetNext())
                .as("the next agent was ours after all")
                .isFalse();
    }

    @Test
    void aRightThatNeverExistedProvesNothing() throws Exception {
        forbid("daemonsets");
        rollback.recordPermission(new KubernetesIntegration.SystemTiming());

        assertThat(rollback.isWeaveNetNext()).isFalse();
    }

    @Test
    void withoutAnyRightsNoControllerFollows() throws Exception {
        deploy("weave");
        rollback.recordPermission(new KubernetesIntegration.SystemTiming());
        forbid("/");

        assertThat(rollback.isWeaveNetNext()).isFalse();
    }

    @Test
    void refusalOfAStartingServerProvesNothing() throws Exception {
        deploy("weave");
        rollback.recordPermission(new KubernetesIntegration.SystemTiming());
        AtomicBoolean isStarting = new AtomicBoolean(true);
        server.failing(request -> Optional.of(Fault.status(403)).filter(fault -> isStarting.getAndSet(false)));

        assertThat(rollback.isWeaveNetNext()).isFalse();
    }

    @Test
    void aServerThatDoesNotAnswerProvesNothing() throws Exception {
        deploy("weave");
        rollback.recordPermission(new KubernetesIntegration.SystemTiming());
        server.failing(request -> Optional.of(Fault.status(500)));

        assertThat(rollback.isWeaveNetNext()).isFalse();
    }
}
