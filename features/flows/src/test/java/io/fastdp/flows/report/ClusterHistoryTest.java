package io.fastdp.flows.report;

import static io.fastdp.flows.history.Rows.allowed;
import static io.fastdp.flows.history.Rows.app;
import static io.fastdp.flows.history.Rows.blocked;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Strings;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.FlowHistory;
import io.fastdp.flows.history.FlowRow;
import io.fastdp.flows.history.FlowRow.SeenBy;
import io.fastdp.flows.history.Refusal;
import io.fastdp.flows.history.Rows;
import io.fastdp.flows.suggest.PolicySuggestion;
import io.fastdp.policy.model.PolicyType;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterHistoryTest {
    private static final FlowRow ROW = allowed(app("web"), app("db"), 5432);
    private static final NodeExport SILENT = new NodeExport("b", false, Optional.empty(), "it is busy");

    static NodeExport export(String node, FlowRow... rows) {
        return Rows.export(node, Set.of(), List.of(rows));
    }

    private static FlowRow seenBy(SeenBy side) {
        return new FlowRow(ROW.flow(), false, side, ROW.tally());
    }

    private static ClusterHistory merge(NodeExport... nodes) throws IOException {
        return ClusterHistory.merge(List.of(nodes), Instant.EPOCH);
    }

    @Test
    void connectionThatBothNodesHaveSeenCountsOnce() throws IOException {
        assertThat(merge(export("a", seenBy(SeenBy.SENDER), ROW), export("b", seenBy(SeenBy.RECEIVER)))
                        .rows())
                .extracting(row -> row.tally().count())
                .containsExactly(2L);
    }

    @Test
    void connectionThatTheReceiverBlocksIsNotAllowed() throws IOException {
        assertThat(merge(export("a", seenBy(SeenBy.SENDER)), export("b", blocked(seenBy(SeenBy.RECEIVER), 0)))
                        .rows())
                .containsExactly(blocked(ROW, 0));
    }

    @Test
    void silentReceiverIsNamedAndGetsNoIngressRule() throws IOException {
        ClusterHistory all =
                merge(export("a", seenBy(SeenBy.SENDER)), SILENT, new NodeExport("c", true, Optional.of("?"), ""));

        assertThat(PolicySuggestion.of(
                                all,
                                new Cluster(Set.of(), Set.of(), false),
                                new PolicySuggestion.Request("shop", List.of(), List.of()))
                        .manifest())
                .contains("# No answer from b: it is busy", "# No answer from c: its history cannot be read")
                .doesNotContain("ingress:");
    }

    @Test
    void exportFromWindowsEndsAtAnEmptyLineAndPrefersAHistory() throws IOException {
        NodeExport own = export("b", ROW);
        InputStream in = new ByteArrayInputStream(
                ("\uFEFF" + JsonWriter.compact(SILENT) + "\r\n" + JsonWriter.compact(own) + "\r\n\r\nrest")
                        .getBytes(UTF_8));

        assertThat(NodeExport.readParagraph(in)).containsExactly(own);
        assertThatThrownBy(() -> NodeExport.read(in)).hasMessageContaining("is not from 'fastdp flows --export'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r", "\r\n", "\n\n", "\r\n\uFEFF", ""})
    void fileHasAllNodesWhateverSeparatesThem(String separator) throws IOException {
        List<NodeExport> all = List.of(export("b", ROW), export("c", ROW), export("d", ROW));
        String file =
                String.join(separator, all.stream().map(JsonWriter::compact).toList());

        assertThat(NodeExport.read(new ByteArrayInputStream(file.getBytes(UTF_8))))
                .isEqualTo(all);
    }

    @Test
    void blockedFlowShowsItsPoliciesAndIsRedInTheGraph() throws IOException {
        Optional<Refusal> refusal = Optional.of(new Refusal(PolicyType.INGRESS, List.of("shop/default-deny")));
        FlowRow refused = new FlowRow(
                allowed(FlowEnd.container("a\"b"), app("db"), 22).flow(), true, SeenBy.BOTH, ROW.tally(), refusal);
        FlowListing listing = FlowListing.of(
                merge(export("a", ROW, refused, allowed(app("web"), app("db"), 80))), (row, names) -> true);

        assertThat(listing.text()).contains("  BLOCKED BY\n", "00:00  ingress: shop/default-deny\n");
        assertThat(FlowGraph.of(listing)).startsWith("// History of 1 node").endsWith("""
                  subgraph "cluster_shop" {
                    label="shop";
                    "shop/db" [label="db"];
                    "shop/web" [label="web"];
                  }
                  "a\\"b" -> "shop/db" [label="22/tcp", color=red, fontcolor=red, style=dashed];
                  "shop/web" -> "shop/db" [label="80/tcp, 5432/tcp"];
                }
                """);
    }

    @Test
    void versionsOfAWorkloadShareALineUntilItIsTooOld() throws IOException {
        NodeExport node = export("a", ROW, allowed(app("web", Map.of("version", "2")), app("db"), 5432));

        assertThat(FlowListing.of(merge(node), (row, names) -> true).text())
                .contains("\nshop/web  shop/db      5432/tcp  allowed  2      2027-01-01 00:00\n");
        assertThat(ClusterHistory.merge(List.of(node), Rows.NOW.plusSeconds(1)).rows())
                .isEmpty();
    }

    /** The lengths put the line breaks on both sides of the boundary between two reads. */
    @ParameterizedTest
    @ValueSource(ints = {4093, 4094, 4095, 4096, 4097})
    void paragraphLeavesTheRestOfItsStreamUnread(int length) throws IOException {
        String line = Strings.padEnd(JsonWriter.compact(SILENT), length, ' ');
        InputStream in = new BufferedInputStream(new ByteArrayInputStream((line + "\r\n\nrest").getBytes(UTF_8)));

        assertThat(NodeExport.readParagraph(in)).containsExactly(SILENT);
        assertThat(in).hasContent("rest");
    }

    @Test
    void endThatTwoNodesShareRunsIfItRunsOnEither() throws IOException {
        ClusterHistory all = merge(export("a", ROW), Rows.export("b", Set.of(app("db")), List.of(ROW)));

        assertThat(all.running()).containsExactly(app("db"));
    }

    @Test
    @Tag("slow")
    void tooManyFlowsAreRefusedWithTheLimit() {
        NodeExport[] nodes = IntStream.rangeClosed(0, ClusterHistory.MAX_FLOWS / FlowHistory.MAX_ROWS)
                .mapToObj(node -> {
                    FlowEnd source = app("app" + node);
                    return Rows.export(
                            "node" + node,
                            Set.of(),
                            IntStream.range(0, FlowHistory.MAX_ROWS)
                                    .mapToObj(port -> allowed(source, source, port))
                                    .toList());
                })
                .toArray(NodeExport[]::new);

        assertThatThrownBy(() -> merge(nodes)).hasMessageContaining("more than 500000 distinct flows");
    }
}
