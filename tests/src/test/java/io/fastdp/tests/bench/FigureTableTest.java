package io.fastdp.tests.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class FigureTableTest {

    private static final List<String> LINES = List.of(
            "{\"subject\":\"PATHS\",\"what\":\"TCP\",\"measured\":4780.4,\"unit\":\"Mbit/s\",\"goal\":\"\",\"kernel\":\"uml\"}",
            "{\"subject\":\"AGENT\",\"what\":\"start\",\"measured\":4.25,\"unit\":\"s\",\"goal\":\"<= 4\",\"kernel\":\"uml\",\"met\":false}",
            "{\"subject\":\"AGENT\",\"what\":\"memory\",\"measured\":80,\"unit\":\"MiB\",\"goal\":\"<= 96\",\"kernel\":\"host\",\"met\":true}");

    @Test
    void figuresAreSortedBySubjectAndMissedGoalsMarked() throws IOException {
        assertThat(FigureTable.parse(LINES)).hasToString("""
                           measured unit    goal      kernel
                The agent: start, stop and memory
                  start       4.250 s       <= 4      uml  MISSED
                  memory         80 MiB     <= 96     host
                Throughput and latency
                  TCP          4780 Mbit/s            uml

                1 of 2 goals met, 1 missed
                """);
    }

    @Test
    void confidenceIntervalFollowsItsFigure() throws IOException {
        String line = LINES.get(1).replace("}", ",\"low\":3.94,\"high\":4.5}");

        assertThat(FigureTable.parse(List.of(line)).toString()).contains("uml  95 % confidence: 3.9 to 4.5  MISSED\n");
    }

    @Test
    void jsonHasEachFigureAsItWasRecorded() throws IOException {
        assertThat(FigureTable.parse(LINES).json()).isEqualTo("[\n" + String.join(",\n", LINES) + "\n]\n");
    }
}
