package io.fastdp.agent.cli.diagnostics;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.fastdp.agent.feature.Features;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.json.JsonFieldException;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.base.text.Plural;
import io.fastdp.controller.config.ListenAddress;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.diagnostics.report.Sections;
import io.fastdp.diagnostics.rpc.RpcClient;
import io.fastdp.diagnostics.rpc.RpcKind;
import io.fastdp.diagnostics.rpc.RpcReply;
import io.fastdp.diagnostics.verify.LossCheck;
import io.fastdp.diagnostics.verify.ReachabilityMatrix;
import io.fastdp.diagnostics.verify.ReachabilityMatrix.NodeResult;
import io.fastdp.diagnostics.verify.VerifyExtension;
import io.fastdp.diagnostics.verify.VerifyExtension.Node;
import io.fastdp.diagnostics.verify.VerifyRpc;
import io.fastdp.diagnostics.verify.VerifyRpc.Endpoint;
import io.fastdp.feature.FeatureDiagnostics;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.feature.client.PeerRpcClient;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * {@code fastdp verify}: tests the connectivity between all pairs of nodes. It creates a temporary test endpoint on
 * each node in place of a container, and removes it afterwards. An instance runs once.
 */
public final class VerifyCommand {
    private static final int MAX_NODES = 200;
    private static final int MAX_THROUGHPUT_TESTS = 3;
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(10);
    private static final String CLEAR = "\r\033[K";

    private final AgentClient agent;
    private final PeerRpcClient nodes;
    private final Console console;
    private final boolean terminal;
    private final String run = Long.toHexString(new SecureRandom().nextLong());
    private final Set<String> untested = new LinkedHashSet<>();
    private final List<DirectPath> directPaths = new ArrayList<>();
    /** By peer name. The local agent forgets the nickname of a node that leaves the mesh during the test. */
    private final Map<String, String> nicknames = new HashMap<>();

    private volatile boolean hasBegun;

    public VerifyCommand(ListenAddress address, Console console, boolean terminal) {
        this.agent = new AgentClient(address);
        this.nodes = new PeerRpcClient(agent);
        this.console = console;
        this.terminal = terminal;
    }

    public int run(List<String> arguments) {
        boolean json;
        List<VerifyExtension> tests = new ArrayList<>();
        try {
            Arguments options = Command.VERIFY.parse(arguments).requireWords(0, 0);
            json = options.has(Option.JSON);
            for (FeatureDiagnostics<?> feature : Features.diagnostics()) {
                feature.verification(options).ifPresent(tests::add);
            }
        } catch (UsageException e) {
            console.err().println(e.getMessage());
            return Console.INCONCLUSIVE;
        }
        Thread onSignal = new Thread(this::removeEndpoints, "fastdp-verify-end");
        Runtime.getRuntime().addShutdownHook(onSignal);
        try {
            return test(json, tests);
        } catch (IOException e) {
            console.failed(LogMessageFormatter.singleLine(String.valueOf(e.getMessage())));
            return Console.INCONCLUSIVE;
        } catch (JsonFieldException e) {
            console.failed("cannot parse a node's response: "
                    + LogMessageFormatter.singleLine(String.valueOf(e.getMessage())));
            return Console.INCONCLUSIVE;
        } finally {
            progress("removing the endpoints");
            removeEndpoints();
            progress("");
            Threads.removeShutdownHook(onSignal); // If the JVM is shutting down, the hook repeats the cleanup.
        }
    }

    private int test(boolean json, List<VerifyExtension> tests) throws IOException {
        List<Node> started = createEndpoints();
        boolean lacksNodes = noteUnreachableNodes();
        if (started.size() < 2) {
            untested.forEach(line -> console.err().println("not tested: " + line));
            console.failed("at least two nodes are needed for the test");
            return Console.INCONCLUSIVE;
        }
        awaitDirectRouting(started, false);
        ReachabilityMatrix table = new ReachabilityMatrix(testPairs(started, Endpoint::ipv4));
        List<String> faults = new ArrayList<>(table.faults());
        progress("measuring loss");
        LossCheck loss = LossCheck.measure(nodes, run, started, reaches(started, table), STEP_TIMEOUT);
        faults.addAll(loss.faults());
        untested.addAll(loss.failed());
        List<Node> withIpv6 = started.stream()
                .filter(node -> !node.endpoint().ipv6().isEmpty())
                .toList();
        awaitDirectRouting(withIpv6, true);
        Optional<ReachabilityMatrix> ipv6Table = withIpv6.size() < 2
                ? Optional.empty()
                : Optional.of(new ReachabilityMatrix(testPairs(withIpv6, Endpoint::ipv6)));
        ipv6Table.ifPresent(it -> faults.addAll(faultsOfIpv6Only(it, table)));
        List<VerifyExtension.Result> features = testFeatures(
                tests,
                new VerifyExtension.Run(
                        run,
                        started,
                        this::answers,
                        reaches(started, table),
                        ipv6Table.map(it -> reaches(withIpv6, it))));
        features.forEach(result -> faults.addAll(result.faults()));
        progress("measuring throughput");
        List<Throughput> throughputs = measureThroughput(started);
        progress("testing external destinations");
        String external = testOutside(started, faults);
        List<String> outside = new ArrayList<>(List.of(loss.line()));
        features.forEach(result -> outside.addAll(result.lines()));
        if (!withDirectRouting(started).isEmpty()) {
            outside.add(testTunnels(started, withIpv6, faults));
        }
        outside.add(external);
        progress("");
        if (json) {
            Optional<List<ReachabilityMatrix.Pair>> paths6 = ipv6Table.map(ReachabilityMatrix::allPairs);
            Sections summaries =
                    features.stream().map(VerifyExtension.Result::summary).reduce(Sections.NONE, Sections::and);
            Output output =
                    new Output(faults, table.allPairs(), paths6, throughputs, directPaths, summaries, untested, loss);
            console.out().println(JsonWriter.compact(output));
        } else {
            showVerdict(table, faults, lacksNodes);
            showDetails(table, ipv6Table, throughputs, outside);
        }
        return !faults.isEmpty() ? Console.FAILED : untested.isEmpty() ? Console.OK : Console.INCONCLUSIVE;
    }

    private static List<String> faultsOfIpv6Only(ReachabilityMatrix ipv6, ReachabilityMatrix ipv4) {
        List<String> known = ipv4.faults();
        return ipv6.faults().stream()
                .filter(fault -> !known.contains(fault))
                .map("over IPv6, "::concat)
                .toList();
    }

    private List<Node> createEndpoints() throws IOException {
        progress("creating endpoints");
        List<RpcReply<Endpoint>> begun = successful(request(VerifyRpc.BEGIN, "", RpcClient.ALL));
        hasBegun = true;
        if (begun.size() > MAX_NODES) {
            untested.add((begun.size() - MAX_NODES) + " nodes: at most " + MAX_NODES + " are tested in one run");
        }
        return begun.stream()
                .limit(MAX_NODES)
                .map(reply -> new Node(reply.peer(), reply.node(), reply.answer()))
                .toList();
    }

    /** No request reaches these nodes, so no reply names them. Returns whether there are any. */
    private boolean noteUnreachableNodes() throws IOException {
        Map<String, String> unreachable =
                ReportReader.parse(agent.get(ReportReader.PATH).body()).unreachableNodes();
        unreachable.keySet().removeAll(nicknames.keySet());
        unreachable.values().forEach(node -> untested.add(node + ": it is down or cut off; 'fastdp doctor' says more"));
        return !unreachable.isEmpty();
    }

    /** Says whether unicast works between two peers. */
    private static BiPredicate<String, String> reaches(List<Node> tested, ReachabilityMatrix table) {
        List<String> peers = tested.stream().map(Node::peer).toList();
        return (one, other) -> table.reaches(peers.indexOf(one), peers.indexOf(other));
    }

    private List<VerifyExtension.Result> testFeatures(List<VerifyExtension> tests, VerifyExtension.Run soFar)
            throws IOException {
        List<VerifyExtension.Result> results = new ArrayList<>();
        for (VerifyExtension test : tests) {
            progress("testing " + test.subject());
            VerifyExtension.Result result = test.run(soFar);
            untested.addAll(result.untested());
            results.add(result);
        }
        return results;
    }

    /** Returns the responses by peer name, and records the other nodes as untested. */
    private <Q extends JsonRecord, R extends JsonRecord> Map<String, R> answers(
            RpcKind<Q, R> step, Q request, List<String> asked) throws IOException {
        return byPeer(successful(nodes.request(step, request, asked, STEP_TIMEOUT)));
    }

    /** One direction between two nodes, in which the probes were routed directly. */
    record DirectPath(String from, String to, int ipVersion) implements JsonRecord {}

    private static List<String> withDirectRouting(List<Node> started) {
        return started.stream()
                .filter(node -> node.endpoint().directRouting())
                .map(Node::peer)
                .toList();
    }

    /** Waits until the endpoints' packets take the direct paths that the containers' packets take. */
    private void awaitDirectRouting(List<Node> started, boolean ipv6) throws IOException {
        List<String> asked = withDirectRouting(started);
        if (asked.size() < 2) {
            return;
        }
        progress("waiting for direct routing");
        VerifyRpc.PeerTargets request = new VerifyRpc.PeerTargets(
                run,
                addresses(started, ipv6 ? Endpoint::ipv6 : Endpoint::ipv4),
                started.stream().map(Node::peer).collect(Collectors.joining(" ")));
        for (RpcReply<VerifyRpc.Direct> from :
                successful(nodes.request(VerifyRpc.DIRECT, request, asked, STEP_TIMEOUT))) {
            VerifyRpc.Direct direct = from.answer();
            for (Node to : started) {
                if (direct.routed().contains(to.peer())) {
                    directPaths.add(new DirectPath(from.node(), to.name(), ipv6 ? 6 : 4));
                } else if (direct.pending().contains(to.peer())) {
                    untested.add("the direct " + (ipv6 ? "IPv6 " : "") + "path from " + from.node() + " to " + to.name()
                            + ": the test packets stayed in the tunnel");
                }
            }
        }
    }

    /**
     * Tests the tunnels beside the direct paths, because ARP and broadcasts need them. Adds the failures to {@code faults}
     * and returns a summary. The endpoints' packets stay in the tunnel afterwards.
     */
    private String testTunnels(List<Node> started, List<Node> withIpv6, List<String> faults) throws IOException {
        if (directPaths.isEmpty()) {
            return "Direct routing: no pair of nodes uses it ('fastdp status connections' says why)";
        }
        var _ = successful(request(VerifyRpc.TUNNEL, "", withDirectRouting(started)));
        ReachabilityMatrix table = new ReachabilityMatrix(testPairs(started, Endpoint::ipv4));
        List<String> found = new ArrayList<>(table.faults());
        if (directPaths.stream().anyMatch(path -> path.ipVersion() == 6)) {
            found.addAll(faultsOfIpv6Only(new ReachabilityMatrix(testPairs(withIpv6, Endpoint::ipv6)), table));
        }
        boolean work = found.isEmpty();
        found.removeAll(faults);
        found.forEach(fault -> faults.add("in the tunnel, which ARP and broadcasts need, " + fault));
        long pairs = directPaths.stream()
                .map(path -> new HashSet<>(List.of(path.from(), path.to())))
                .distinct()
                .count();
        return "Direct routing: used by " + Plural.of(pairs, "pair") + " of nodes; the tunnels "
                + (work ? "work, too" : "have faults");
    }

    private <R extends JsonRecord> List<RpcReply<R>> request(
            RpcKind<VerifyRpc.Targets, R> step, String to, List<String> asked) throws IOException {
        return nodes.request(step, new VerifyRpc.Targets(run, to), asked, STEP_TIMEOUT);
    }

    /** Returns the successful replies, and records the other nodes as untested. */
    private <R> List<RpcReply<R>> successful(List<RpcReply<R>> replies) {
        for (RpcReply<R> reply : replies) {
            String node = nicknames.computeIfAbsent(reply.peer(), any -> reply.node());
            reply.refusal().ifPresent(why -> untested.add(node + ": " + why));
        }
        return replies.stream().filter(reply -> reply.refusal().isEmpty()).toList();
    }

    private List<NodeResult> testPairs(List<Node> started, Function<Endpoint, String> family) throws IOException {
        List<String> names = started.stream().map(Node::peer).toList();
        progress("testing " + started.size() * (started.size() - 1) / 2 + " pairs of " + started.size() + " nodes");
        Map<String, VerifyRpc.Paths> paths =
                answers(VerifyRpc.PATHS, new VerifyRpc.Targets(run, addresses(started, family)), names);
        boolean isComplete = paths.values().stream()
                .flatMap(answer -> answer.paths().stream())
                .allMatch(path -> path.mtu() > 0);
        // Which probes each node received shows the direction in which packets are lost.
        Map<String, VerifyRpc.Heard> heard = isComplete ? Map.of() : byPeer(request(VerifyRpc.HEARD, "", names));
        return started.stream()
                .map(node -> new NodeResult(
                        node.name(),
                        family.apply(node.endpoint()),
                        paths.getOrDefault(node.peer(), new VerifyRpc.Paths(List.of()))
                                .paths(),
                        heard.getOrDefault(node.peer(), new VerifyRpc.Heard(Set.of()))
                                .heard()))
                .toList();
    }

    private static <R> Map<String, R> byPeer(List<RpcReply<R>> replies) {
        return replies.stream()
                .filter(reply -> reply.refusal().isEmpty())
                .collect(Collectors.toMap(RpcReply::peer, RpcReply::answer, (one, other) -> one));
    }

    private static String addresses(List<Node> started, Function<Endpoint, String> family) {
        return started.stream().map(Node::endpoint).map(family).collect(Collectors.joining(" "));
    }

    /**
     * The measured throughput from one node to another.
     *
     * @param megabits megabits per second
     */
    record Throughput(
            String from, String to, @JsonProperty("mbits") long megabits) implements JsonRecord {}

    /** Measures a few pairs, one at a time because each test saturates the link. Returns the slowest first. */
    private List<Throughput> measureThroughput(List<Node> started) throws IOException {
        List<Throughput> throughputs = new ArrayList<>();
        int step = Math.ceilDiv(started.size(), MAX_THROUGHPUT_TESTS);
        for (int from = 0; from < started.size() && throughputs.size() < MAX_THROUGHPUT_TESTS; from += step) {
            Node to = started.get((from + 1) % started.size());
            String sender = started.get(from).peer();
            request(VerifyRpc.LOAD, to.endpoint().ipv4(), List.of(sender)).stream()
                    .filter(reply -> reply.refusal().isEmpty())
                    .map(reply -> new Throughput(
                            reply.node(), to.name(), reply.answer().mbits()))
                    .forEach(throughputs::add);
        }
        throughputs.sort(Comparator.comparingLong(Throughput::megabits));
        return throughputs;
    }

    /** Tests destinations outside the pod network. Adds the failures to {@code faults} and returns a summary. */
    private String testOutside(List<Node> started, List<String> faults) throws IOException {
        if (started.stream().allMatch(node -> node.endpoint().secondary())) {
            return "Outside: does not apply, because a secondary network leads to no host or Service";
        }
        List<String> exposed = started.stream()
                .filter(node -> node.endpoint().exposed())
                .map(Node::peer)
                .toList();
        int reached = 0;
        int tried = 0;
        List<RpcReply<VerifyRpc.Outside>> replies =
                exposed.isEmpty() ? List.of() : successful(request(VerifyRpc.OUTSIDE, "", exposed));
        for (RpcReply<VerifyRpc.Outside> reply : replies) {
            for (VerifyRpc.Attempt attempt : reply.answer().ways()) {
                String failure = attempt.failure();
                tried++;
                if (failure.isEmpty()) {
                    reached++;
                } else {
                    faults.add("pods on " + reply.node() + " cannot reach " + attempt.name() + ": " + failure);
                }
            }
        }
        return tried == 0
                ? "Outside: not tested, because no bridge has an address ('fastdp expose' assigns one)"
                : "Outside: " + reached + " of " + tried + " addresses reached";
    }

    private void showVerdict(ReachabilityMatrix table, List<String> faults, boolean lacksNodes) {
        faults.forEach(fault -> console.out().println("fault: " + fault));
        if (!faults.isEmpty()) {
            console.out().println("To do: run 'fastdp doctor' to find the causes.");
        }
        if (table.faults().isEmpty() && lacksNodes) {
            console.out().println("Not all nodes could be tested. The others reach each other.");
        } else if (table.faults().isEmpty()) {
            console.out()
                    .println(
                            table.pairs() == 1
                                    ? "The two nodes reach each other."
                                    : "All " + table.pairs() + " pairs of nodes reach each other.");
        }
    }

    private void showDetails(
            ReachabilityMatrix table,
            Optional<ReachabilityMatrix> ipv6Table,
            List<Throughput> throughputs,
            List<String> outside) {
        table.lines().forEach(console.out()::println);
        ipv6Table.ifPresent(it -> console.out()
                .println("IPv6: " + Plural.of(it.pairs(), "pair") + " tested, "
                        + (it.faults().isEmpty() ? "all reach each other" : "with faults")));
        throughputs.forEach(throughput -> console.out()
                .println("Throughput " + throughput.from() + " to " + throughput.to() + ": " + throughput.megabits()
                        + " Mbit/s"));
        outside.forEach(console.out()::println);
        untested.forEach(line -> console.err().println("not tested: " + line));
    }

    /** The output of {@code --json}. */
    record Output(
            List<String> faults,
            List<ReachabilityMatrix.Pair> paths,
            Optional<List<ReachabilityMatrix.Pair>> paths6,
            List<Throughput> throughput,
            @JsonInclude(NON_EMPTY) List<DirectPath> direct,
            @JsonUnwrapped Sections features,
            Set<String> notTested,
            LossCheck loss)
            implements JsonRecord {}

    private void removeEndpoints() {
        try {
            var _ = nodes.request(VerifyRpc.END, new VerifyRpc.End(run), RpcClient.ALL, CLEANUP_TIMEOUT);
        } catch (IOException e) {
            if (hasBegun) {
                console.err().println("the test endpoints are removed automatically within a minute");
            }
        }
    }

    private void progress(String what) {
        if (terminal) {
            console.err().print(CLEAR + what);
            console.err().flush();
        }
    }
}
