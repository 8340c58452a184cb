package io.fastdp.tests.e2e.diagnostics;

import static io.fastdp.tests.e2e.diagnostics.IncidentStage.assertFirstLine;
import static io.fastdp.tests.lab.traffic.SteadyTraffic.SOUND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Stopwatch;
import com.google.common.net.InetAddresses;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.DoctorRuns;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Ten minutes of mixed traffic on a healthy network lead to no finding about lost packets. */
@AnyConfiguration
@Thorough
class LossFalseAlarmIT extends IncidentFixture {
    @Test
    void healthyNetworkHasNoFinding() throws IOException {
        scene.client.awaitTcp(scene.server, stage.first.agent()::log);
        // The rate leaves a guest's only processor some time for the agents.
        RunningCommand bulk =
                scene.client.start("bulk", "iperf3", "-c", scene.server.address(), "-t", "3600", "-b", "50M");
        scene.traffic.connect(SOUND);
        scene.traffic.multicast(InetAddresses.forString("239.1.1.1"), 5004);

        Stopwatch time = Stopwatch.createStarted();
        while (time.elapsed().toMinutes() < 10) {
            assertFirstLine(
                    duringChurn(() -> stage.first.node().fastdp("drops", scene.client.toString(), "--time=20s")),
                    0,
                    "^No drop");
            assertFirstLine(
                    duringChurn(() -> stage.second
                            .node()
                            .fastdp("drops", scene.server.toString(), scene.client.address(), "--time=20s")),
                    0,
                    "^No drop");
            assertThat(DoctorRuns.faults(duringChurn(scene::doctor))).isEmpty();
            assertThat(scene.trace(scene.server.address(), "tcp", SOUND)
                            .orFail()
                            .output())
                    .doesNotContain("Meanwhile", "dropped");
            assertThat(stage.first.node().fastdp("verify").output())
                    .contains("probes arrived")
                    .doesNotContain("loses");
        }
        assertThat(bulk.isAlive()).as(bulk::tail).isTrue();
    }

    private CommandResult duringChurn(Supplier<CommandResult> command) throws IOException {
        CompletableFuture<CommandResult> result = CompletableFuture.supplyAsync(command);
        while (!result.isDone()) {
            for (KubernetesNode node : List.of(stage.first, stage.second)) {
                node.run("job").awaitPing(scene.client, node.agent()::log);
                node.delete("job");
            }
            Await.pause(Duration.ofSeconds(3));
        }
        return result.join();
    }
}
