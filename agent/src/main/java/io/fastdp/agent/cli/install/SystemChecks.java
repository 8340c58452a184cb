package io.fastdp.agent.cli.install;

import io.fastdp.agent.cli.kubernetes.CniInstaller;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.diagnostics.host.CniNetworks;
import io.fastdp.diagnostics.packetpath.LinuxDistribution;
import io.fastdp.feature.cli.Option;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks before an installation that the host's operating system can run the agent: Java, systemd, the kernel and CNI. */
record SystemChecks(InstallHost host) {
    /** The directories that {@code ProtectHome=yes} hides from the service. */
    private static final List<String> HIDDEN = List.of("/home", "/root", "/run/user");

    static List<InstallCheckResult> run(InstallHost host, InstallOptions options, LaunchConfig config)
            throws IOException {
        SystemChecks checks = new SystemChecks(host);
        return Stream.of(
                        options.javaHome().isPresent()
                                ? checks.javaHome(options.javaHome().get())
                                : Optional.<InstallCheckResult>empty(),
                        checks.systemd(),
                        checks.kernelVersion(),
                        checks.kernelModules(),
                        checks.machineId(config),
                        checks.cgroups(),
                        options.has(Option.INSTALL_CNI) ? checks.cniPrecedence() : Optional.<InstallCheckResult>empty())
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<InstallCheckResult> javaHome(String home) throws IOException {
        Path given = host.path(home);
        Path resolved = given.toRealPath();
        if (HIDDEN.stream()
                .map(host::path)
                .noneMatch(hidden -> given.startsWith(hidden) || resolved.startsWith(hidden))) {
            return Optional.empty();
        }
        return Optional.of(
                InstallCheckResult.problem(
                        "Java is in " + home + ", but the service cannot access home directories",
                        "move it to /opt and set JAVA_HOME, or unset JAVA_HOME and install your distribution's Java, version 25 or later"));
    }

    private Optional<InstallCheckResult> systemd() {
        if (!host.live() || host.exists("/run/systemd/system")) {
            return Optional.empty();
        }
        return Optional.of(
                InstallCheckResult.problem(
                        "systemd is not running, so nothing would keep the agent running",
                        "install with --force, and run the ExecStart command of /opt/fastdp/lib/host/fastdp.service under your own supervisor"));
    }

    /** Red Hat's 4.18 has the necessary backports. An existing installation may be upgraded on any kernel. */
    private Optional<InstallCheckResult> kernelVersion() {
        String release = host.read("/proc/sys/kernel/osrelease").orElse(System.getProperty("os.version", ""));
        if (!release.matches("[1-4]\\..*") || release.matches("4\\.18\\..*\\.el8.*") || host.exists("/opt/fastdp")) {
            return Optional.empty();
        }
        return Optional.of(InstallCheckResult.problem(
                "Linux " + release + " is too old: fastdp needs 5.0", "install a newer kernel"));
    }

    private Optional<InstallCheckResult> kernelModules() {
        return Stream.of("vxlan", "openvswitch")
                .filter(module -> !host.exists("/sys/module/" + module)
                        && host.programs()
                                .output("modprobe", "-q", "-n", module)
                                .isEmpty())
                .findFirst()
                .map(module -> InstallCheckResult.note(
                        "the kernel module " + module + " is missing, so the agent uses "
                                + (module.equals("vxlan")
                                        ? "sleeve, which is slower"
                                        : "VXLAN devices, which do not support weave-npc"),
                        LinuxDistribution.of(host.root()).installKernelModules()));
    }

    private Optional<InstallCheckResult> machineId(LaunchConfig config) {
        if (config.identity().name().isPresent()
                || !host.read("/etc/machine-id").orElse("").isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(InstallCheckResult.problem(
                "/etc/machine-id is empty, so this node has no unique peer name", "systemd-machine-id-setup"));
    }

    private Optional<InstallCheckResult> cgroups() {
        List<List<String>> mounts = host.table("/proc/mounts");
        if (mounts.isEmpty()
                || mounts.stream()
                        .anyMatch(mount -> mount.size() > 2 && mount.get(2).matches("cgroup2?"))) {
            return Optional.empty();
        }
        return Optional.of(InstallCheckResult.note(
                "no cgroups are mounted, so systemd and container runtimes cannot limit memory",
                "mount -t cgroup2 none /sys/fs/cgroup"));
    }

    private Optional<InstallCheckResult> cniPrecedence() {
        String directory = "/" + CniNetworks.DIRECTORY;
        try {
            return CniNetworks.list(host.root()).stream()
                    .filter(name -> !name.equals(CniInstaller.LEGACY_CONFIG)) // setup-cni removes it
                    .findFirst()
                    .filter(first -> first.compareTo(CniInstaller.CONFIG) < 0)
                    .map(first -> InstallCheckResult.note(
                            "container runtimes use the first CNI configuration by name, which is " + first,
                            "mv " + directory + "/" + first + " " + directory + "/" + first
                                    + ".disabled, if its pods are to move to fastdp"));
        } catch (IOException e) {
            return Optional.of(
                    InstallCheckResult.note(directory + " cannot be read, so it was not checked", "run as root"));
        }
    }
}
