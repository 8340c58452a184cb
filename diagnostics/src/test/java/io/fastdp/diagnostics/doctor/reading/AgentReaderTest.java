package io.fastdp.diagnostics.doctor.reading;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.log.Problem;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.diagnostics.report.StatusSource;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class AgentReaderTest {
    private static final String REPORT = """
        {"Router":{"Name":"n","NickName":"","Port":6783,"Connections":null,"UnicastRoutes":[],"MACs":null},
         "Host":{"Bridge":"b","Datapath":"d","DBPrefix":"/p"},
         "Problems":[{"Code":"devices_changed","Text":"no bridge"},{"Code":"other","Text":"a: b"}]}
        """;

    private static StatusSource agent(String report, Queue<String> metrics) {
        return new ReportReader("here", page -> switch (page) {
            case "/metrics" -> metrics.remove();
            case "/report?tables=false" -> report;
            default -> throw new AssertionError("asked for " + page);
        });
    }

    /** The first use of Jackson can take longer than the default timeout on a busy machine. */
    private static DoctorScan scan() {
        return new DoctorScan(new DoctorTimeout(Duration.ofMinutes(2)), _ -> {});
    }

    @Test
    void problemsAndCounterIncreasesAreRead() {
        AgentReader reader =
                new AgentReader(agent(REPORT, new ArrayDeque<>(List.of("""
                                fastdp_sleeve_drops_total{reason="queue_full"} 1.0
                                fastdp_upcalls_lost_total 5.0
                                """, """
                                # HELP fastdp_sleeve_drops_total
                                fastdp_sleeve_drops_total{reason="queue_full"} 3.0
                                fastdp_upcalls_lost_total 5.0
                                fastdp_foreign_flows_total 1.0
                                """))), scan(), CpuLoadReader.begin());

        reader.begin();
        AgentSnapshot pages = reader.end();

        assertThat(pages.problems()).extracting(Problem::text).containsExactly("no bridge", "a: b");
        assertThat(pages.grown()).isEqualTo(Map.of(StatusSource.Counter.SLEEVE_QUEUE_FULL, 2L));
        assertThat(reader.parts().orElseThrow().dbPrefix()).isEqualTo("/p");
    }

    @Test
    void unreadableReportIsUnknownAndNamesTheKey() {
        DoctorScan look = scan();
        AgentReader reader =
                new AgentReader(agent(REPORT.replace("Port", "Prot"), new ArrayDeque<>()), look, CpuLoadReader.begin());

        reader.begin();

        assertThat(reader.end().state()).isEqualTo(AgentSnapshot.State.UNREADABLE);
        assertThat(look.unseen()).singleElement().asString().contains("Router.Port is missing");
    }

    @Test
    void agentThatDoesNotListenIsDown() {
        AgentReader reader = new AgentReader(
                new ReportReader("here", page -> {
                    throw new IOException("connection refused");
                }),
                scan(),
                CpuLoadReader.begin());

        reader.begin();

        assertThat(reader.end().state()).isEqualTo(AgentSnapshot.State.NOT_RUNNING);
    }

    @Test
    void withoutAnAgentThePortIsTakenFromTheFlagsOfTheService() {
        assertThat(AgentReader.configuredPort(List.of("--plugin", "--port=7000")))
                .isEqualTo(7000);
        assertThat(AgentReader.configuredPort(List.of("--port=7000", "--port", "8000")))
                .isEqualTo(8000);
        assertThat(AgentReader.configuredPort(List.of("--other-port=1"))).isEqualTo(6783);
    }
}
