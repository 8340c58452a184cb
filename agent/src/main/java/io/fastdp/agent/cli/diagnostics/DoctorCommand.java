package io.fastdp.agent.cli.diagnostics;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.fastdp.agent.cli.install.InstalledSettings;
import io.fastdp.agent.cli.launch.ManifestVariables;
import io.fastdp.agent.cli.launch.RoleCheck;
import io.fastdp.agent.cli.node.NodesCommand;
import io.fastdp.agent.diagnostics.ApiServerCheck;
import io.fastdp.agent.diagnostics.DockerCheck;
import io.fastdp.agent.diagnostics.KubeletReportCheck;
import io.fastdp.agent.feature.Features;
import io.fastdp.agent.kubernetes.KubernetesIntegration;
import io.fastdp.agent.nodes.NodeTable;
import io.fastdp.base.concurrent.Futures;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.config.ListenAddress;
import io.fastdp.diagnostics.doctor.Doctor;
import io.fastdp.diagnostics.doctor.DoctorRpcHandler;
import io.fastdp.diagnostics.doctor.DoctorRpcHandler.Response;
import io.fastdp.diagnostics.doctor.ExternalCheck;
import io.fastdp.diagnostics.doctor.check.Checks;
import io.fastdp.diagnostics.doctor.finding.ClusterFindings;
import io.fastdp.diagnostics.doctor.finding.ClusterFindings.Shared;
import io.fastdp.diagnostics.doctor.finding.DoctorNote;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.reading.DoctorTimeout;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.diagnostics.host.CniDirectories;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.diagnostics.rpc.RpcReply;
import io.fastdp.diagnostics.rpc.RpcResult;
import io.fastdp.diagnostics.runtime.RuntimeConfigCheck;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.feature.client.PeerRpcClient;
import io.fastdp.feature.client.ResponseTimeout;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.api.ApiServerConfig;
import io.fastdp.kubernetes.api.PodNetworkStatus;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** {@code fastdp doctor}: diagnoses this node and the other nodes, and prints each fault with its fix. Stateless. */
public record DoctorCommand(Map<String, String> environment, ListenAddress address, Console console, boolean terminal) {
    private static final int MAX_FINDINGS_PER_NODE = 100;
    private static final String CLEAR = "\r\033[K";

    /** Whether standard error is a terminal. */
    public static boolean isTerminal() {
        try {
            String file = Files.readSymbolicLink(Path.of("/proc/self/fd/2")).toString();
            return file.startsWith("/dev/pts/") || file.startsWith("/dev/tty");
        } catch (IOException e) {
            return false;
        }
    }

    public int run(List<String> arguments) {
        Arguments options;
        DoctorTimeout timeout;
        try {
            options = Command.DOCTOR.parse(arguments).requireWords(0, 0);
            timeout = timeout(options);
            if (options.option(Option.DOCTOR_NODE).isPresent()
                    && (options.has(Option.FIX) || options.has(Option.LOCAL))) {
                throw new UsageException("--node checks another node and cannot be combined with --fix or --local");
            }
        } catch (UsageException e) {
            console.err().println(e.getMessage());
            return Console.INCONCLUSIVE;
        }
        boolean json = options.has(Option.DOCTOR_JSON);
        Result result = diagnose(options, timeout);
        if (!json || !options.has(Option.FIX)) {
            show(result, json);
        }
        if (options.has(Option.FIX)) {
            if (fix(result.findings())) {
                result = diagnose(options, timeout);
            }
            console.err().println("After --fix:");
            show(result, json);
        }
        result.coverage().advice(timeout).ifPresent(console.err()::println);
        if (!result.findings().isEmpty()) {
            return Console.FAILED;
        }
        return result.coverage().isInconclusive() ? Console.INCONCLUSIVE : Console.OK;
    }

    private static DoctorTimeout timeout(Arguments options) throws UsageException {
        return new DoctorTimeout(ResponseTimeout.atLeast(
                DoctorTimeout.DEFAULT.total(),
                Option.DOCTOR_TIMEOUT,
                options,
                "which the checks may need on an idle node"));
    }

    /** The result of one run. */
    record Result(List<Shared> findings, DoctorCoverage coverage, NodeVersions versions, List<DoctorNote> advice) {}

    private Result diagnose(Arguments options, DoctorTimeout timeout) {
        AgentClient client = new AgentClient(address);
        Optional<String> node = options.option(Option.DOCTOR_NODE);
        // --fix repairs only this node, so the others are not queried.
        boolean isLocal = options.has(Option.LOCAL) || options.has(Option.FIX);
        Future<List<RpcReply<Response>>> replies = isLocal
                ? CompletableFuture.completedFuture(List.of())
                : queryOtherNodes(new PeerRpcClient(client), node, timeout);
        // This asks all nodes too, so a silent node would otherwise be waited for twice. It lets the agent's report go
        // first, because the readings cannot begin without that.
        CountDownLatch reported = new CountDownLatch(1);
        Future<NodeTable> members = isLocal || node.isPresent()
                ? CompletableFuture.completedFuture(NodeTable.EMPTY)
                : Threads.submit("fastdp-doctor-members", () -> {
                    var _ = reported.await(timeout.part().toMillis(), TimeUnit.MILLISECONDS);
                    return NodesCommand.fetch(client);
                });
        ClusterFindings findings = new ClusterFindings();
        DoctorCoverage coverage = new DoctorCoverage();
        NodeVersions versions = new NodeVersions();
        List<DoctorNote> advice = new ArrayList<>();

        boolean hasAgent = true;
        ListMultimap<Boolean, String> isolating = ArrayListMultimap.create();
        if (node.isEmpty()) {
            NodeReadings result = new Doctor(
                            NetlinkKernel.host(),
                            new ReportReader(address.toString(), page -> {
                                String body = client.get(page).body();
                                reported.countDown();
                                return body;
                            }),
                            hostEnvironment(options, timeout),
                            true)
                    .read(timeout, progress(options));
            Checks.evaluate(result).forEach(findings::add);
            coverage.addOwn(result.unseen(), result.load().late(), !result.isInconclusive());
            result.notes().forEach(note -> advice.add(DoctorNote.of(note)));
            InstalledSettings.warnings(
                            Path.of(options.option(Option.DOCTOR_ROOT).orElse("/")), environment, coverage::addUnseen)
                    .forEach(warning -> advice.add(new DoctorNote(warning.what(), warning.fix())));
            advice.addAll(result.advice());
            hasAgent = result.hasAgent();
            isolating.put(result.isolatesSubnets(), "this node");
            result.agentVersion().ifPresent(versions::addOwn);
        }
        if (hasAgent) {
            if (!replies.isDone()) {
                progress(options).accept("other nodes");
            }
            addRemoteFindings(replies, findings, coverage, versions, isolating);
        }
        advice.addAll(DoctorNote.ofIsolation(isolating));
        if (hasAgent && node.isEmpty() && coverage.hasOtherNodes()) {
            advice.addAll(differences(members, coverage));
        }
        if (versions.areAllOthersWeaveNet()) {
            advice.removeIf(note -> note.details() instanceof DoctorNote.NeedsOtherAgents);
        }
        return new Result(findings.list(), coverage, versions, advice);
    }

    /** Differences are no faults, because they are the normal state while a setting is being changed. */
    private static List<DoctorNote> differences(Future<NodeTable> members, DoctorCoverage coverage) {
        try {
            return members.get().differences().stream()
                    .map(text -> new DoctorNote(text, "make all members agree; `fastdp nodes` shows which ones differ"))
                    .toList();
        } catch (ExecutionException e) {
            coverage.addUnseen("the members' settings: " + Futures.cause(e).getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return List.of();
    }

    private static Future<List<RpcReply<Response>>> queryOtherNodes(
            PeerRpcClient others, Optional<String> node, DoctorTimeout timeout) {
        return Threads.submit(
                "fastdp-doctor-others",
                () -> others.request(
                        DoctorRpcHandler.KIND,
                        DoctorRpcHandler.Request.of(timeout),
                        node.stream().toList(),
                        timeout.otherNodes()));
    }

    private static void addRemoteFindings(
            Future<List<RpcReply<Response>>> replies,
            ClusterFindings findings,
            DoctorCoverage coverage,
            NodeVersions versions,
            ListMultimap<Boolean, String> isolating) {
        List<String> silent = new ArrayList<>();
        try {
            for (RpcReply<Response> reply : replies.get()) {
                coverage.add(reply);
                reply.answer().findings().stream()
                        .limit(MAX_FINDINGS_PER_NODE)
                        .flatMap(finding -> finding.toFinding().stream())
                        .forEach(finding -> findings.add(reply.node(), finding));
                versions.add(reply);
                if (reply.detail() == RpcResult.Detail.UNACKNOWLEDGED) {
                    silent.add(reply.node());
                }
                if (reply.refusal().isEmpty()) {
                    isolating.put(reply.answer().isolatesSubnets().orElse(false), reply.node());
                }
            }
        } catch (ExecutionException e) {
            coverage.addFailedQuery(Futures.cause(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        // The mesh notices an unplugged host only after its timeout. From then on, that host is not asked.
        if (!silent.isEmpty()) {
            findings.add(Finding.of(
                    Finding.Severity.CRITICAL,
                    DoctorNote.names(silent) + ": no response at all: it is down or cut off, or its agent hangs",
                    "check that the host is up and connected, and run `fastdp doctor` there"));
        }
    }

    private Doctor.Environment hostEnvironment(Arguments options, DoctorTimeout timeout) {
        Optional<ApiServerConfig> kubernetes;
        try {
            kubernetes = Optional.of(KubernetesIntegration.access(environment, RoleCheck.requested(environment)));
        } catch (IOException e) {
            kubernetes = Optional.empty(); // not running in a pod
        }
        HostResourceNames defaults = options.hostResources();
        String defaultRoot = kubernetes.isPresent() ? ManifestVariables.DEFAULT_HOST_ROOT : "/";
        String root = options.option(Option.DOCTOR_ROOT).orElse(environment.getOrDefault("HOST_ROOT", defaultRoot));
        List<ExternalCheck> external = new ArrayList<>(List.of(new DockerCheck(Path.of(root))));
        kubernetes.map(ApiServerCheck::new).ifPresent(external::add);
        Features.diagnostics()
                .forEach(each -> each.clusterCheck(new AgentClient(address)).ifPresent(external::add));
        CniDirectories cni = CniDirectories.of(environment);
        if (kubernetes.isPresent()) {
            ApiServerClient api = new ApiServerClient(kubernetes.get(), timeout.part());
            PodNetworkStatus status = new PodNetworkStatus(api, new ManifestVariables(environment).nodeName());
            external.add(new KubeletReportCheck(status, Path.of(root), cni, Instant::now));
        } else {
            external.add(new RuntimeConfigCheck(Path.of(root)));
        }
        return new Doctor.Environment(defaults, Path.of(root), cni, external, Features.diagnostics());
    }

    private Consumer<String> progress(Arguments options) {
        if (terminal) {
            return what -> {
                console.err().print(CLEAR + "checking: " + what);
                console.err().flush();
            };
        }
        return options.option(Option.DOCTOR_TIMEOUT).isPresent()
                ? what -> console.err().println("checking: " + what)
                : what -> {};
    }

    private void show(Result result, boolean json) {
        if (terminal) {
            console.err().print(CLEAR);
        }
        if (json) {
            console.out()
                    .println(json(result.findings(), result.coverage().unseen(), result.versions(), result.advice()));
            return;
        }
        result.findings().forEach(shared -> console.out().println(text(shared, Instant.now())));
        if (result.findings().isEmpty() && !result.coverage().isInconclusive()) {
            console.out().println(result.coverage().summary());
        }
        console.out().print(result.versions().text(DoctorNote::names));
        result.advice().forEach(note -> console.out().print(note.text()));
        result.coverage().unseen().forEach(line -> console.err().println("not seen: " + line));
    }

    static String text(Shared shared, Instant now) {
        Finding finding = shared.finding();
        StringBuilder text = new StringBuilder()
                .append(finding.severity().name().toLowerCase(Locale.ROOT))
                .append(": ")
                .append(
                        finding.isAboutPeer()
                                ? ""
                                : nodes(shared).map(names -> names + ": ").orElse(""))
                .append(finding.what());
        finding.since().ifPresent(since -> text.append(", since ").append(time(since, now)));
        text.append(". To do: ").append(finding.toDo());
        finding.evidence().forEach(line -> text.append("\n    ").append(line));
        if (finding.isAboutPeer()) {
            nodes(shared).ifPresent(names -> text.append("\n    noticed by ").append(names));
        }
        if (!finding.repair().isEmpty()) {
            text.append(shared.here() ? "\n    --fix runs: " : "\n    'fastdp doctor --fix' runs there: ")
                    .append(String.join(" ", finding.repair()));
        }
        return text.toString();
    }

    /** Names the nodes that have a finding; empty if only this one has it. */
    private static Optional<String> nodes(Shared shared) {
        List<String> names = new ArrayList<>(shared.here() ? List.of("this node") : List.of());
        names.addAll(shared.others());
        return shared.others().isEmpty() ? Optional.empty() : Optional.of(DoctorNote.names(names));
    }

    private static String time(Instant since, Instant now) {
        Duration ago = Duration.between(since, now);
        String rough = ago.toHours() > 0 ? ago.toHours() + " h" : ago.toMinutes() + " min";
        return DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm")
                        .withZone(ZoneId.systemDefault())
                        .format(since)
                + " (" + rough + ")";
    }

    /** A finding or note in the output of {@code --json}. Only those of other nodes name their node. */
    record OfNode(Optional<String> node, @JsonUnwrapped JsonRecord content) implements JsonRecord {}

    private record Output(
            List<JsonRecord> findings,
            List<String> notSeen,
            @JsonInclude(NON_EMPTY) List<JsonRecord> notes) implements JsonRecord {}

    static String json(List<Shared> findings, List<String> unseen, NodeVersions versions, List<DoctorNote> advice) {
        List<JsonRecord> all = new ArrayList<>();
        for (Shared shared : findings) {
            Finding.Plain finding = shared.finding().withoutMarkup();
            if (shared.here()) {
                all.add(finding);
            }
            shared.others().forEach(node -> all.add(new OfNode(Optional.of(node), finding)));
        }
        List<JsonRecord> allNotes = new ArrayList<>();
        versions.note().ifPresent(allNotes::add);
        allNotes.addAll(advice);
        return JsonWriter.compact(new Output(all, unseen, allNotes));
    }

    /** Runs the repair commands of this node's findings, and returns whether there were any. */
    private boolean fix(List<Shared> findings) {
        List<List<String>> commands = findings.stream()
                .filter(Shared::here)
                .map(shared -> shared.finding().repair())
                .filter(command -> !command.isEmpty())
                .distinct()
                .toList();
        for (List<String> command : commands) {
            try {
                new RepairRunner(console).run(command);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return true;
            }
        }
        if (commands.isEmpty()) {
            console.err().println("there is nothing that can safely be repaired automatically");
        }
        return !commands.isEmpty();
    }
}
