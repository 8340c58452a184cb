package io.fastdp.diagnostics.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.fastdp.base.file.AgentFile;
import io.fastdp.diagnostics.bundle.BundleRpcHandler.Request;
import io.fastdp.diagnostics.bundle.BundleRpcHandler.Response;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A shell script stands in for the child process. Its bundle is the timeout that it was given. */
@Timeout(60)
class BundleRpcHandlerTest {
    private static final PeerName REQUESTER = PeerName.parse("00:00:00:00:00:02");
    private static final Request CREATE = Request.create(false, Duration.ofMinutes(2));

    @TempDir
    Path folder;

    private BundleRpcHandler handler;

    @BeforeEach
    void createHandler() {
        String script =
                "cd \"$0\"; while [ -d \"$0\" ] && [ ! -s status ]; do sleep 0.05; done; printf %s $3; exit $(cat status)";
        handler = new BundleRpcHandler(
                folder + "/weave", () -> List.of("sh", "-c", script, folder.toString()), Duration.ofMillis(20));
    }

    @ParameterizedTest
    @CsvSource({"30, 40", "120, 120", "86400, 600"})
    void slowCreationSpansSeveralRequests(int requested, int granted) throws Exception {
        Response pending = handler.handle(REQUESTER, Request.create(false, Duration.ofSeconds(requested)));
        assertThat(pending.size()).isEmpty();
        assertThatIOException()
                .isThrownBy(() -> handler.handle(REQUESTER, CREATE))
                .withMessageContaining("still creating");

        Response chunk = handler.handle(REQUESTER, Request.chunk(finish(pending, 0), 0));

        assertThat(chunk.chunk().orElseThrow())
                .asBase64Decoded()
                .asString(UTF_8)
                .isEqualTo("--timeout=%ds", granted);
        assertThat(AgentFile.BUNDLE.path(folder + "/weave")).doesNotExist();
    }

    @Test
    void onlyTheOwnerCanReadTheBundleWhileItIsWritten() throws Exception {
        BundleRpcHandler reportsMode = new BundleRpcHandler(
                folder + "/weave", () -> List.of("sh", "-c", "stat -Lc %a /dev/stdout"), BundleRpcHandler.MAX_WAIT);

        Response chunk = reportsMode.handle(REQUESTER, Request.chunk(reportsMode.handle(REQUESTER, CREATE), 0));

        assertThat(chunk.chunk().orElseThrow())
                .asBase64Decoded()
                .asString(UTF_8)
                .isEqualTo("600\n");
    }

    @Test
    void failedCreationIsReportedAndCanBeRepeated() throws Exception {
        Response pending = handler.handle(REQUESTER, CREATE);

        assertThatIOException()
                .isThrownBy(() -> finish(pending, 1))
                .withMessageStartingWith("creating its bundle failed");

        Files.delete(folder.resolve("status"));
        assertThat(finish(handler.handle(REQUESTER, CREATE), 0).size()).contains("--timeout=120s".length());
    }

    private Response finish(Response pending, int status) throws IOException, InterruptedException {
        Files.writeString(folder.resolve("status"), String.valueOf(status));
        Response response = pending;
        while (response.size().isEmpty()) {
            response = handler.handle(REQUESTER, Request.await(pending));
        }
        return response;
    }
}
