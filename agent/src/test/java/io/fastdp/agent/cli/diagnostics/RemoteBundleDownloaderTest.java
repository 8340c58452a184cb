package io.fastdp.agent.cli.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.cli.ScriptedAgent;
import io.fastdp.base.json.JsonField;
import io.fastdp.diagnostics.bundle.BundleRpcHandler;
import io.fastdp.diagnostics.rpc.RpcClient;
import io.fastdp.diagnostics.rpc.RpcResult;
import io.fastdp.diagnostics.rpc.RpcResult.Outcome;
import io.fastdp.feature.cli.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RemoteBundleDownloaderTest {
    @AutoClose
    private final ScriptedAgent agent = new ScriptedAgent();

    @TempDir
    private Path folder;

    /** A node's response, and the time for which its handler waits before it. */
    private record Step(Duration handling, String response) {}

    @Test
    void overloadedNodeDeliversItsBundle() throws IOException {
        assertThat(fetch(Duration.ofSeconds(20))).isEqualTo(Console.OK);
        assertThat(folder.resolve("node02")).hasContent("abc");
        assertThat(agent.err()).contains("node02 is still creating its bundle");
    }

    @Test
    void silentNodeIsReportedAndLeavesNoFile() throws IOException {
        assertThat(fetch(Duration.ofMinutes(1))).isEqualTo(Console.FAILED);
        assertThat(folder).isEmptyDirectory();
        assertThat(agent.err()).contains("node02: it is busy", "on node02: fastdp bundle");
    }

    /** Downloads from a node whose load delays each response by this much simulated time. */
    private int fetch(Duration delay) throws IOException {
        Iterator<Step> steps = List.of(
                        new Step(BundleRpcHandler.MAX_WAIT, "{\"id\":\"i\"}"),
                        new Step(BundleRpcHandler.MAX_WAIT, "{\"id\":\"i\",\"size\":3}"),
                        new Step(Duration.ZERO, "{\"piece\":\"YWJj\"}"))
                .iterator();
        RpcClient node = (_, _, _, within) -> {
            Step step = steps.next();
            return List.of(
                    step.handling().plus(delay).compareTo(within) < 0
                            ? reply(Outcome.ANSWERED, "", step.response())
                            : reply(Outcome.LATE, "it is busy", "{}"));
        };
        return new RemoteBundleDownloader(node, /* anonymous= */ false, Duration.ofMinutes(2), agent.console())
                .fetch(List.of(), name -> folder.resolve(name).toString());
    }

    private static RpcResult.Entry reply(Outcome outcome, String reason, String response) throws IOException {
        return new RpcResult.Entry(
                "00:00:00:00:00:02", "node02", outcome, Optional.empty(), reason, JsonField.parse(response));
    }
}
