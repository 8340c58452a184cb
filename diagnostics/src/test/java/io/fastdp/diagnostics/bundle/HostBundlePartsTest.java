package io.fastdp.diagnostics.bundle;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class HostBundlePartsTest {
    @Test
    void podListsEveryVariableThatSetsAFlagAndNoForeignOne() throws IOException {
        Map<String, String> environment = new HashMap<>();
        Pattern.compile("(?m)^\\| `([A-Z_0-9]+)` \\| Sets `--")
                .matcher(Files.readString(Path.of("../docs/reference/commands.md")))
                .results()
                .forEach(row -> environment.put(row.group(1), "1"));
        List<String> documented =
                environment.keySet().stream().map(name -> name + "=1").toList();
        environment.put("DATABASE_LOGIN", "1");

        String listed = new HostBundleParts.Pod(timeout -> "", timeout -> "", environment).variables();

        assertThat(listed.lines()).contains("EBPF=1").containsExactlyInAnyOrderElementsOf(documented);
    }

    @Test
    void numericSysctlHasAllItsDigits() throws IOException {
        // The kernel's minimum is 301.
        assertThat(HostBundleParts.read(Path.of("/proc/sys/kernel/pid_max"))).matches("[0-9]{3,}\n");
    }
}
