package io.fastdp.diagnostics.doctor.reading;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.PrimitiveIterator;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CpuLoadReaderTest {
    private static final CpuLoad SUSPECTED =
            new CpuLoad(0, 0, false, Duration.ofMillis(100), Duration.ofSeconds(2), false);

    @Test
    void timeOfStartsCountsAsIdle() {
        CpuTimes before = CpuTimes.parse("cpu  100 0 100 700 0 0 0 0 0 0");
        CpuTimes after = CpuTimes.parse("cpu  140 0 110 700 0 0 0 0 0 0");

        assertThat(after.since(before).idle()).isZero();
        assertThat(after.withIdle(Duration.ofMillis(400)).since(before).idle()).isEqualTo(0.8);
    }

    @Test
    void burstOfThreeSecondsIsNoOverload() {
        PrimitiveIterator.OfDouble idle = DoubleStream.of(0, 0, 0, 0, 0, 0, 0.9).iterator();

        assertThat(CpuLoadReader.confirmed(SUSPECTED, Duration.ofSeconds(7), idle::nextDouble)
                        .isOverload())
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"-1, 2", "7, 7", "100, 20"})
    void lastingOverloadIsConfirmedInHalfOfTheRemainingTime(int remainingSeconds, int samples) {
        AtomicInteger taken = new AtomicInteger();

        CpuLoad load = CpuLoadReader.confirmed(SUSPECTED, Duration.ofSeconds(remainingSeconds), () -> {
            taken.incrementAndGet();
            return 0;
        });

        assertThat(load.isOverload()).isTrue();
        assertThat(taken).hasValue(samples);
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
