package io.fastdp.flows.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.FlowRow;
import io.fastdp.flows.history.NodeHistory;
import io.fastdp.flows.history.Rows;
import io.fastdp.flows.report.Cluster;
import io.fastdp.flows.report.ClusterHistory;
import io.fastdp.policy.model.PolicyType;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HistoryCheckTest {
    private final List<Integer> requestSizes = new ArrayList<>();

    /** Blocks every hundredth port. */
    private RowJudge.Cuts judge(byte[] request) throws IOException {
        requestSizes.add(request.length);
        List<FlowRow> rows =
                NodeHistory.decode(request, RowJudge.MAX_INFLATED_BYTES).rows();
        return new RowJudge.Cuts(IntStream.range(0, rows.size())
                .filter(index -> rows.get(index).flow().port().port() % 100 == 0)
                .mapToObj(index -> new RowJudge.Cut(index, PolicyType.INGRESS, "no rule"))
                .toList());
    }

    private HistoryCheck check(List<FlowRow> rows) throws IOException {
        ClusterHistory history = ClusterHistory.merge(List.of(Rows.export("a", Set.of(), rows)), Instant.EPOCH);
        return HistoryCheck.of(
                history, history.catalog(), new Cluster(Set.of(), Set.of(), false), List.of(), this::judge);
    }

    @Test
    void fullHistoryOfANodeTakesOneRequest() throws IOException {
        FlowEnd web = Rows.app("web");

        HistoryCheck result = check(IntStream.rangeClosed(1, 20_000)
                .mapToObj(port -> Rows.allowed(web, web, port))
                .toList());

        assertThat(requestSizes).hasSize(1);
        assertThat(result.blocked()).hasSize(200);
    }

    @Test
    void rowsThatCompressBadlyAreSplitAndKeepTheirVerdicts() throws IOException {
        Random random = new Random(1);
        List<FlowRow> rows = new ArrayList<>();
        for (int port = 1; port <= 1000; port++) {
            byte[] noise = new byte[1000];
            random.nextBytes(noise);
            FlowEnd end = Rows.app("app" + port, Map.of("hash", HexFormat.of().formatHex(noise)));
            rows.add(Rows.allowed(end, end, port));
        }

        HistoryCheck result = check(rows);

        assertThat(requestSizes).hasSizeGreaterThan(2).allMatch(size -> size <= 400 << 10);
        assertThat(result.blocked())
                .hasSize(10)
                .allMatch(each -> each.flow().port().port() % 100 == 0);
    }
}
