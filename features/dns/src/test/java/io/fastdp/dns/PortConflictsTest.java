package io.fastdp.dns;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PortConflictsTest {
    private static final InetSocketAddress PORT = new InetSocketAddress("172.17.0.1", 53);

    private long now;

    private PortConflicts start(Path folder, String boot) {
        return new PortConflicts(folder + "/", boot, () -> Duration.ofNanos(now));
    }

    @Test
    void portOfAnotherProgramIsNotRetriedEvenAfterAReboot(@TempDir Path folder) {
        PortConflicts first = start(folder, "boot 1");
        first.inUse(PORT);
        PortConflicts rebooted = start(folder, "boot 2");

        now += Duration.ofDays(1).toNanos();

        assertThat(first.conflict(PORT)).isPresent();
        assertThat(rebooted.conflict(PORT)).isPresent();
        assertThat(rebooted.conflict(new InetSocketAddress("172.17.0.1", 5353))).isEmpty();
    }

    @Test
    void restartedAgentTriesAgainAfterAGracePeriod(@TempDir Path folder) {
        start(folder, "boot 1").inUse(PORT);
        start(folder, "boot 2");
        PortConflicts restarted = start(folder, "boot 2");

        assertThat(restarted.conflict(PORT)).isPresent();
        now += PortConflicts.GRACE.toNanos();
        assertThat(restarted.conflict(PORT)).isEmpty();
        restarted.bound(PORT);
        assertThat(start(folder, "boot 3").conflict(PORT)).isEmpty();
    }
}
