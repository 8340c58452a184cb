package io.fastdp.netlink;

import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;

/**
 * Requirements of tests on a real kernel. If one is missing, the test is skipped by name, or fails if that is
 * requested.
 */
public final class KernelAccess {
    private static final int CAP_NET_ADMIN = 12;
    private static final boolean MAY_CREATE_NAMESPACES = createsNamespace();

    static {
        // The JDK chooses this address once. In a new namespace, whose loopback device is down, it would choose ::1.
        var _ = InetAddress.getLoopbackAddress();
    }

    private KernelAccess() {}

    /** Requires root in the test's own namespaces; {@code FASTDP_REQUIRE_KERNEL=1} turns the skip into a failure. */
    public static void requireRoot() {
        require(MAY_CREATE_NAMESPACES, "needs the privilege to create network namespaces");
        requirePrograms("ip", "ping", "sysctl");
    }

    /** Requires programs on the search path; {@code FASTDP_REQUIRE_TOOLS=1} turns the skip into a failure. */
    public static void requirePrograms(String... programs) {
        for (String program : programs) {
            boolean isInstalled = Stream.of(System.getenv("PATH").split(":"))
                    .anyMatch(each -> Files.isExecutable(Path.of(each, program)));
            require("FASTDP_REQUIRE_TOOLS", isInstalled, "needs the program " + program);
        }
    }

    /** Whether this process has {@code CAP_NET_ADMIN}. */
    static boolean isNetAdmin() throws IOException {
        String effective =
                Files.readString(Path.of("/proc/self/status")).replaceFirst("(?s).*CapEff:\\s*(\\w+).*", "$1");
        return new BigInteger(effective, 16).testBit(CAP_NET_ADMIN);
    }

    public static void require(boolean condition, String reason) {
        require("FASTDP_REQUIRE_KERNEL", condition, reason);
    }

    private static void require(String strictness, boolean condition, String reason) {
        if (!condition && "1".equals(System.getenv(strictness))) {
            Assertions.fail(reason);
        }
        Assumptions.assumeTrue(condition, reason);
    }

    /**
     * Root in a container may lack the capabilities, so the kernel is asked. Our own code takes no part, because a fault in
     * it must not turn into a skip.
     */
    private static boolean createsNamespace() {
        try {
            Process probe =
                    new ProcessBuilder("unshare", "--net", "sh", "-c", "echo 1 >/proc/sys/net/ipv4/ip_forward").start();
            return probe.onExit().join().exitValue() == 0 && isNetAdmin();
        } catch (IOException e) {
            return false;
        }
    }
}
