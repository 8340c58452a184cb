package io.fastdp.tests.lab.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.RunningCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The file that {@code fastdp bundle} has written. */
public record BundleArchive(Path file) {
    private static final Pattern IPSEC_KEY = Pattern.compile("aead \\S+ 0x(\\p{XDigit}+)");

    /** The text of one part, such as {@code kernel/links.txt}. */
    public String part(String name) {
        return RunningCommand.run(Lab.COMMAND_LIMIT, "tar", "-xzOf", file.toString(), "fastdp-bundle/" + name)
                .orFail()
                .output();
    }

    /** Asserts that only these parts are missing, besides those that this kernel or data path does not have. */
    public void assertCompleteBut(String... absent) {
        String contents = part("contents.txt");
        assertThat(contents).doesNotContain("kernel/links.txt is missing");
        List<String> expected = new ArrayList<>(List.of(absent));
        if (!part("kernel/links.txt").contains("openvswitch")) {
            expected.addAll(List.of("kernel/datapath.txt", "kernel/flows.txt"));
        }
        if (!Files.exists(Path.of("/proc/modules"))) {
            expected.add("kernel/modules.txt");
        }
        if (!Files.exists(Path.of("/proc/net/xfrm_stat"))) {
            expected.add("kernel/xfrm-errors.txt");
        }
        if (!Files.exists(Path.of("/proc/net/stat/nf_conntrack"))) {
            expected.add("kernel/conntrack-statistics.txt");
        }

        assertThat(contents.lines()
                        .filter(line -> line.contains(" is missing: "))
                        .map(line -> line.split(" ", 2)[0]))
                .as(contents)
                .containsExactlyInAnyOrderElementsOf(expected);
        assertThat(part("kernel/version.txt")).startsWith("Linux ").contains(System.getProperty("os.version"));
        assertThat(part("kernel/links.txt")).contains(": weave: <");
        assertThat(part("kernel/routes.txt")).contains("10.32.0.0/12 dev weave");
        assertThat(part("kernel/bridge-fdb.txt")).contains("master weave");
        assertThat(part("kernel/nftables.txt")).containsPattern("table \\w+ fastdp.* \\{");
        assertThat(part("kernel/udp-sockets.txt")).contains(":6783");
        assertThat(part("log.txt")).contains("Our name is").doesNotContain("DEBU:");
        assertThat(part("service/cni.txt")).contains("\"type\": \"weave-net\"");
    }

    /** Asserts that no part contains any of these. */
    public void assertLacks(String... secrets) {
        assertThat(part("")).doesNotContain(secrets);
    }

    /**
     * Asserts that the bundle of a connected node has its security associations without their keys, if the kernel has ESP.
     *
     * @param states the output of {@code ip xfrm state} on that node
     */
    public void assertLacksKeysOf(String states) {
        if (Environment.encryptedOverlay().equals("fastdp")) {
            String[] keys =
                    IPSEC_KEY.matcher(states).results().map(key -> key.group(1)).toArray(String[]::new);
            assertThat(keys).isNotEmpty();
            assertThat(part("kernel/xfrm-states.txt")).contains("proto esp");
            assertLacks(keys);
        }
    }
}
