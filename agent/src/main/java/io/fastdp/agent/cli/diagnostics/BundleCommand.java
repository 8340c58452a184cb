package io.fastdp.agent.cli.diagnostics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fastdp.agent.cli.client.DbPrefixLocator;
import io.fastdp.agent.cli.datapath.DatapathCommand;
import io.fastdp.agent.cli.launch.HostIdentity;
import io.fastdp.agent.cli.launch.LaunchVariable;
import io.fastdp.agent.cli.launch.ManifestVariables;
import io.fastdp.agent.cli.launch.RoleCheck;
import io.fastdp.agent.kubernetes.KubernetesIntegration;
import io.fastdp.base.file.IoReason;
import io.fastdp.base.http.HttpReply;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.log.LogLevel;
import io.fastdp.controller.config.ProgramVersion;
import io.fastdp.diagnostics.bundle.BundlePart;
import io.fastdp.diagnostics.bundle.HostBundleParts;
import io.fastdp.diagnostics.bundle.SupportBundle;
import io.fastdp.diagnostics.doctor.reading.DoctorTimeout;
import io.fastdp.diagnostics.events.EventFile;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.feature.client.AgentTimeoutException;
import io.fastdp.feature.client.PeerRpcClient;
import io.fastdp.feature.client.ResponseTimeout;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.kubernetes.api.AgentPod;
import io.fastdp.netlink.NetlinkKernel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * {@code fastdp bundle}: writes a support bundle, one archive with a node's diagnostic data and no secrets. Confined to
 * one thread.
 */
public final class BundleCommand {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    /** The part of the timeout that is reserved for starting the command and writing the archive. */
    private static final Duration RESERVE = Duration.ofSeconds(10);

    private static final Map<String, String> PAGES = Map.of(
            "status.txt", "/status",
            "connections.txt", "/status/connections",
            "targets.txt", "/status/targets",
            "ipam.txt", "/status/ipam",
            "addresses.txt", "/ip",
            "metrics.txt", "/metrics",
            "policies.txt", "/policy?all=true");

    /** The maximum number of characters of events in a bundle. Older events are omitted. */
    private static final int MAX_EVENT_CHARS = 6_000_000;

    private final AgentClient agent;
    private final Map<String, String> environment;
    private final Path cniFolder;
    private final Console console;
    private volatile boolean hangs;

    public BundleCommand(AgentClient agent, Map<String, String> environment, Path cniFolder, Console console) {
        this.agent = agent;
        this.environment = environment;
        this.cniFolder = cniFolder;
        this.console = console;
    }

    public int run(List<String> arguments) throws UsageException, IOException {
        Arguments options = Command.BUNDLE.parse(arguments);
        if (options.words().size() > (options.has(Option.ALL_NODES) ? 0 : 1)
                || (options.has(Option.ALL_NODES)
                        && options.option(Option.BUNDLE_NODE).isPresent())) {
            throw options.misuse();
        }
        Duration timeout = ResponseTimeout.atLeast(
                DEFAULT_TIMEOUT, Option.BUNDLE_TIMEOUT, options, "which a bundle may need if the agent hangs");
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        String baseName = "fastdp-bundle-" + now.toString().replace(":", "");
        if (options.option(Option.BUNDLE_NODE).isPresent()) {
            return bundleOtherNodes(
                    options, List.of(options.option(Option.BUNDLE_NODE).get()), baseName, timeout);
        }
        String name = options.words().isEmpty()
                ? baseName + ".tar.gz"
                : options.words().get(0);
        int status = new OutputFile(name, console).writeWhole(out -> write(out, options, now, timeout.minus(RESERVE)));
        return options.has(Option.ALL_NODES)
                ? Math.max(status, bundleOtherNodes(options, List.of(), baseName, timeout))
                : status;
    }

    private int bundleOtherNodes(Arguments options, List<String> nodes, String baseName, Duration timeout)
            throws IOException {
        return new RemoteBundleDownloader(new PeerRpcClient(agent), options.has(Option.ANONYMOUS), timeout, console)
                .fetch(
                        nodes,
                        node -> options.words().isEmpty()
                                ? baseName + "-" + node.replaceAll("[^\\w.-]", "_") + ".tar.gz"
                                : options.words().get(0));
    }

    private void write(OutputStream out, Arguments options, Instant now, Duration collection) throws IOException {
        SupportBundle bundle = new SupportBundle(
                collection.multipliedBy(3).dividedBy(10),
                collection,
                line -> console.err().println(line));
        bundle.redactSecretsOf(HostBundleParts.secretSettings(cniFolder));
        bundle.redactSecretsOf(HostBundleParts.secretSettings(cniFolderOfNode()));
        bundle.redact(secrets());
        List<BundlePart> parts = parts(options);
        try {
            bundle.collect(parts);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
        String about = "Support bundle, created at " + now + " by fastdp " + ProgramVersion.text() + " on Java "
                + System.getProperty("java.version")
                + (options.has(Option.ANONYMOUS) ? "; addresses and names are anonymised" : "")
                + ".\nEach command is listed with its output. Times are from this host's clock.\n";
        bundle.write(
                out,
                about,
                options.has(Option.ANONYMOUS) ? Optional.of(List.of(new HostIdentity().hostName())) : Optional.empty());
        long missing = parts.size() - bundle.collectedCount();
        console.err()
                .println(
                        missing == 0
                                ? "fastdp: the bundle is complete"
                                : "fastdp: " + missing + " of " + parts.size()
                                        + " parts could not be collected; see contents.txt");
    }

    /** Returns the secrets to redact. In a container, this process has the same environment as the agent. */
    private List<String> secrets() {
        List<String> all = new ArrayList<>();
        all.add(environment.getOrDefault(LaunchVariable.WEAVE_PASSWORD.name(), ""));
        for (String file : List.of(
                environment.getOrDefault(LaunchVariable.WEAVE_PASSWORD_FILE.name(), ""),
                environment.getOrDefault(LaunchVariable.WEAVE_PASSWORD_FILE.name(), "") + ".next",
                environment.getOrDefault(LaunchFlag.NEXT_PASSWORD_FILE.name(), ""),
                "/var/run/secrets/kubernetes.io/serviceaccount/token")) {
            try {
                if (!file.isEmpty()) {
                    all.addAll(Files.readAllLines(Path.of(file)));
                }
            } catch (IOException e) {
                all.add(""); // the file is absent, or this user cannot read it
            }
        }
        return all;
    }

    private List<BundlePart> parts(Arguments options) {
        List<BundlePart> parts = new ArrayList<>();
        PAGES.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(page ->
                        parts.add(new BundlePart("agent/" + page.getKey(), timeout -> page(page.getValue(), timeout))));
        parts.add(new BundlePart("agent/peers.txt", timeout -> {
            requireSmallCluster(timeout);
            return page("/status/peers", timeout);
        }));
        parts.add(new BundlePart(
                "agent/report.json",
                timeout -> page(isLargeCluster(timeout) ? ReportReader.PATH : "/report", timeout)));
        parts.add(new BundlePart("findings.txt", timeout -> findings(options.option(Option.DB_PREFIX), timeout)));
        parts.add(new BundlePart("events.txt", timeout -> events(options.option(Option.DB_PREFIX), LogLevel.DEBUG)));
        parts.addAll(HostBundleParts.service(
                cniFolderOfNode(),
                timeout -> events(options.option(Option.DB_PREFIX), LogLevel.INFO),
                pod(),
                LaunchVariable.names()));
        parts.add(new BundlePart("kernel/datapath.txt", timeout -> datapath("show")));
        parts.add(new BundlePart("kernel/flows.txt", timeout -> {
            requireSmallCluster(timeout.dividedBy(2));
            return datapath("flow", "dump");
        }));
        parts.addAll(HostBundleParts.kernel(NetlinkKernel.host()));
        return parts;
    }

    private Optional<HostBundleParts.Pod> pod() {
        try {
            AgentPod pod = new AgentPod(
                    KubernetesIntegration.access(environment, RoleCheck.requested(environment)),
                    new ManifestVariables(environment).nodeName());
            return Optional.of(new HostBundleParts.Pod(pod::spec, pod::status, environment));
        } catch (IOException e) {
            return Optional.empty(); // not running in a pod
        }
    }

    /** A container sees the node's files below its mount of the host's root. */
    private Path cniFolderOfNode() {
        String defaultRoot = pod().isPresent() ? ManifestVariables.DEFAULT_HOST_ROOT : "";
        return Path.of(environment.getOrDefault("HOST_ROOT", defaultRoot) + cniFolder);
    }

    /** If the agent does not answer, the size is unknown, and the bundle tries to get everything. */
    private boolean isLargeCluster(Duration timeout) {
        try {
            JsonField report = JsonField.parse(page(ReportReader.PATH, timeout));
            return report.get("Router").get("UnicastRoutes").listOrEmpty().size() > ReportReader.MAX_NODES_WITH_TABLES;
        } catch (IOException e) {
            return false;
        }
    }

    private void requireSmallCluster(Duration timeout) throws IOException {
        if (isLargeCluster(timeout)) {
            throw new IOException("omitted, like the tables of agent/report.json, because the network has more than "
                    + ReportReader.MAX_NODES_WITH_TABLES + " nodes");
        }
    }

    private String page(String path, Duration timeout) throws IOException {
        if (hangs) {
            throw new IOException("the agent hangs: an earlier request timed out");
        }
        HttpReply reply = request(path, timeout);
        // An agent that is not ready responds with 503 and the reason, which belongs in the bundle.
        if (!reply.isSuccess() && reply.status() != 503) {
            throw new IOException("the agent responded with HTTP status " + reply.status() + ": "
                    + reply.body().strip());
        }
        return reply.body();
    }

    private HttpReply request(String path, Duration timeout) throws IOException {
        try {
            return agent.get(path, timeout);
        } catch (AgentTimeoutException e) {
            hangs = true;
            throw e;
        }
    }

    private String events(Optional<String> prefix, LogLevel lowest) throws IOException {
        EventFile file = EventFile.of(new DbPrefixLocator(agent).prefix(prefix));
        Deque<String> lines = new ArrayDeque<>();
        int[] length = {0};
        try {
            file.read(-1, event -> {
                if (event.level().compareTo(lowest) < 0) {
                    return;
                }
                String line = EventsCommand.text(event);
                lines.add(line);
                length[0] += line.length();
                while (length[0] > MAX_EVENT_CHARS) {
                    length[0] -= lines.remove().length();
                }
            });
            EventsCommand.livenessProblem(file).ifPresent(lines::add);
        } catch (IOException e) {
            throw new IOException("cannot read " + file.path() + ": " + IoReason.of(e), e);
        }
        return String.join("\n", lines) + "\n";
    }

    /** Runs a {@code fastdp datapath} command on every datapath, since the agent may be unable to name its own. */
    private static String datapath(String... words) throws IOException, UsageException {
        String all = "";
        for (String name : datapathCommand("list").lines().toList()) {
            List<String> command = new ArrayList<>(List.of(words));
            command.add(name.strip());
            all += "# " + name + "\n" + datapathCommand(command.toArray(String[]::new));
        }
        if (all.isEmpty()) {
            throw new IOException("this kernel has no datapath");
        }
        return all;
    }

    private static String datapathCommand(String... words) throws IOException, UsageException {
        return outputOf(
                console -> new DatapathCommand(NetlinkKernel.host(), console).run(List.of(words)) == Console.OK);
    }

    /** Runs the doctor on this node only, since other nodes have their own bundles. */
    private String findings(Optional<String> prefix, Duration timeout) throws IOException, UsageException {
        List<String> words = new ArrayList<>(List.of(Option.LOCAL.toString()));
        prefix.ifPresent(given -> words.add(Option.DB_PREFIX + "=" + given));
        if (new DoctorTimeout(timeout).isLongerThan(DoctorTimeout.DEFAULT)) {
            words.add(Option.DOCTOR_TIMEOUT + "=" + timeout.toSeconds() + "s");
        }
        return outputOf(console ->
                new DoctorCommand(environment, agent.address(), console, false).run(words) <= Console.FAILED);
    }

    /** A fastdp command whose output is captured. It returns whether it succeeded. */
    private interface Invocation {
        boolean run(Console console) throws IOException, UsageException;
    }

    private static String outputOf(Invocation command) throws IOException, UsageException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        try (PrintStream outStream = new PrintStream(out, false, UTF_8);
                PrintStream errStream = new PrintStream(err, false, UTF_8)) {
            boolean done = command.run(new Console(outStream, errStream));
            errStream.flush();
            if (!done) {
                throw new IOException(err.toString(UTF_8).strip());
            }
        }
        return out.toString(UTF_8);
    }
}
