package io.fastdp.diagnostics.bundle;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HostBundlePartsTest {
    @Test
    void podListsTheAgentsVariablesAndNoForeignOne() {
        var environment = Map.of("EBPF", "1", "EBPF_TOKEN", "x", "WEAVE_MTU", "1400", "DATABASE_LOGIN", "x");

        String listed = new HostBundleParts.Pod(timeout -> "", timeout -> "", environment).variables(Set.of("EBPF"));

        assertThat(listed.lines()).containsExactly("EBPF=1", "WEAVE_MTU=1400");
    }

    @Test
    void numericSysctlHasAllItsDigits() throws IOException {
        // The kernel's minimum is 301.
        assertThat(HostBundleParts.read(Path.of("/proc/sys/kernel/pid_max"))).matches("[0-9]{3,}\n");
    }
}
