package io.fastdp.flows.report;

import static io.fastdp.flows.report.WorkloadSelector.scalar;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Multimaps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.SortedSetMultimap;
import com.google.common.collect.TreeMultimap;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.FlowEnd.Kind;
import io.fastdp.flows.history.FlowRow;
import io.fastdp.flows.history.RecordedFlow;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.explain.Port;
import io.fastdp.policy.explain.TextPage;
import io.fastdp.policy.model.Namespace;
import io.fastdp.policy.model.PolicyType;
import io.fastdp.policy.model.Protocol;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Writes the NetworkPolicy objects that allow the recorded flows of a namespace and nothing else. It uses no YAML
 * library, because the output has comments that explain the rules. Not thread-safe.
 */
public final class PolicySuggestion {
    /**
     * If a workload has more outside peers than this at one port, the rule allows all outside addresses at that port.
     */
    private static final int MAX_ADDRESSES = 8;

    private static final int MAX_NOTES = 20;
    private static final String DEFAULT_DENY = "default-deny";
    private static final int DNS_PORT = 53;
    private static final List<Port> DNS =
            List.of(new Port(Protocol.TCP.number(), DNS_PORT), new Port(Protocol.UDP.number(), DNS_PORT));
    private static final FlowEnd CLUSTER_DNS =
            FlowEnd.workload("kube-system", "coredns", Map.of("k8s-app", "kube-dns"), List.of());

    private final ClusterHistory history;
    private final String namespace;
    private final ListMultimap<String, FlowEnd> workloads;
    private final Map<String, Optional<WorkloadSelector>> selectors = new HashMap<>();

    /** The flows whose latest connection was blocked. */
    private final ListMultimap<Port, RecordedFlow> refused = ArrayListMultimap.create();

    private final Set<String> leftOut = new TreeSet<>();

    /** An entry of {@code from} or {@code to}, and the ends that it matches. */
    private record Peer(String yaml, Predicate<FlowEnd> matches) {}

    private PolicySuggestion(ClusterHistory history, String namespace) {
        this.history = history;
        this.namespace = namespace;
        workloads = Multimaps.index(history.workloads(), FlowEnd::namespace);
        Map<String, Long> lastAllowed = new HashMap<>();
        history.rows().stream()
                .filter(row -> !row.isBlocked())
                .forEach(row -> lastAllowed.merge(shown(row.flow()), row.tally().last(), Math::max));
        history.rows().stream()
                .filter(row -> row.isBlocked() && row.tally().last() > lastAllowed.getOrDefault(shown(row.flow()), 0L))
                .forEach(row -> refused.put(row.flow().port(), row.flow()));
    }

    /**
     * Returns the manifest. Throws if the namespace has no flows, because the manifest would then block all its
     * traffic.
     */
    public static String of(ClusterHistory history, String namespace) throws IOException {
        if (history.rows().stream()
                .noneMatch(row -> row.flow()
                        .hasEnd(end -> end.isWorkload() && end.namespace().equals(namespace)))) {
            throw new IOException("the history has no connection of the namespace "
                    + LogMessageFormatter.singleLine(namespace) + ": 'fastdp flows' lists what it has");
        }
        return new PolicySuggestion(history, namespace).manifest();
    }

    private String manifest() {
        Map<WorkloadSelector, String> names = new LinkedHashMap<>();
        workloads.get(namespace).stream()
                .sorted(Comparator.comparing(FlowEnd::name))
                .forEach(each -> selector(each).ifPresent(selector -> names.putIfAbsent(selector, each.name())));
        StringBuilder policies = new StringBuilder();
        names.forEach((subject, name) -> policies.append(policy("allow-" + name, subject.yaml()))
                .append(rules(subject, PolicyType.INGRESS))
                .append(rules(subject, PolicyType.EGRESS)));
        // kubectl applies the objects in their order, so no workload is isolated before it has its rules.
        policies.append(policy(DEFAULT_DENY, "{}"));
        TextPage notes = history.coverage().describe(new TextPage());
        if (!leftOut.isEmpty()) {
            notes.line("Left out, and blocked by these policies:");
            leftOut.stream().limit(MAX_NOTES).forEach(each -> notes.line(1, each));
        }
        if (leftOut.size() > MAX_NOTES) {
            notes.line(1, "and " + (leftOut.size() - MAX_NOTES) + " more");
        }
        return notes.toString().replaceAll("(?m)^", "# ") + policies;
    }

    private String policy(String name, String selector) {
        return """
                ---
                apiVersion: networking.k8s.io/v1
                kind: NetworkPolicy
                metadata: {name: %s, namespace: %s}
                spec:
                  podSelector: %s
                  policyTypes: [Ingress, Egress]
                """.formatted(scalar(name), scalar(namespace), selector);
    }

    /** Returns a workload's rules for one direction. Peers with the same ports share a rule. */
    private String rules(WorkloadSelector subject, PolicyType type) {
        SortedSetMultimap<String, Port> ports = TreeMultimap.create(
                Comparator.naturalOrder(), Comparator.comparingInt(Port::port).thenComparingInt(Port::protocol));
        others(subject, type).asMap().forEach((port, ends) -> {
            Predicate<Peer> isSafe = peer -> refused.get(port).stream()
                    .noneMatch(flow ->
                            subject.matches(own(flow, type)) && peer.matches().test(other(flow, type)));
            boolean isPublic =
                    ends.stream().filter(end -> end.kind() == Kind.OUTSIDE).count() > MAX_ADDRESSES;
            for (FlowEnd end : ends) {
                Optional<Peer> peer = isPublic && end.kind() == Kind.OUTSIDE
                        ? end.address().map(this::anyOutside).filter(isSafe).or(() -> peer(end))
                        : peer(end);
                peer.filter(isSafe).ifPresent(it -> ports.put(it.yaml(), port));
                peer.filter(isSafe.negate())
                        .ifPresent(it -> leftOut.add(type + " of " + subject.labels() + " with " + end + ", "
                                + port.shown() + ": it was blocked last time"));
            }
        });
        StringBuilder text = new StringBuilder(ports.isEmpty() ? "" : "  " + type + ":\n");
        Multimaps.index(ports.keySet(), peer -> List.copyOf(ports.get(peer)))
                .asMap()
                .forEach((same, peers) -> {
                    text.append(type == PolicyType.INGRESS ? "    - from:\n" : "    - to:\n");
                    peers.forEach(peer -> text.append("        - ").append(peer).append('\n'));
                    text.append("      ports: ")
                            .append(Lists.transform(
                                    same,
                                    port -> "{protocol: "
                                            + Protocol.of(port.protocol()).orElseThrow() + ", port: " + port.port()
                                            + "}"))
                            .append('\n');
                });
        return text.toString();
    }

    /**
     * Returns the other ends of a workload's allowed flows, by port. A DNS server is allowed over both UDP and TCP,
     * because clients fall back to TCP for large answers.
     */
    private SetMultimap<Port, FlowEnd> others(WorkloadSelector subject, PolicyType type) {
        SetMultimap<Port, FlowEnd> others = HashMultimap.create();
        for (FlowRow row : history.rows()) {
            RecordedFlow flow = row.flow();
            if (row.isBlocked() || !subject.matches(own(flow, type))) {
                continue;
            }
            if (type == PolicyType.INGRESS && row.seenBy() == FlowRow.SeenBy.SENDER) {
                leftOut.add(shown(flow) + ": the destination's node has not reported this source");
            } else if (flow.port().port() == 0
                    || Protocol.of(flow.port().protocol()).isEmpty()) {
                leftOut.add(shown(flow) + ": a NetworkPolicy cannot name that");
            } else if (other(flow, type).kind() == Kind.UNKNOWN
                    || other(flow, type).kind() == Kind.CONTAINER) {
                leftOut.add(shown(flow) + ": one end is not a known pod");
            } else {
                (DNS.contains(flow.port()) ? DNS : List.of(flow.port()))
                        .forEach(port -> others.put(port, other(flow, type)));
            }
        }
        if (type == PolicyType.EGRESS
                && !others.containsKey(DNS.get(0))
                && DNS.stream()
                        .flatMap(port -> refused.get(port).stream())
                        .noneMatch(flow -> subject.matches(flow.source()))) {
            DNS.forEach(port -> others.put(port, CLUSTER_DNS));
        }
        return others;
    }

    private Optional<Peer> peer(FlowEnd end) {
        if (!end.isWorkload()) {
            return end.address()
                    .map(address -> new Peer(
                            "ipBlock: {cidr: " + scalar(IpPrefix.host(address).toString()) + "}"
                                    + (end.name().isEmpty()
                                            ? ""
                                            : "  # " + (end.kind() == Kind.NODE ? "node " : "") + scalar(end.name())),
                            other -> other.address().equals(end.address())));
        }
        String within = end.namespace().equals(namespace)
                ? ""
                : "namespaceSelector: {matchLabels: {" + Namespace.NAME_LABEL + ": " + scalar(end.namespace())
                        + "}}\n          ";
        Optional<WorkloadSelector> pods = end.equals(CLUSTER_DNS) ? WorkloadSelector.of(end, List.of()) : selector(end);
        return pods.map(it -> new Peer(within + "podSelector: " + it.yaml(), it::matches));
    }

    private Peer anyOutside(InetAddress sample) {
        boolean isIpv6 = sample instanceof Inet6Address;
        List<String> pods = history.networks().stream()
                .filter(each -> each.isIpv6() == isIpv6)
                .map(each -> scalar(each.toString()))
                .toList();
        return new Peer(
                "ipBlock: {cidr: " + scalar(isIpv6 ? "::/0" : "0.0.0.0/0") + ", except: " + pods + "}  # more than "
                        + MAX_ADDRESSES + " addresses",
                end -> end.kind() == Kind.OUTSIDE || end.kind() == Kind.NODE);
    }

    private Optional<WorkloadSelector> selector(FlowEnd workload) {
        Optional<WorkloadSelector> found = workload.labels().isEmpty()
                ? Optional.empty()
                : selectors.computeIfAbsent(
                        workload.toString(), any -> WorkloadSelector.of(workload, workloads.get(workload.namespace())));
        if (found.isEmpty()) {
            leftOut.add(workload + ": its pods have no label in common, so give them one");
        }
        return found;
    }

    private static FlowEnd own(RecordedFlow flow, PolicyType type) {
        return type == PolicyType.EGRESS ? flow.source() : flow.destination();
    }

    private static FlowEnd other(RecordedFlow flow, PolicyType type) {
        return type == PolicyType.EGRESS ? flow.destination() : flow.source();
    }

    private static String shown(RecordedFlow flow) {
        return flow.source() + " to " + flow.destination() + ", " + flow.port().shown();
    }
}
