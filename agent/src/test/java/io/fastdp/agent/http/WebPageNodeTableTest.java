package io.fastdp.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.DatapathStatus;
import io.fastdp.agent.status.PeerStatus;
import io.fastdp.agent.status.RouterSettings;
import io.fastdp.agent.status.RouterStatus;
import io.fastdp.agent.status.VersionCheck;
import io.fastdp.base.json.JsonObject;
import io.fastdp.controller.config.NetworkRole;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WebPageNodeTableTest {
    private final List<JsonObject> rows = rows(
            peer("a", to("b", true), to("c", true), to("d", true)),
            peer("b", to("a", true), to("c", true), to("d", false)),
            peer("c"),
            peer("d", to("a", true)));

    @Test
    void connectionCountsOnceIfEitherEndReportsItAsEstablished() {
        assertThat(rows).map(row -> row.value("connected").orElseThrow()).containsExactly(3, 2, 2, 1);
    }

    @Test
    void missingConnectionIsShownAtTheEndThatHasFewer() {
        assertThat(rows).map(row -> row.value("missing").orElseThrow()).containsExactly(0, 0, 0, 2);
        assertThat(rows.get(3).value("missingNames")).contains(List.of("b", "c"));
    }

    private static PeerStatus peer(String name, PeerStatus.Link... links) {
        return new PeerStatus(name, name, 1, 1, 1, List.of(links));
    }

    private static PeerStatus.Link to(String name, boolean established) {
        return new PeerStatus.Link(name, name, name + ":6783", true, established);
    }

    private static List<JsonObject> rows(PeerStatus... peers) {
        RouterStatus router = new RouterStatus(
                new RouterSettings("a", "a", 6783, 2, 2, false, true, List.of(), NetworkRole.PRIMARY),
                List.of(peers),
                List.of(),
                List.of(),
                List.of(),
                0,
                List.of(),
                List.of(),
                Optional.empty(),
                Map.of());
        AgentStatus status = new AgentStatus("0.1", true, VersionCheck.DISABLED, router, DatapathStatus.NONE);
        return new WebPageNodeTable(status, new MetricsHistory()).all();
    }
}
