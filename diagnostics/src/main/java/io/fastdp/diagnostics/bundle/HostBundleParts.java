package io.fastdp.diagnostics.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fastdp.base.file.IoReason;
import io.fastdp.diagnostics.doctor.reading.AgentProcess;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The parts of a support bundle that come from the host: kernel network state, the service's log and configuration, and
 * the CNI configuration. Stateless.
 */
public final class HostBundleParts {
    private static final String UNIT = "fastdp";
    private static final Path SETTINGS = Path.of("/etc/fastdp/fastdp.env");
    /** The environment variables of the launcher and the manifests. */
    private static final Pattern OWN_VARIABLES = Pattern.compile(
            "(WEAVE|FASTDP|IPALLOC|KUBE_PEERS|EXTRA_ARGS|EXPECT_NPC|CONN_LIMIT|NO_MASQ|DB_PREFIX|HOST_ROOT"
                    + "|INIT_CONTAINER|JAVA|MALLOC|HOSTNAME).*"
                    + "|CHECKPOINT_DISABLE|CNI_CONF|HOST_CNI_(BIN|CONF)_DIR|IPV6_ONLY|SERVICE_CIDRS");

    private static final Pattern SECRET_FILE =
            Pattern.compile("(?i)(?:password[_-]file|client-key|client-certificate|certificate-authority|tokenfile)"
                    + "[\"']?[=:\\s]+[\"']?([^\\s\"']+)");

    /** Where pods have the credentials of their service account. */
    private static final String ACCOUNT = "var/run/secrets/kubernetes.io/serviceaccount/";

    private HostBundleParts() {}

    /** The kernel's tables. */
    public static List<BundlePart> kernel(NetlinkKernel kernel) {
        return List.of(
                new BundlePart("kernel/version.txt", timeout -> version()),
                new BundlePart("kernel/modules.txt", file(Path.of("/proc/modules"))),
                new BundlePart("kernel/links.txt", new CommandOutput("ip", "-details", "-statistics", "link")),
                new BundlePart("kernel/addresses.txt", new CommandOutput("ip", "address")),
                new BundlePart("kernel/routes.txt", new CommandOutput("ip", "route", "show", "table", "all")),
                new BundlePart("kernel/routes6.txt", new CommandOutput("ip", "-6", "route", "show", "table", "all")),
                new BundlePart("kernel/rules.txt", new CommandOutput("ip", "rule")),
                new BundlePart("kernel/rules6.txt", new CommandOutput("ip", "-6", "rule")),
                new BundlePart("kernel/neighbours.txt", new CommandOutput("ip", "-statistics", "neigh")),
                new BundlePart("kernel/bridge-fdb.txt", new CommandOutput("bridge", "fdb")),
                new BundlePart("kernel/nftables.txt", timeout -> FirewallListings.nftables(kernel, timeout)),
                new BundlePart("kernel/iptables.txt", timeout -> FirewallListings.iptables(IpVersion.IPV4, timeout)),
                new BundlePart("kernel/ip6tables.txt", timeout -> FirewallListings.iptables(IpVersion.IPV6, timeout)),
                new BundlePart("kernel/xfrm-policies.txt", new CommandOutput("ip", "-statistics", "xfrm", "policy")),
                new BundlePart(
                        "kernel/xfrm-states.txt",
                        new CommandOutput("ip", "-statistics", "xfrm", "state", "list", "nokeys")),
                new BundlePart("kernel/xfrm-errors.txt", file(Path.of("/proc/net/xfrm_stat"))),
                new BundlePart(
                        "kernel/conntrack-count.txt", file(Path.of("/proc/sys/net/netfilter/nf_conntrack_count"))),
                new BundlePart("kernel/conntrack-max.txt", file(Path.of("/proc/sys/net/netfilter/nf_conntrack_max"))),
                new BundlePart("kernel/conntrack-statistics.txt", file(Path.of("/proc/net/stat/nf_conntrack"))),
                new BundlePart("kernel/protocols.txt", file(Path.of("/proc/net/snmp"))),
                new BundlePart("kernel/udp-sockets.txt", new CommandOutput("ss", "-uanp")),
                new BundlePart("kernel/load.txt", file(Path.of("/proc/loadavg"))),
                new BundlePart("kernel/memory.txt", file(Path.of("/proc/meminfo"))));
    }

    /** The facts that {@code uname} prints, which the image lacks. */
    private static String version() throws IOException {
        StringBuilder line = new StringBuilder();
        for (String name : List.of("ostype", "hostname", "osrelease", "version")) {
            line.append(read(Path.of("/proc/sys/kernel", name)).strip()).append(' ');
        }
        return line + ManagementFactory.getOperatingSystemMXBean().getArch() + "\n";
    }

    /** What an agent in a Kubernetes pod has in place of a systemd unit, the unit's state and an environment file. */
    public record Pod(BundlePart.Source spec, BundlePart.Source status, Map<String, String> environment) {
        String variables(Set<String> flagVariables) {
            return environment.entrySet().stream()
                    .map(variable ->
                            variable.getKey() + "=" + variable.getValue().replace('\n', ' '))
                    .filter(line -> isReadByAgent(line, flagVariables))
                    .sorted()
                    .collect(Collectors.joining("\n", "", "\n"));
        }
    }

    /**
     * The agent's service configuration, log and processes, and the CNI configuration.
     *
     * @param cniFolder the CNI configuration directory
     * @param recordedLog the log of an agent that does not write to the journal
     * @param pod present if this process runs in the agent's pod
     * @param flagVariables the names of the environment variables that set flags
     */
    public static List<BundlePart> service(
            Path cniFolder, BundlePart.Source recordedLog, Optional<Pod> pod, Set<String> flagVariables) {
        BundlePart.Source journal = new CommandOutput(
                "journalctl", "--unit=" + UNIT, "--lines=30000", "--no-pager", "--quiet", "--output=short-precise");
        BundlePart.Source unit = new CommandOutput("systemctl", "cat", UNIT);
        BundlePart.Source state = new CommandOutput("systemctl", "show", UNIT);
        BundlePart.Source settings = file(SETTINGS);
        if (pod.isPresent()) {
            unit = unit.or(pod.get().spec());
            state = state.or(pod.get().status());
            settings = settings.or(timeout -> pod.get().variables(flagVariables));
        }
        return List.of(
                new BundlePart("log.txt", journal.or(recordedLog)),
                new BundlePart("service/unit.txt", true, unit),
                new BundlePart("service/state.txt", true, state),
                new BundlePart("service/fastdp.env", true, settings),
                new BundlePart("service/processes.txt", true, timeout -> agents(flagVariables)),
                new BundlePart("service/cni.txt", true, timeout -> configurations(cniFolder)));
    }

    /** Other variables are omitted, because they may hold secrets of other programs. */
    private static boolean isReadByAgent(String assignment, Set<String> flagVariables) {
        String name = assignment.split("=", 2)[0];
        return flagVariables.contains(name) || OWN_VARIABLES.matcher(name).matches();
    }

    private static BundlePart.Source file(Path path) {
        return timeout -> read(path);
    }

    static String read(Path path) throws IOException {
        // Files.readAllBytes begins with one byte, and a numeric sysctl answers only the first read.
        try (InputStream in = Files.newInputStream(path)) {
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new IOException("cannot read " + path + ": " + IoReason.of(e), e);
        }
    }

    /** The CNI configurations. Other files in the directory, such as kubeconfigs, are listed by name only. */
    private static String configurations(Path folder) throws IOException {
        StringBuilder all = new StringBuilder();
        for (Path file : list(folder)) {
            all.append("# ").append(file).append('\n');
            if (file.toString().matches(".*\\.(conf|conflist|json)")) {
                all.append(read(file)).append('\n');
            }
        }
        return all.toString();
    }

    /**
     * The settings of this host and its agents, with the secret files they refer to. For redaction only; not bundled.
     */
    public static String secretSettings(Path cniFolder) {
        StringBuilder all = new StringBuilder();
        add(all, SETTINGS, Path.of("/"));
        try {
            for (Path process : AgentProcess.folders()) {
                // An agent in a pod has its own root file system.
                Path root = process.resolve("root");
                add(all, process.resolve("environ"), root);
                add(all, process.resolve("cmdline"), root);
                all.append("token=" + readOrEmpty(root.resolve(ACCOUNT + "token")) + "\n");
                all.append(readOrEmpty(root.resolve(ACCOUNT + "ca.crt")) + "\n");
            }
            for (Path file : list(cniFolder)) {
                add(all, file, Path.of("/"));
            }
        } catch (IOException e) {
            all.append('\n'); // what cannot be listed cannot be in a bundle either
        }
        return all.toString();
    }

    /** Adds settings, and the secrets in files that they name. */
    private static void add(StringBuilder all, Path file, Path root) {
        String settings = readOrEmpty(file).replace('\0', '\n');
        all.append(settings).append('\n');
        SECRET_FILE.matcher(settings).results().map(found -> found.group(1)).forEach(name -> {
            String secret = readOrEmpty(
                    name.startsWith("/") ? root.resolve(name.replaceFirst("^/+", "")) : file.resolveSibling(name));
            all.append("password=").append(secret).append('\n');
        });
    }

    private static List<Path> list(Path folder) throws IOException {
        try (DirectoryStream<Path> found = Files.newDirectoryStream(folder)) {
            List<Path> all = new ArrayList<>();
            found.forEach(all::add);
            return all.stream().filter(Files::isReadable).sorted().toList();
        } catch (IOException e) {
            throw new IOException("cannot list " + folder + ": " + IoReason.of(e), e);
        }
    }

    private static String readOrEmpty(Path path) {
        try {
            return read(path);
        } catch (IOException e) {
            return ""; // the process has exited, or belongs to another user
        }
    }

    /** The arguments, environment and thread states of this host's agents, read from /proc in case an agent hangs. */
    private static String agents(Set<String> flagVariables) throws IOException {
        StringBuilder all = new StringBuilder();
        for (Path process : AgentProcess.folders()) {
            all.append("# ").append(process).append('\n');
            all.append(readOrEmpty(process.resolve("cmdline")).replace('\0', '\n'));
            all.append(readOrEmpty(process.resolve("environ"))
                    .replace('\0', '\n')
                    .lines()
                    .filter(line -> isReadByAgent(line, flagVariables))
                    .collect(Collectors.joining("\n", "\n", "\n\n")));
            all.append(readOrEmpty(process.resolve("status"))).append("\nthread, state, wait channel\n");
            for (Path thread : threads(process)) {
                String state = readOrEmpty(thread.resolve("stat")).replaceFirst("(?s).*\\) (.).*", "$1");
                String name = readOrEmpty(thread.resolve("comm")).strip();
                all.append(name + ", " + state + ", " + readOrEmpty(thread.resolve("wchan")) + "\n");
            }
        }
        if (all.isEmpty()) {
            throw new IOException("no agent runs on this host, or not as this user");
        }
        return all.toString();
    }

    private static List<Path> threads(Path process) {
        try {
            return list(process.resolve("task"));
        } catch (IOException | DirectoryIteratorException e) {
            return List.of(); // the agent has just exited, as it does in a crash loop
        }
    }
}
