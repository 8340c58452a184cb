package io.fastdp.policy.explain;

import com.google.common.base.Suppliers;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.text.Plural;
import io.fastdp.policy.AttemptedConnection;
import io.fastdp.policy.ConnectionVerdict;
import io.fastdp.policy.ConnectionVerdict.Side;
import io.fastdp.policy.PolicyEvaluator;
import io.fastdp.policy.conntrack.TrackedFlow;
import io.fastdp.policy.model.ClusterPolicy;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.Pod;
import io.fastdp.policy.model.Policy;
import io.fastdp.policy.model.PolicyType;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The dry run of {@code fastdp policy check}: finds the existing connections that new or changed network policies would
 * block. Immutable.
 */
record PolicyDryRun(List<Policy> policies, boolean skipsEnded) {
    /** The maximum number of connections in the text; the JSON lists all. */
    private static final int SHOWN = 40;

    PolicyDryRun {
        policies = List.copyOf(policies);
    }

    /**
     * Connections that are allowed now and would be blocked.
     *
     * @param source its pod with the address, or the address
     * @param connections number of such connections
     * @param direction that of the first end that blocks them
     * @param isolatedBy the policies that isolate that end
     * @param reason why that end blocks them, for people
     * @param deniedBy the rule of a cluster policy that blocks them
     */
    record BlockedFlow(
            String source,
            String destination,
            Port port,
            int connections,
            PolicyType direction,
            List<NamespacedName> isolatedBy,
            String reason,
            Optional<ClusterRuleReport> deniedBy)
            implements JsonRecord {}

    private record Outcome(
            Verdict verdict, int connections, List<BlockedFlow> blocked, boolean complete, List<String> problems)
            implements JsonRecord {}

    /** The addresses of all pods in the policies' namespaces, or of all pods if there is a cluster policy. */
    Set<InetAddress> affectedAddresses(PolicyEvaluator evaluator) {
        Set<String> namespaces =
                policies.stream().map(policy -> policy.name().namespace()).collect(Collectors.toSet());
        Set<InetAddress> addresses = new HashSet<>();
        evaluator
                .pods(pod -> pod.active()
                        && (hasClusterPolicy() || namespaces.contains(pod.name().namespace())))
                .forEach(pod -> addresses.addAll(pod.addresses()));
        return addresses;
    }

    private boolean hasClusterPolicy() {
        return policies.stream().anyMatch(ClusterPolicy.class::isInstance);
    }

    /** The evaluators without and with the policies, and the pods' names. One dry run uses them for all connections. */
    record Comparison(PolicyEvaluator now, PolicyEvaluator then, Supplier<Map<InetAddress, NamespacedName>> names) {}

    Comparison compare(PolicyEvaluator now) {
        return new Comparison(now.with(List.of()), now.with(policies), Suppliers.memoize(() -> {
            Map<InetAddress, NamespacedName> names = new HashMap<>();
            now.pods(Pod::active).forEach(pod -> pod.addresses().forEach(address -> names.put(address, pod.name())));
            return names;
        }));
    }

    /**
     * Evaluates some of the connections, within a time limit.
     *
     * @param from index of the first one
     * @param cuts receives the connections that would be blocked
     * @return index of the next one
     */
    int evaluate(
            List<Map.Entry<TrackedFlow, Integer>> tracked,
            int from,
            Duration timeLimit,
            Comparison by,
            List<BlockedFlow> cuts) {
        long start = System.nanoTime();
        int next = from;
        while (next < tracked.size() && (next == from || System.nanoTime() - start < timeLimit.toNanos())) {
            Map.Entry<TrackedFlow, Integer> each = tracked.get(next++);
            Optional<Side> blocked = blocked(each.getKey(), by.now(), by.then());
            if (blocked.isPresent()) {
                Map<InetAddress, NamespacedName> names = by.names().get();
                AttemptedConnection flow = each.getKey().flow();
                cuts.add(new BlockedFlow(
                        shown(flow.source(), names),
                        shown(flow.destination(), names),
                        new Port(flow.protocol(), flow.port()),
                        each.getValue(),
                        blocked.get().type(),
                        blocked.get().isolating(),
                        blocked.get().refusal(),
                        blocked.get().deciding().map(ClusterRuleReport::of)));
            }
        }
        return next;
    }

    private static String shown(InetAddress address, Map<InetAddress, NamespacedName> names) {
        return ConnectionEndpoint.shown(Optional.ofNullable(names.get(address)), address);
    }

    private Optional<Side> blocked(TrackedFlow tracked, PolicyEvaluator now, PolicyEvaluator then) {
        if (skipsEnded
                && (now.isUnknownPeer(tracked.flow().source())
                        || now.isUnknownPeer(tracked.flow().destination()))) {
            return Optional.empty();
        }
        return explain(tracked, now).allowed() ? explain(tracked, then).blocking() : Optional.empty();
    }

    /** If the destination is on another node, that node sees the source address after this node's SNAT. */
    private static ConnectionVerdict explain(TrackedFlow tracked, PolicyEvaluator by) {
        AttemptedConnection flow = tracked.flow();
        ConnectionVerdict here = by.explain(flow);
        if (tracked.translated().isEmpty()
                || by.nodeOf(flow.destination()).orElse(by.node()).equals(by.node())) {
            return here;
        }
        var there =
                new AttemptedConnection(tracked.translated().get(), flow.destination(), flow.protocol(), flow.port());
        return new ConnectionVerdict(here.egress(), by.explain(there).ingress());
    }

    /**
     * Builds the report.
     *
     * @param evaluated how many connections were evaluated
     * @param isTruncated whether the list of connections was truncated
     */
    PolicyReport answer(List<BlockedFlow> cuts, int evaluated, boolean isTruncated) {
        int count = cuts.stream().mapToInt(BlockedFlow::connections).sum();
        List<String> problems = policies.stream()
                .flatMap(policy -> policy.problems().stream())
                .map(Object::toString)
                .toList();
        Verdict open = cuts.isEmpty() ? Verdict.ALLOWED : Verdict.BLOCKED;
        Verdict verdict = problems.isEmpty() ? open : Verdict.BLOCKED;
        List<BlockedFlow> sorted = cuts.stream()
                .sorted(Comparator.comparing(BlockedFlow::destination).thenComparing(BlockedFlow::source))
                .toList();
        TextPage page = new TextPage();
        if (!problems.isEmpty()) {
            page.line(verdict + ": there are errors, for which the API server may refuse the whole policy");
            problems.forEach(problem -> page.line(1, problem));
        }
        page.line(open + ": " + summary(count, evaluated));
        sorted.stream()
                .limit(SHOWN)
                .forEach(cut -> page.line(1, line(cut)).line(2, cut.direction() + ": " + cut.reason()));
        if (cuts.size() > SHOWN) {
            page.line(1, "and between " + (cuts.size() - SHOWN) + " more pairs (--json names them)");
        }
        if (isTruncated) {
            page.line("The kernel tracks more connections than were evaluated.");
        }
        if (!cuts.isEmpty()) {
            page.line("Established connections continue; new connections like these are refused.");
            if (policies.stream().anyMatch(each -> each instanceof ClusterPolicy it && it.hasDomainNames())) {
                page.line(
                        "The agent knows which names a pod has looked up only if the pod already has rules with domainNames."
                                + " Such a rule may still allow some of these.");
            }
        }
        return new PolicyReport(page.toString(), new Outcome(verdict, evaluated, sorted, !isTruncated, problems));
    }

    private String summary(int count, int evaluated) {
        if (evaluated == 0) {
            return "pods in " + namespaces() + " have no connections that pass this node";
        }
        String all = Plural.of(evaluated, "connection") + " of pods in " + namespaces() + " that "
                + (evaluated == 1 ? "passes" : "pass") + " this node";
        return (count == 0 ? "all " : count + " of ") + all;
    }

    private String namespaces() {
        return hasClusterPolicy()
                ? "all namespaces"
                : policies.stream()
                        .map(policy -> policy.name().namespace())
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining(", "));
    }

    private static String line(BlockedFlow cut) {
        return cut.source() + " to " + cut.destination() + ", " + cut.port().shown()
                + (cut.connections() == 1 ? "" : ": " + cut.connections() + " connections");
    }
}
