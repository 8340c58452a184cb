package io.fastdp.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.StatusBuilder;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.diagnostics.report.PeerReport;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class WebPageNodeTableTest {
    private final List<ObjectNode> rows = rows(
            peer("a", to("b", true), to("c", true), to("d", true)),
            peer("b", to("a", true), to("c", true), to("d", false)),
            peer("c"),
            peer("d", to("a", true)));

    @Test
    void connectionCountsOnceIfEitherEndReportsItAsEstablished() {
        assertThat(rows).map(row -> row.get("connected").intValue()).containsExactly(3, 2, 2, 1);
    }

    @Test
    void missingConnectionIsShownAtTheEndThatHasFewer() {
        assertThat(rows).map(row -> row.get("missing").intValue()).containsExactly(0, 0, 0, 2);
        assertThat(JsonWriter.compact(rows.get(3).get("missingNames"))).isEqualTo("[\"b\",\"c\"]");
    }

    private static PeerReport peer(String name, PeerReport.Link... links) {
        return StatusBuilder.peer(name, name, List.of(links));
    }

    private static PeerReport.Link to(String name, boolean established) {
        return new PeerReport.Link(name, name, name + ":6783", true, established);
    }

    private static List<ObjectNode> rows(PeerReport... peers) {
        AgentStatus status =
                StatusBuilder.ready().named("a", "a").peers(List.of(peers)).build();
        return new WebPageNodeTable(status, new MetricsHistory()).all();
    }
}
