package io.fastdp.tests.bench.comparison;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/** Facts about the machine that runs the benchmark. */
final class Machine {

    private Machine() {}

    /** Names the CPUs, the kernel and the current load. */
    static String describe() throws IOException {
        return String.format(
                Locale.ROOT,
                "%d CPUs (%s), Linux %s, Java %d; load average %.1f before the run",
                Runtime.getRuntime().availableProcessors(),
                field("/proc/cpuinfo", "model name").orElse(System.getProperty("os.arch")),
                System.getProperty("os.version").replaceFirst("-.*", ""),
                Runtime.version().feature(),
                ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
    }

    /** Returns the first CPU that this process may use. */
    static int firstCpu() throws IOException {
        return Integer.parseInt(allowedCpus().replaceFirst("[,-].*", ""));
    }

    /** Returns the last CPU that this process may use. */
    static int lastCpu() throws IOException {
        return Integer.parseInt(allowedCpus().replaceFirst(".*[,-]", ""));
    }

    private static String allowedCpus() throws IOException {
        return field("/proc/self/status", "Cpus_allowed_list").orElse("0");
    }

    private static Optional<String> field(String file, String name) throws IOException {
        return Files.readAllLines(Path.of(file)).stream()
                .filter(line -> line.startsWith(name))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .findFirst();
    }
}
