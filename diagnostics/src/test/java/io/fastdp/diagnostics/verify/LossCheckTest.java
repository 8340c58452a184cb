package io.fastdp.diagnostics.verify;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.fastdp.diagnostics.report.Sections;
import io.fastdp.diagnostics.rpc.RpcClient;
import io.fastdp.diagnostics.rpc.RpcFormats;
import io.fastdp.diagnostics.rpc.RpcResult;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LossCheckTest {
    private static final List<VerifyExtension.Node> NODES = Stream.of("a", "b", "old")
            .map(name -> new VerifyExtension.Node(
                    name, name, new VerifyRpc.Endpoint("10.32.0.1", "", false, false, false, Sections.NONE)))
            .toList();

    private static LossCheck measure(int arrivedAtB, boolean reaches) throws IOException {
        return measure(arrivedAtB, reaches, RpcResult.Outcome.REFUSED);
    }

    /** The node {@code old} takes part in neither step, so none of its probes arrive. */
    private static LossCheck measure(int arrivedAtB, boolean reaches, RpcResult.Outcome ofOld) throws IOException {
        RpcClient client = (kind, arguments, nodes, within) -> Lists.transform(
                nodes,
                node -> new RpcResult.Entry(
                        node,
                        node,
                        node.equals("old") ? ofOld : RpcResult.Outcome.ANSWERED,
                        Optional.empty(),
                        "too old",
                        RpcFormats.parse("{\"arrived\":[" + (node.equals("b") ? arrivedAtB : 400) + ",400,0]}")));
        return LossCheck.measure(client, "1", NODES, (one, other) -> reaches, Duration.ZERO);
    }

    @Test
    void stepsHaveAFixedFormat() {
        RpcFormats.assertFormat(VerifyRpc.LOSS_SEND, "verify", "{'run':'1','to':'10.32.0.1','step':'loss-send'}", "{}");
        RpcFormats.assertFormat(
                VerifyRpc.LOSS_COUNT,
                "verify",
                "{'run':'1','to':'10.32.0.1','step':'loss-count'}",
                "{'arrived':[400]}");
    }

    @Test
    void faultNamesTheDirection() throws IOException {
        assertThat(measure(380, true).faults())
                .containsExactly("the path from a to b loses 5 % of its packets (20 of 400)");
    }

    @Test
    void singleLossesAndEarlierReleasesAreShownButAreNoFault() throws IOException {
        LossCheck check = measure(398, true);

        assertThat(check.faults()).isEmpty();
        assertThat(check.failed()).isEmpty();
        assertThat(check.line()).isEqualTo("Delivery: 798 of 800 probes arrived; not measured on old: too old");
    }

    @Test
    void brokenPathIsNotReportedAgain() throws IOException {
        assertThat(measure(0, false).faults()).isEmpty();
    }

    @Test
    void timeoutIsNotForgiven() throws IOException {
        assertThat(measure(400, true, RpcResult.Outcome.LATE).failed())
                .singleElement()
                .asString()
                .startsWith("old: ");
    }
}
