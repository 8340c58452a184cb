package io.fastdp.flows;

import static com.google.common.net.InetAddresses.forString;
import static io.fastdp.flows.history.Rows.allowed;
import static io.fastdp.flows.history.Rows.app;
import static io.fastdp.flows.history.Rows.history;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.diagnostics.rpc.RpcClient;
import io.fastdp.diagnostics.rpc.RpcKind;
import io.fastdp.diagnostics.rpc.RpcResult;
import io.fastdp.flows.count.Interval;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.FlowRow;
import io.fastdp.flows.history.NodeHistory;
import io.fastdp.flows.history.Refusal;
import io.fastdp.flows.history.Rows;
import io.fastdp.flows.naming.Lease;
import io.fastdp.flows.naming.LocalLeases;
import io.fastdp.flows.report.ClusterHistory;
import io.fastdp.flows.report.NodeExport;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.policy.model.PolicyType;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Agents of other releases read these messages. */
class FlowRpcTest {
    @Test
    void largeHistoryArrivesInPartsThatFitAResponse() throws IOException {
        Random random = new Random(1);
        NodeHistory all = history(IntStream.range(0, 15_000)
                .mapToObj(i -> allowed(app("a" + random.nextLong()), app("db"), i))
                .toList());
        FlowRpc handler = new FlowRpc(() -> all, true);
        List<Integer> sizes = new ArrayList<>();
        RpcClient client = (kind, arguments, nodes, within) -> {
            String json = JsonWriter.compact(handler.handle(PeerName.of(1), FlowRpc.KIND.readRequest(arguments)));
            sizes.add(json.length());
            return List.of(new RpcResult.Entry(
                    "p", "a", RpcResult.Outcome.ANSWERED, Optional.empty(), "", JsonField.parse(json)));
        };

        assertThat(ClusterHistory.merge(
                                NodeExport.fetch(client, RpcClient.ALL, List.of("shop"), Optional.empty(), line -> {}),
                                Instant.EPOCH)
                        .rows())
                .hasSameSizeAs(all.rows());
        assertThat(sizes).hasSizeGreaterThan(2).allMatch(size -> size < 256 << 10);
    }

    @Test
    void copyKeepsRefusalsAndRunningPods() throws IOException {
        FlowEnd web = Rows.pod("Deployment", "web", "app=web");
        FlowRow passed = allowed(web, app("db"), 80);
        FlowRow refused = new FlowRow(
                passed.flow(),
                true,
                passed.seenBy(),
                passed.tally(),
                Optional.of(new Refusal(PolicyType.EGRESS, List.of("shop/default-deny"))));
        List<FlowRow> rows =
                List.of(passed, refused, allowed(FlowEnd.container("a").on("host1"), web, 80));

        NodeHistory read =
                NodeHistory.decode(new NodeHistory(history(rows).header(), List.of(), Set.of(web), rows).encode());

        assertThat(read.rows()).isEqualTo(rows);
        assertThat(read.running()).containsExactly(web);
    }

    @Test
    void messagesKeepTheirForm() {
        Lease lease = new Lease(1, 2, forString("10.32.0.5"), new Interval(3, 4), "c", Optional.of(app("db")));

        assertThat(FlowRpc.KIND.access()).isEqualTo(RpcKind.Access.WITH_PASSWORD);
        assertThat(JsonWriter.compact(List.of(
                        new FlowRpc.Request(List.of("shop"), "i", 1, Optional.of(60L)),
                        new FlowRpc.Part("i", 2, true, "AA"),
                        new LocalLeases.Request("e", 1),
                        new LocalLeases.Changes("e", 5, List.of(lease), false))))
                .isEqualToIgnoringWhitespace("""
                [{"namespaces":["shop"],"id":"i","offset":1,"maxAge":60}, {"id":"i","size":2,"hasPassword":true,"data":"AA"},
                 {"epoch":"e","version":1}, {"epoch":"e","now":5,"leases":[{"id":1,"version":2,"address":"10.32.0.5",
                   "period":{"start":3,"end":4},"container":"c",
                   "holder":{"kind":"workload","namespace":"shop","name":"db","labels":{"app":"db"},"ports":[]}}],"hasMore":false}]""");
    }
}
