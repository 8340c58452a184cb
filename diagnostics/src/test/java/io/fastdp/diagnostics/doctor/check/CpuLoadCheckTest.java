package io.fastdp.diagnostics.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.diagnostics.doctor.reading.CpuLoad;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CpuLoadCheckTest {
    private static final Duration SHORT = Duration.ofMillis(90);
    private static final Duration LONG = Duration.ofSeconds(4);

    private static String after(CpuLoad load) {
        return SimulatedReadings.firstAfter(node -> node.load = load);
    }

    @Test
    void agentThatWaitsForABusyProcessorIsNamed() {
        assertThat(after(new CpuLoad(0.01, 0, false, SHORT, LONG, false))).startsWith("the CPUs are overloaded");
    }

    @Test
    void lateReadingsOfABusyHostAreExplained() {
        assertThat(after(new CpuLoad(0.01, 0, true, SHORT, SHORT, false))).startsWith("the CPUs are overloaded");
    }

    @Test
    void agentThatWaitsWhileProcessorsHaveTimeHasALimit() {
        assertThat(after(new CpuLoad(0.7, 0, false, SHORT, LONG, true)))
                .startsWith("the agent is throttled by its CPU limit");
    }

    @Test
    void agentWithoutALimitThatWaitsOnlyForStartsIsNoFault() {
        SimulatedReadings node = new SimulatedReadings();
        node.load = new CpuLoad(0.7, 0, false, SHORT, LONG, false);

        assertThat(node.findings()).isEmpty();
    }

    @Test
    void otherVirtualMachinesAreNamed() {
        assertThat(after(new CpuLoad(0.1, 0.5, false, SHORT, LONG, false))).startsWith("CPU steal time is high");
    }

    @Test
    void busyProcessorsForWhichTheAgentNeedNotWaitAreNoFault() {
        SimulatedReadings node = new SimulatedReadings();
        node.load = new CpuLoad(0, 0, false, LONG, SHORT, false);

        assertThat(node.findings()).isEmpty();
    }

    @Test
    void lateReadingsOfAnIdleHostHaveAnotherReason() {
        SimulatedReadings node = new SimulatedReadings();
        node.load = new CpuLoad(0.9, 0, true, SHORT, SHORT, false);

        assertThat(node.findings()).isEmpty();
    }
}
