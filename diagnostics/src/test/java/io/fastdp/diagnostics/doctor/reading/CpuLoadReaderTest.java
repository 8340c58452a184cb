package io.fastdp.diagnostics.doctor.reading;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CpuLoadReaderTest {
    @Test
    void timeOfStartsCountsAsIdle() {
        CpuTimes before = CpuTimes.parse("cpu  100 0 100 700 0 0 0 0 0 0");
        CpuTimes after = CpuTimes.parse("cpu  140 0 110 700 0 0 0 0 0 0");

        assertThat(after.since(before).idle()).isZero();
        assertThat(after.withIdle(Duration.ofMillis(400)).since(before).idle()).isEqualTo(0.8);
    }

    @Test
    void quotaIsFoundInEitherVersionOfCgroupsAndAboveTheAgent(@TempDir Path cgroups) throws IOException {
        Files.writeString(
                Files.createDirectories(cgroups.resolve("pod/agent")).resolve("cpu.stat"), "nr_throttled 0\n");
        assertThat(AgentProcess.isThrottled("0::/pod/agent\n", cgroups)).isFalse();

        Files.writeString(cgroups.resolve("pod/cpu.stat"), "nr_periods 90\nnr_throttled 12\n");
        Files.writeString(
                Files.createDirectories(cgroups.resolve("cpu,cpuacct")).resolve("cpu.stat"), "nr_throttled 3\n");

        assertThat(AgentProcess.isThrottled("0::/pod/agent\n", cgroups)).isTrue();
        assertThat(AgentProcess.isThrottled("5:memory:/\n4:cpu,cpuacct:/docker/abc\n", cgroups))
                .isTrue();
    }
}
