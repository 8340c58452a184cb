package io.fastdp.diagnostics.bundle;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class HostBundlePartsTest {
    @Test
    void numericSysctlHasAllItsDigits() throws IOException {
        // The kernel's minimum is 301.
        assertThat(HostBundleParts.read(Path.of("/proc/sys/kernel/pid_max"))).matches("[0-9]{3,}\n");
    }
}
