package io.fastdp.agent.cli.install;

import io.fastdp.base.file.Directories;
import io.fastdp.feature.flag.LaunchFlag;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks for a running Weave Net router before fastdp is installed. Normally such a router is reported as a conflict.
 * With {@code --replace-weave}, the checks instead verify that the new configuration has the router's address range,
 * and a password if the router has one.
 */
record WeaveNetChecks(InstallHost host) {
    /** Reports each router process as a problem. */
    List<InstallCheckResult> conflicts() throws IOException {
        List<InstallCheckResult> notices = new ArrayList<>();
        for (Path process : Directories.matching(host.path("/proc"), "[0-9]*")) {
            if (host.read("/proc/" + process.getFileName() + "/comm").equals(Optional.of("weaver"))) {
                notices.add(InstallCheckResult.problem(
                        "Weave Net is running on this host as process " + process.getFileName(),
                        "--replace-weave if it runs in Docker; otherwise stop it, which keeps its addresses"));
            }
        }
        return notices;
    }

    /**
     * Returns the address range of the router that {@code weave launch} started in Docker.
     *
     * @throws IOException if that container is not running
     */
    String range() throws IOException {
        if (!host.live() || !inspect("{{.State.Running}}").equals(List.of("true"))) {
            throw new IOException("--replace-weave: no container 'weave' is running on this host");
        }
        return ServiceConfig.lastValue(inspect("{{join .Args \"\\n\"}}"), LaunchFlag.IPALLOC_RANGE)
                .filter(range -> !range.isEmpty())
                .orElse(LaunchFlag.IPALLOC_RANGE.defaultValue());
    }

    /** With another range, the containers would lose their addresses. Without the password, other nodes would reject this one. */
    List<InstallCheckResult> mismatches(InstallOptions options, ServiceConfig next) throws IOException {
        List<InstallCheckResult> notices = new ArrayList<>();
        String range = range();
        if (!next.range().equals(range)) {
            notices.add(InstallCheckResult.problem(
                    "Weave Net uses the range " + range + " on this host", "--range " + range));
        }
        if (options.passwordFile().isEmpty()
                && !host.exists(ServiceConfig.PASSWORD_FILE)
                && inspect("{{join .Config.Env \"\\n\"}}").stream()
                        .anyMatch(variable -> variable.matches("WEAVE_PASSWORD=.+"))) {
            notices.add(InstallCheckResult.problem(
                    "Weave Net uses a password on this host",
                    "write it into a file, and pass that with --password-file"));
        }
        return notices;
    }

    private List<String> inspect(String template) {
        return host.programs().output("docker", "inspect", "-f", template, "weave").stream()
                .flatMap(String::lines)
                .toList();
    }
}
