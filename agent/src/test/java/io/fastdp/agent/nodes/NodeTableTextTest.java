package io.fastdp.agent.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NodeTableTextTest {
    private static final Instant NOW = Instant.parse("2027-01-05T12:00:00Z");

    @Test
    void absentMemberShowsTheTimeSinceItsLastContact() {
        var absent = new NodeTable.Row(
                "host2",
                "00:00:00:00:00:02",
                Optional.of("192.0.2.12"),
                NodeTable.State.ABSENT,
                Optional.of(NOW.minus(Duration.ofHours(3))),
                NodeTable.Path.NONE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of("it is down or cut off"));

        NodeTableText text = text(up("host1", "192.0.2.11"), absent);

        assertThat(text.lines())
                .containsExactly(
                        "HOST   ADDRESS     STATE      PATH              VERSION  CONTAINERS  PROBLEM",
                        "host1  192.0.2.11  up         fastdp encrypted  0.8.0    12          -",
                        "host2  192.0.2.12  absent 3h  -                 -        -           it is down or cut off");
        assertThat(text.details()).isEmpty();
    }

    @Test
    void longNamesAddressesAndProblemsFitTheWidthAndStayText() {
        String problem = "the state file cannot be written, because " + "it is so ".repeat(20) + "\u001b[2J";

        NodeTableText text = text(
                up("ip-192-168-123-201.eu-central-1.compute.internal", "2001:db8:aaaa:bbbb:cccc:dddd:eeee:1", problem),
                up("two\nlines", "2001:db8:aaaa:bbbb:cccc:dddd:eeee:2"));

        assertThat(text.lines())
                .hasSize(3)
                .allMatch(line -> line.length() <= NodeTableText.WIDTH && !line.contains("\n"));
        assertThat(text.lines().get(0)).endsWith("PROBLEM");
        assertThat(text.lines().get(1)).contains("eeee:1 ");
        assertThat(text.details())
                .singleElement()
                .asString()
                .contains("cannot be written")
                .doesNotContain("\u001b");
    }

    private static NodeTableText text(NodeTable.Row... rows) {
        return new NodeTableText(new NodeTable(List.of(rows), List.of()), NOW);
    }

    private static NodeTable.Row up(String name, String address, String... problems) {
        return new NodeTable.Row(
                name,
                "00:00:00:00:00:01",
                Optional.of(address),
                NodeTable.State.UP,
                Optional.empty(),
                NodeTable.Path.FASTDP,
                Optional.of(true),
                Optional.of("0.8.0"),
                Optional.of(12),
                List.of(problems));
    }
}
