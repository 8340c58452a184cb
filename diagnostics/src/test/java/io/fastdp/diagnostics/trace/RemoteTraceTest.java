package io.fastdp.diagnostics.trace;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.diagnostics.loss.Loss;
import io.fastdp.diagnostics.loss.LossCause;
import io.fastdp.diagnostics.rpc.RpcFormats;
import io.fastdp.diagnostics.trace.CapturePoint.Site;
import io.fastdp.diagnostics.trace.RemoteTrace.Row;
import io.fastdp.diagnostics.trace.StepCounters.Count;
import io.fastdp.diagnostics.trace.TraceStep.Verdict;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RemoteTraceTest {
    @Test
    void responseSurvivesARoundTrip() throws IOException {
        RemoteTrace told = new RemoteTrace(
                Optional.empty(),
                false,
                "node02",
                "shop/db",
                List.of(
                        new Row(
                                TraceStep.at(new CapturePoint(Site.PEER, "eth0", false), "from node01"),
                                true,
                                false,
                                Optional.of(new Count(2, false))),
                        new Row(
                                TraceStep.end("policies", "no rule", "ask"),
                                false,
                                false,
                                Optional.of(new Count(1, true)))),
                Verdict.STOPS,
                Verdict.STOPS,
                false,
                new ProbeLosses(
                        List.of(new Loss(LossCause.LISTEN_QUEUE_FULL, "db", "", List.of(80), 3, false)),
                        List.of(),
                        Optional.of(new ClosedPort(List.of(InetAddresses.forString("127.0.0.1")), List.of(81))),
                        Optional.empty(),
                        Optional.empty()));

        TraceResponse sent = new TraceResponse(
                told.name(),
                Optional.of(told.arrives()),
                Optional.of(told.answered()),
                told.arrived(),
                told.rows().stream().map(TraceResponse.Step::of).toList(),
                Optional.of(told.losses()));

        assertThat(RpcFormats.transmit(TraceRpcHandler.KIND, sent).toTrace("node02"))
                .isEqualTo(told);
    }

    @Test
    void textOfAnotherNodeMovesNoCursor() {
        RemoteTrace read = RpcFormats.transmit(
                        TraceRpcHandler.KIND,
                        Map.of("name", "a\u001b[2J", "steps", List.of(Map.of("name", "b\n", "what", "\u0007"))))
                .toTrace("node02");

        assertThat((read.name() + read.rows()).chars().noneMatch(Character::isISOControl))
                .isTrue();
    }
}
