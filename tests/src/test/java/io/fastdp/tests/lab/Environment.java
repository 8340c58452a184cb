package io.fastdp.tests.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.KernelAccess;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.Seeds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Assumptions;

/**
 * The prerequisites and settings of a test run. A missing prerequisite skips a test, or fails it with {@code
 * FASTDP_REQUIRE_KERNEL=1}.
 */
public final class Environment {

    /** The queue sets this variable to say which tests of a class run. */
    public static final String SCOPE_VARIABLE = "FASTDP_E2E_SCOPE";

    private Environment() {}

    public static void requireKernel() {
        require(hasOpenvswitch(), "a kernel with openvswitch; use scripts/lab");
        requireRoot();
    }

    /** The overlay of agents with a password. A kernel with openvswitch must encrypt; another one may lack ESP. */
    public static String encryptedOverlay() {
        String addKey =
                "ip xfrm state add src 192.0.2.1 dst 192.0.2.2 proto esp spi 256 aead 'rfc4106(gcm(aes))' 0x%s 128";
        if (hasOpenvswitch()) {
            return "fastdp";
        }
        var added = Lab.shell("LC_ALL=C unshare -n " + addKey.formatted("1".repeat(72)) + " 2>&1");
        if (added.succeeded()) {
            return "fastdp";
        }
        assertThat(added.output())
                .as("the error of a kernel without ESP")
                .containsPattern("(?i)not supported|not found|not implemented|no such file|unable to initialize");
        return "sleeve";
    }

    public static boolean hasOpenvswitch() {
        return Files.isDirectory(Path.of("/sys/module/openvswitch"));
    }

    /** Returns the configuration of this lab's agents. */
    public static Configuration configuration() {
        String usual = "yes".equals(variable("FASTDP_E2E_NO_OPENVSWITCH", "no")) ? "vxlan" : "openvswitch";
        return Configuration.valueOf(variable("FASTDP_E2E_CONFIGURATION", usual).toUpperCase(Locale.ROOT));
    }

    /** Whether the agents that the fixtures start use openvswitch, unless a test gives them other flags. */
    public static boolean usesOpenvswitch() {
        return hasOpenvswitch() && configuration() != Configuration.VXLAN;
    }

    /** Whether those agents have a password. */
    public static boolean encrypts() {
        return configuration() == Configuration.MAIN;
    }

    /** Whether all agents get {@code --direct-routing}, and all nodes forward packets. */
    public static boolean routesDirectly() {
        return "yes".equals(variable("FASTDP_E2E_DIRECT_ROUTING", "no"));
    }

    /** Whether all agents get {@code --ebpf}. */
    public static boolean cachesConnections() {
        return "yes".equals(variable("FASTDP_E2E_EBPF", "no"));
    }

    /** Requires root, which is enough for nodes without openvswitch. */
    public static void requireRoot() {
        KernelAccess.requireRoot();
    }

    /** Requires a kernel that only this lab uses, so that a test may unload modules. */
    public static void requireOwnKernel() {
        Assumptions.assumeTrue(isGuest(), "needs a kernel of its own");
    }

    /** Whether the lab has a kernel of its own. */
    static boolean isGuest() {
        return !List.of("", "host").contains(kernel());
    }

    /** Which kernel the lab has; empty outside of one. */
    public static String kernel() {
        return variable("FASTDP_LAB_KERNEL", "");
    }

    /** Whether the queue of tests has started this lab. A benchmark has the machine to itself, and needs exact times. */
    static boolean sharesProcessors() {
        return System.getenv(SCOPE_VARIABLE) != null;
    }

    /** Whether programs take five to ten times as long as on the machine's own kernel. */
    public static boolean isEmulated() {
        return "yes".equals(variable("FASTDP_LAB_EMULATED", "no"));
    }

    /** The program under test, as scripts/build leaves it. */
    public static Path program() {
        Path program = installation().resolve("bin/fastdp");
        require(Files.isExecutable(program), program + "; run scripts/build");
        return program;
    }

    /** Returns the installation directory of the program under test. */
    public static Path installation() {
        return Path.of(variable("FASTDP_DIST", "../dist")).toAbsolutePath().normalize();
    }

    /** Returns the name prefix of the cgroups that are removed with the lab. */
    public static String controlGroup() {
        return variable("FASTDP_LAB_GROUP", "fastdp-lab");
    }

    /** Returns this lab's directory for reports and benchmark results. */
    public static Path results() {
        return Path.of(variable("FASTDP_LAB_RESULTS", "target"));
    }

    /** Whether tests try as many cases as they offer. */
    public static boolean thorough() {
        return "thorough".equals(variable(SCOPE_VARIABLE, "thorough"));
    }

    /** Returns the seed of a class that is marked with {@link Seeds}. */
    public static int seed() {
        return number("FASTDP_E2E_SEED", 1);
    }

    /** Returns the value of a numeric environment variable, or the default. */
    public static int number(String name, int otherwise) {
        return Integer.parseInt(variable(name, String.valueOf(otherwise)));
    }

    private static void require(boolean present, String what) {
        if (!present && "1".equals(variable("FASTDP_REQUIRE_KERNEL", "0"))) {
            throw new AssertionError("this test needs " + what);
        }
        Assumptions.assumeTrue(present, () -> "needs " + what);
    }

    private static String variable(String name, String otherwise) {
        String value = System.getenv(name);
        return value == null || value.isEmpty() ? otherwise : value;
    }
}
