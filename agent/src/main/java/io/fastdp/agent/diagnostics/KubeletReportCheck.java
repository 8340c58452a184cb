package io.fastdp.agent.diagnostics;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.net.InetAddresses;
import io.fastdp.diagnostics.doctor.ExternalCheck;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.host.CniDirectories;
import io.fastdp.diagnostics.host.CniNetworks;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.IpamReport;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.kubernetes.api.PodNetworkStatus;
import io.fastdp.kubernetes.api.PodNetworkStatus.Pod;
import java.io.IOException;
import java.net.Inet4Address;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The {@code fastdp doctor} check, inside the Kubernetes pod, that the container runtime finds fastdp's CNI plugin and
 * configuration. The pod cannot read the runtime's settings, so the check looks for their effects in the kubelet's
 * reports: a node without a network, a pod whose plugin was not found, or a new pod on another network.
 *
 * @param root the mount point of the host's directories
 */
public record KubeletReportCheck(PodNetworkStatus status, Path root, CniDirectories directories, InstantSource clock)
        implements ExternalCheck {
    /** The kubelet asks the runtime every 5 s, and updates the node's status every 10 s. */
    private static final Duration REPORTING_DELAY = Duration.ofSeconds(30);
    /** All pods fail alike if a plugin is missing, but one may be waiting for something else, such as a volume. */
    private static final int MAX_WAITING_PODS = 3;
    /** The error of libcni, which containerd and CRI-O both use. */
    private static final Pattern PLUGIN_NOT_FOUND =
            Pattern.compile("failed to find plugin \\\\*\"([^\"\\\\]+)\\\\*\" in path \\[([^\\]]*)]");

    private static final String REINSTALL =
            "install fastdp with your distribution's preset (docs/install/distributions.md), or";

    @Override
    public String subject() {
        return "container runtime";
    }

    @Override
    public List<Finding> run(Optional<AgentReport> report, Duration timeout) throws IOException {
        Path directory = root.resolve(CniNetworks.DIRECTORY);
        Optional<String> ours = CniNetworks.ours(directory);
        // Other checks report an agent that has not activated its configuration, and a file that precedes it.
        if (ours.isEmpty() || !ours.equals(CniNetworks.list(root).stream().findFirst())) {
            return List.of();
        }
        Path file = directory.resolve(ours.get());
        // The agent activates the file by renaming it, which updates only this time.
        Instant activated = ((FileTime) Files.getAttribute(file, "unix:ctime")).toInstant();
        Optional<String> notReady = status.networkNotReady();
        if (notReady.isPresent()) {
            if (clock.instant().isBefore(activated.plus(REPORTING_DELAY))) {
                throw new IOException("the CNI configuration is new, and the kubelet has not reported it yet");
            }
            return List.of(configurationNotLoaded(notReady.get()));
        }
        List<Pod> pods = status.pods();
        Optional<Finding> finding = missingPlugin(pods);
        Optional<Cidr> range = report.flatMap(AgentReport::ipam).map(IpamReport::range);
        // Another IPAM plugin may assign addresses outside the range.
        if (finding.isEmpty()
                && range.isPresent()
                && !Files.readString(file, ISO_8859_1).contains("\"ipam\"")) {
            finding = pods.stream()
                    .filter(pod -> !pod.address().isEmpty())
                    .findFirst()
                    .filter(pod -> pod.started().isAfter(activated.plus(REPORTING_DELAY)))
                    .filter(pod -> isOutside(range.get(), pod.address()))
                    .map(pod -> onAnotherNetwork(pod, range.get()));
        }
        return finding.stream().toList();
    }

    /** Only pods that have waited since the last successful setup count, because events outlive their cause. */
    private Optional<Finding> missingPlugin(List<Pod> newestFirst) throws IOException {
        List<Pod> waiting = newestFirst.stream()
                .takeWhile(pod -> pod.address().isEmpty())
                .limit(MAX_WAITING_PODS)
                .toList();
        for (Pod pod : waiting) {
            Matcher error =
                    PLUGIN_NOT_FOUND.matcher(status.lastSandboxFailure(pod).orElse(""));
            if (error.find()) {
                return Optional.of(pluginNotFound(
                        pod, error.group(1), List.of(error.group(2).split(" ", -1))));
            }
        }
        return Optional.empty();
    }

    private static boolean isOutside(Cidr range, String address) {
        return InetAddresses.isInetAddress(address)
                && InetAddresses.forString(address) instanceof Inet4Address ipv4
                && !range.contains(ipv4);
    }

    private Finding configurationNotLoaded(String message) {
        return Finding.of(
                Finding.Severity.ERROR,
                "the container runtime has not loaded fastdp's CNI configuration from " + directories.configuration()
                        + ", so this node is not ready",
                "if the runtime reads another directory (containerd's conf_dir, CRI-O's network_dir), " + REINSTALL
                        + " set the chart's value cni.confDir to it; otherwise the runtime's log says why",
                "the kubelet reports: " + message);
    }

    private Finding pluginNotFound(Pod pod, String plugin, List<String> searched) {
        String evidence = "the pod " + pod + " has the event: failed to find plugin \"" + plugin + "\"";
        String theirs = String.join(" and ", searched);
        if (searched.stream().anyMatch(each -> each.replaceAll("/+$", "").equals(directories.plugins()))) {
            return Finding.of(
                    Finding.Severity.ERROR,
                    "the CNI plugin " + plugin + " is missing from " + theirs + ", so new pods cannot start",
                    "delete this node's weave-net pod, whose successor installs fastdp's plugins again; install any"
                            + " other plugin yourself",
                    evidence);
        }
        return Finding.of(
                Finding.Severity.ERROR,
                "the container runtime looks for CNI plugins in " + theirs + ", but fastdp installs them in "
                        + directories.plugins() + ", so new pods cannot start",
                REINSTALL + " set the chart's value cni.binDir to " + searched.get(0)
                        + ", or change the runtime's setting (containerd's bin_dir, CRI-O's plugin_dirs)",
                evidence);
    }

    private Finding onAnotherNetwork(Pod pod, Cidr range) {
        return Finding.of(
                Finding.Severity.ERROR,
                "new pods use another CNI network, so the container runtime does not read fastdp's configuration in "
                        + directories.configuration(),
                "turn off the cluster's other pod network; if the runtime still reads another directory, " + REINSTALL
                        + " set the chart's value cni.confDir to it; then recreate those pods",
                "the newest pod, " + pod + ", has the address " + pod.address() + ", which is outside " + range);
    }
}
