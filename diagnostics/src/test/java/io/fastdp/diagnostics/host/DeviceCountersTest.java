package io.fastdp.diagnostics.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class DeviceCountersTest {

    @Test
    void eachColumnGoesToItsDirection() throws IOException {
        assertThat(DeviceCounters.parse("  eth0:1 2 3 4 5 6 7 8  9 10 11 12 13 14 15 16"))
                .isEqualTo(new DeviceCounters(
                        "eth0",
                        new DeviceCounters.Direction(1, 2, 3, 4),
                        new DeviceCounters.Direction(9, 10, 11, 12),
                        8));
    }
}
