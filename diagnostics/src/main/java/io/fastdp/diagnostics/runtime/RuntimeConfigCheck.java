package io.fastdp.diagnostics.runtime;

import io.fastdp.diagnostics.doctor.ExternalCheck;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.host.CniDirectories;
import io.fastdp.diagnostics.host.CniNetworks;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.runtime.CniSearchPaths.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The {@code fastdp doctor} check that the running container runtime looks for CNI plugins and their configuration where
 * fastdp's are. It needs the host's processes and files, so it does not run in a pod.
 *
 * @param root the host's root directory
 */
public record RuntimeConfigCheck(Path root) implements ExternalCheck {
    private static final String PLUGIN = "weave-net";

    /** Where fastdp's files may have been installed, besides the runtime's own directories. */
    private static final List<CniDirectories> KNOWN = List.of(
            CniDirectories.USUAL,
            new CniDirectories("/home/kubernetes/bin", CniDirectories.USUAL.configuration()),
            new CniDirectories("/usr/lib/cni", CniDirectories.USUAL.configuration()),
            new CniDirectories("/var/lib/rancher/k3s/data/cni", "/var/lib/rancher/k3s/agent/etc/cni/net.d"),
            new CniDirectories(
                    "/var/snap/microk8s/current/opt/cni/bin", "/var/snap/microk8s/current/args/cni-network"));

    @Override
    public String subject() {
        return "container runtime";
    }

    @Override
    public List<Finding> run(Optional<AgentReport> report, Duration timeout) throws IOException {
        Optional<String> installed = firstWithConfiguration(
                KNOWN.stream().map(CniDirectories::configuration).toList());
        List<CniSearchPaths> runtimes;
        try {
            runtimes = runtimes();
        } catch (IOException e) {
            if (installed.isEmpty()) {
                return List.of(); // this host does not use the CNI plugin
            }
            throw e;
        }
        List<Finding> findings = new ArrayList<>();
        for (CniSearchPaths runtime : runtimes) {
            boolean findsConfiguration = firstWithConfiguration(
                            runtime.configuration().directories())
                    .isPresent();
            if (!findsConfiguration && installed.isPresent()) {
                findings.add(configurationElsewhere(runtime, installed.get()));
            }
            if ((findsConfiguration || installed.isPresent())
                    && firstWithPlugin(runtime.plugins().directories().stream()).isEmpty()) {
                findings.add(pluginElsewhere(runtime));
            }
        }
        return Collections.unmodifiableList(findings);
    }

    /**
     * The runtimes that run pods. A Kubernetes distribution brings a containerd with a file of its own, and a second
     * containerd with the usual file then serves only Docker.
     */
    private List<CniSearchPaths> runtimes() throws IOException {
        List<RuntimeProcess> processes = RuntimeProcess.list(root.resolve("proc"));
        List<CniSearchPaths> packaged = new ArrayList<>();
        List<CniSearchPaths> dedicated = new ArrayList<>();
        for (RuntimeProcess process : processes) {
            if (process.name().equals(RuntimeProcess.CRIO)) {
                dedicated.add(CrioConfig.read(root, process));
            } else {
                ContainerdConfig.read(root, process)
                        .ifPresent((ContainerdConfig.hasOwnFile(root, process) ? dedicated : packaged)::add);
            }
        }
        return (dedicated.isEmpty() ? packaged : dedicated).stream().distinct().toList();
    }

    private Optional<String> firstWithConfiguration(List<String> directories) throws IOException {
        for (String directory : directories) {
            if (CniNetworks.ours(Path.of(root.toString(), directory)).isPresent()) {
                return Optional.of(directory);
            }
        }
        return Optional.empty();
    }

    /** A directory that may not be searched counts as having the plugin, since its absence is not known. */
    private Optional<String> firstWithPlugin(Stream<String> directories) {
        return directories
                .filter(directory -> !Files.notExists(Path.of(root.toString(), directory, PLUGIN)))
                .findFirst();
    }

    private static Finding configurationElsewhere(CniSearchPaths paths, String ours) {
        Setting setting = paths.configuration();
        String theirs = setting.directories().get(0);
        return Finding.of(
                Finding.Severity.ERROR,
                paths.runtime() + " reads CNI configurations from " + theirs + ", but fastdp's is in " + ours
                        + ", so new pods do not use fastdp",
                reconfigure(paths, setting, ours) + "; or install fastdp's configuration in " + theirs
                        + " with `fastdp setup-cni --conf-dir` or the chart's value cni.confDir",
                evidence(setting));
    }

    private Finding pluginElsewhere(CniSearchPaths paths) {
        Setting setting = paths.plugins();
        String looks = paths.runtime() + " looks for CNI plugins in " + String.join(" and ", setting.directories());
        String install = "install the plugin in " + setting.directories().get(0)
                + " with `fastdp setup-cni --plugin-dir` or the chart's value cni.binDir";
        Optional<String> ours = KNOWN.stream()
                .map(CniDirectories::plugins)
                .filter(directory -> Files.exists(Path.of(root.toString(), directory, PLUGIN)))
                .findFirst();
        return Finding.of(
                Finding.Severity.ERROR,
                looks
                        + ours.map(directory -> ", but fastdp's is in " + directory)
                                .orElse(", where fastdp's is missing")
                        + ", so new pods cannot start",
                ours.map(directory -> reconfigure(paths, setting, directory) + "; or ")
                                .orElse("")
                        + install,
                evidence(setting));
    }

    private static String reconfigure(CniSearchPaths paths, Setting setting, String directory) {
        return "put " + directory + " into " + setting.key() + " in " + setting.source()
                + ", or in the template from which that is generated, and restart " + paths.runtime();
    }

    private static String evidence(Setting setting) {
        return setting.source() + (setting.isDefault() ? " does not set " : " sets ") + setting.key();
    }
}
