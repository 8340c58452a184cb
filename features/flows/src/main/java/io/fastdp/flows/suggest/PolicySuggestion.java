package io.fastdp.flows.suggest;

import com.google.common.collect.Collections2;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Table;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.base.text.Abridged;
import io.fastdp.base.text.Plural;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.FlowEnd.Kind;
import io.fastdp.flows.history.FlowRow;
import io.fastdp.flows.history.RecordedFlow;
import io.fastdp.flows.history.Tally;
import io.fastdp.flows.report.Cluster;
import io.fastdp.flows.report.ClusterHistory;
import io.fastdp.flows.report.MasqueradedPorts;
import io.fastdp.flows.suggest.Permissions.Grant;
import io.fastdp.flows.suggest.Permissions.Use;
import io.fastdp.flows.workload.EndNames;
import io.fastdp.flows.workload.Workload;
import io.fastdp.flows.workload.WorkloadCatalog;
import io.fastdp.flows.workload.WorkloadSelector;
import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.IpVersion;
import io.fastdp.policy.explain.Port;
import io.fastdp.policy.explain.TextPage;
import io.fastdp.policy.model.LabelSelector;
import io.fastdp.policy.model.Namespace;
import io.fastdp.policy.model.PolicyType;
import io.fastdp.policy.model.Protocol;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Derives the NetworkPolicy objects that allow the recorded flows of a namespace, in a form that lasts. Not thread-safe. */
public final class PolicySuggestion {
    private static final int MAX_NOTES = 20;
    private static final int MAX_SHOWN = 5;
    private static final Peer CLUSTER_DNS = new Peer.Pods("kube-system", LabelSelector.of("k8s-app", "kube-dns"), true);

    private final ClusterHistory history;
    private final Cluster cluster;
    private final Request request;
    private final EndNames names;
    private final WorkloadCatalog catalog;
    private final PolicyWriter writer;
    private final Set<Workload> added;
    private final Set<Workload> excluded;
    private final Table<Workload, PolicyType, Permissions> permissions = HashBasedTable.create();

    /** What will or may break: for each workload with a policy, and for the namespace. */
    private final SetMultimap<Workload, String> warnings =
            MultimapBuilder.hashKeys().treeSetValues().build();

    private final Set<String> generalWarnings = new TreeSet<>();

    private final Set<String> stillBlocked = new TreeSet<>();
    private final Set<String> newlyAllowed = new TreeSet<>();
    private final Set<String> nodeBlocks = new TreeSet<>();

    /**
     * What the user has asked for.
     *
     * @param added the workloads whose refused connections are to be allowed
     * @param excluded the workloads that get neither a policy nor a rule
     */
    public record Request(String namespace, List<String> added, List<String> excluded) {}

    /** The manifest, and the lines for standard error, which its comments repeat. */
    public record Result(String manifest, List<String> remarks) {}

    /** The rows that differ only in the release or the run of a workload. An end is a {@link Workload} or a {@link FlowEnd}. */
    private record Link(Object source, Object destination, Port port) {}

    private PolicySuggestion(ClusterHistory history, Cluster cluster, Request request) throws IOException {
        this.history = history;
        this.cluster = cluster;
        this.request = request;
        names = history.names();
        catalog = history.catalog();
        writer = new PolicyWriter(request.namespace(), cluster, history.networks());
        added = find(request.added());
        excluded = find(request.excluded());
    }

    /**
     * Returns the suggestion. Throws if a name is unknown, or if the namespace has no flows, because the manifest would then
     * block all its traffic.
     */
    public static Result of(ClusterHistory history, Cluster cluster, Request request) throws IOException {
        if (history.rows().stream()
                .noneMatch(row -> row.flow()
                        .hasEnd(end -> end.isWorkload() && end.namespace().equals(request.namespace())))) {
            throw new IOException("the history has no connection of the namespace "
                    + LogMessageFormatter.singleLine(request.namespace()) + ": 'fastdp flows' lists what it has");
        }
        return new PolicySuggestion(history, cluster, request).result();
    }

    /** A name means a workload of the namespace, unless it begins with another namespace. */
    private Set<Workload> find(List<String> wanted) throws IOException {
        Set<Workload> all = new HashSet<>();
        for (String name : wanted) {
            List<Workload> found = history.workloads().stream()
                    .filter(pod ->
                            (isInside(pod) || name.startsWith(pod.namespace() + "/")) && names.isNamed(pod, name))
                    .flatMap(pod -> catalog.of(pod).stream())
                    .distinct()
                    .toList();
            if (found.isEmpty()) {
                throw new IOException("the history has no workload named " + LogMessageFormatter.singleLine(name)
                        + ": 'fastdp flows -n " + LogMessageFormatter.singleLine(request.namespace())
                        + "' lists what it has");
            }
            if (found.stream().map(Workload::kind).distinct().count() > 1) {
                throw new IOException(
                        "several workloads are named " + LogMessageFormatter.singleLine(name) + ": give one of "
                                + Abridged.join(new TreeSet<>(Lists.transform(found, this::text)), MAX_SHOWN));
            }
            all.addAll(found);
        }
        return all;
    }

    private Result result() {
        Map<Link, Long> lastAllowed = new HashMap<>();
        history.rows().stream()
                .filter(row -> !row.isBlocked())
                .forEach(row -> lastAllowed.merge(link(row.flow()), row.tally().last(), Math::max));
        Set<Link> refused = history.rows().stream()
                .filter(row -> row.isBlocked() && row.tally().last() > lastAllowed.getOrDefault(link(row.flow()), 0L))
                .map(row -> link(row.flow()))
                .collect(Collectors.toSet());
        List<FlowRow> wanted = new ArrayList<>();
        for (FlowRow row : history.rows()) {
            boolean isRefused = refused.contains(link(row.flow()));
            if (isRefused
                    && !row.flow()
                            .hasEnd(end ->
                                    catalog.of(end).filter(added::contains).isPresent())) {
                refuse(row.flow());
            } else if (isRefused || !row.isBlocked()) {
                wanted.add(row);
            }
        }
        MasqueradedPorts masqueraded = new MasqueradedPorts(wanted, catalog, cluster);
        for (FlowRow row : wanted) {
            allow(row, PolicyType.INGRESS, masqueraded.contains(row.flow()));
            allow(row, PolicyType.EGRESS, false);
        }
        List<String> remarks = new ArrayList<>();
        catalog.in(request.namespace()).stream().filter(this::hasSelector).forEach(each -> remarks.addAll(write(each)));
        adviseOnMulticast(wanted);
        if (!nodeBlocks.isEmpty()) {
            generalWarnings.add(
                    "The rules for nodes and for the API server cover " + Abridged.join(nodeBlocks, MAX_SHOWN)
                            + ". A new one outside of that is blocked. Widen the ipBlock to the nodes' subnet, or suggest again then.");
        }
        if (!history.coverage().missing().isEmpty()) {
            generalWarnings.add(Plural.of(history.coverage().missing().size(), "node")
                    + " did not answer, so connections of the pods there"
                    + " are missing and will be blocked. Suggest again when all nodes answer.");
        }
        remarks.addAll(0, generalWarnings);
        remarks.replaceAll(each -> "warning: " + each);
        remarks.addAll(0, Collections2.transform(newlyAllowed, each -> "now allowed: " + each));
        return new Result(PolicyWriter.comment(header(), "") + writer.finish(), remarks);
    }

    private Link link(RecordedFlow flow) {
        Function<FlowEnd, Object> identity =
                end -> catalog.of(end).map(Object.class::cast).or(end::address).orElse(end);
        return new Link(identity.apply(flow.source()), identity.apply(flow.destination()), flow.port());
    }

    private TextPage header() {
        TextPage page = history.coverage().describe(new TextPage());
        generalWarnings.forEach(each -> page.line("Warning: " + each));
        if (!excluded.isEmpty()) {
            page.line("Left out on request: "
                    + String.join(", ", new TreeSet<>(Collections2.transform(excluded, this::text))));
        }
        if (!stillBlocked.isEmpty()) {
            page.line("Left out, because they were blocked last time (--add WORKLOAD allows them):");
            stillBlocked.stream().limit(MAX_NOTES).forEach(each -> page.line(1, each));
        }
        if (stillBlocked.size() > MAX_NOTES) {
            page.line(1, "and " + (stillBlocked.size() - MAX_NOTES) + " more");
        }
        return page;
    }

    private void refuse(RecordedFlow flow) {
        for (PolicyType type : PolicyType.values()) {
            subject(flow, type).ifPresent(subject -> {
                stillBlocked.add(names.text(flow));
                peer(other(flow, type), type, false)
                        .ifPresent(peer -> permissions(subject, type).refuse(peer, flow.port()));
            });
        }
    }

    /** Adds a row to the permissions of the workload at one of its ends, or else a warning about it. */
    private void allow(FlowRow row, PolicyType type, boolean isMasqueraded) {
        RecordedFlow flow = row.flow();
        FlowEnd other = other(flow, type);
        Optional<Workload> subject = subject(flow, type);
        if (subject.isEmpty()
                || other.kind() == Kind.GROUP
                || catalog.of(other).filter(it -> !hasSelector(it)).isPresent()) {
            return;
        }
        Optional<Peer> peer = peer(other, type, isMasqueraded);
        String problem;
        if (type == PolicyType.INGRESS && row.seenBy() == FlowRow.SeenBy.SENDER && !isMasqueraded) {
            problem = "the destination's node has not reported this source. If it is needed, allow it by hand.";
        } else if (flow.port().port() == 0
                || Protocol.of(flow.port().protocol()).isEmpty()) {
            problem = "a NetworkPolicy cannot name that protocol. If it is needed, add a rule without ports.";
        } else if (peer.isEmpty()) {
            problem = whyNoPeer(other, type);
        } else {
            permissions(subject.get(), type)
                    .allow(
                            peer.get(),
                            flow.port(),
                            row.isBlocked() ? new Use(Tally.NONE, row.tally()) : new Use(row.tally(), Tally.NONE));
            if (row.isBlocked()) {
                boolean isOtherClosed = other.isWorkload() && !isInside(other);
                newlyAllowed.add(names.text(flow)
                        + (isOtherClosed ? " (the policies of " + other.namespace() + " must allow it too)" : ""));
            }
            return;
        }
        warnings.put(subject.get(), names.text(flow) + " will be blocked: " + problem);
    }

    private String whyNoPeer(FlowEnd other, PolicyType type) {
        if (other.kind() != Kind.NODE) {
            return "one end is not a known pod. If it is needed, record it again.";
        }
        return type == PolicyType.EGRESS
                ? "a bridge's address does not last. Unless it is that of the pod's own node, connect to the Node's address instead."
                : "the Nodes' addresses are unknown. Allow their subnet with an ipBlock.";
    }

    /** Returns empty if no rule can name the end in a way that lasts. */
    private Optional<Peer> peer(FlowEnd end, PolicyType type, boolean isMasqueraded) {
        if (end.isWorkload()) {
            return catalog.of(end)
                    .flatMap(workload -> catalog.selector(workload)
                            .map(it -> new Peer.Pods(
                                    it.namespace(),
                                    it.labels(),
                                    !workload.lastingLabels().isEmpty())));
        }
        if (end.address().isEmpty()
                || (end.kind() != Kind.OUTSIDE && (end.kind() != Kind.NODE || type == PolicyType.EGRESS))) {
            return Optional.empty();
        }
        InetAddress address = end.address().get();
        IpVersion version = IpVersion.of(address);
        if (cluster.apiServers().contains(address)) {
            return Optional.of(new Peer.ApiServers(version));
        }
        if (!cluster.isNode(end)) {
            return Optional.of(new Peer.Address(address, end.name()));
        }
        Peer nodes = isMasqueraded ? new Peer.Forwarded(version) : new Peer.Nodes(version);
        return writer.blocks(nodes).isEmpty() ? Optional.empty() : Optional.of(nodes);
    }

    /** Returns the workload at one end of a flow, if it gets a policy. */
    private Optional<Workload> subject(RecordedFlow flow, PolicyType type) {
        return Optional.of(type == PolicyType.EGRESS ? flow.source() : flow.destination())
                .filter(this::isInside)
                .flatMap(catalog::of)
                .filter(this::hasSelector);
    }

    /** Whether policies and rules select a workload. If not, this notes why. */
    private boolean hasSelector(Workload workload) {
        if (excluded.contains(workload)) {
            return false;
        }
        if (catalog.isOneOff(workload) && !added.contains(workload)) {
            generalWarnings.add(text(workload) + " is left out, because it had no owner, has ended, and did not recur."
                    + " If it will run again, use --add " + text(workload) + ".");
            return false;
        }
        if (catalog.selector(workload).isEmpty()) {
            generalWarnings.add(
                    text(workload) + " is left out and will be blocked, because its pods have no label that stays."
                            + " Give its pod template one, let it run, and suggest again.");
            return false;
        }
        return true;
    }

    /** Writes a workload's policies, and returns its warnings. */
    private List<String> write(Workload workload) {
        Permissions egress = permissions(workload, PolicyType.EGRESS);
        if (!egress.hasTriedDns()) {
            egress.allow(CLUSTER_DNS, new Port(Protocol.UDP.number(), Permissions.DNS_PORT), Use.NONE);
        }
        Map<PolicyType, List<Grant>> grants = Maps.toMap(
                List.of(PolicyType.values()),
                type -> permissions(workload, type).grants());
        WorkloadSelector selector = catalog.selector(workload).orElseThrow();
        List<String> all = new ArrayList<>(advice(
                workload,
                selector,
                grants.values().stream().flatMap(List::stream).toList()));
        all.addAll(warnings.get(workload).stream().limit(MAX_SHOWN).toList());
        if (warnings.get(workload).size() > MAX_SHOWN) {
            all.add((warnings.get(workload).size() - MAX_SHOWN) + " more flows of " + text(workload)
                    + " will be blocked: 'policy check' lists them.");
        }
        TextPage comment = new TextPage();
        if (workload.ownerNames().size() > 1) {
            comment.line("These are one workload, because they have the same lasting labels: "
                    + Abridged.join(workload.ownerNames(), MAX_SHOWN));
        }
        all.forEach(each -> comment.line("Warning: " + each));
        writer.add(workload, selector.labels(), grants, comment);
        return all;
    }

    private List<String> advice(Workload workload, WorkloadSelector selector, List<Grant> grants) {
        String subject = "The policy for " + text(workload);
        List<String> advice = new ArrayList<>();
        Set<String> changing = new TreeSet<>();
        Set<InetAddress> addresses = new TreeSet<>(IpAddresses.ORDER);
        if (workload.lastingLabels().isEmpty()) {
            changing.add(selector.labels().toString());
        }
        for (Grant grant : grants) {
            if (grant.peer() instanceof Peer.Address it && !it.address().isLinkLocalAddress()) {
                addresses.add(it.address());
            } else if (grant.peer() instanceof Peer.Pods it && !it.lasts()) {
                changing.add(it.labels().toString());
            } else if (grant.peer() instanceof Peer.Nodes
                    || grant.peer() instanceof Peer.Forwarded
                    || grant.peer() instanceof Peer.ApiServers) {
                writer.blocks(grant.peer()).forEach(block -> nodeBlocks.add(block.toString()));
            }
        }
        if (!changing.isEmpty()) {
            advice.add(Advice.changingLabels(subject, changing));
        }
        if (!addresses.isEmpty()) {
            advice.add(Advice.singleAddresses(subject, addresses));
        }
        if (grants.stream().anyMatch(grant -> PortRanges.looksRandom(grant.ports()))) {
            advice.add(Advice.randomPorts(subject));
        }
        if (grants.stream().flatMap(grant -> grant.ports().stream()).anyMatch(each -> each.first() < each.last())) {
            advice.add(
                    subject
                            + " has a range of ports that is an estimate. A port outside it is blocked, so compare it with the server's setting.");
        }
        if (!selector.alsoMatched().isEmpty()) {
            advice.add(subject + " also applies to "
                    + Abridged.join(Lists.transform(selector.alsoMatched(), this::text), MAX_SHOWN)
                    + ", which gains its permissions. Give each a label of its own, and suggest again.");
        }
        return advice;
    }

    /** The history shows who sends to a group, but not who receives. */
    private void adviseOnMulticast(List<FlowRow> rows) {
        Map<Boolean, Set<String>> senders = rows.stream()
                .map(FlowRow::flow)
                .filter(flow ->
                        flow.destination().kind() == Kind.GROUP && flow.source().isWorkload())
                .filter(flow -> catalog.of(flow.source())
                        .filter(it -> excluded.contains(it) || catalog.isOneOff(it))
                        .isEmpty())
                .collect(Collectors.partitioningBy(
                        flow -> isInside(flow.source()),
                        Collectors.mapping(names::text, Collectors.toCollection(TreeSet::new))));
        senders.forEach((isOwn, flows) -> {
            if (!flows.isEmpty() && !cluster.allowsMulticast()) {
                generalWarnings.add((isOwn
                                ? "Multicast and broadcast will be blocked ("
                                : "Pods here will not receive the multicast of other namespaces (")
                        + Abridged.join(flows, MAX_SHOWN, "; ")
                        + "). To allow it, first run: kubectl annotate namespace "
                        + request.namespace() + " " + Namespace.MULTICAST + "=true");
            }
        });
    }

    private Permissions permissions(Workload workload, PolicyType type) {
        return permissions.row(workload).computeIfAbsent(type, any -> new Permissions());
    }

    private boolean isInside(FlowEnd end) {
        return end.isWorkload() && end.namespace().equals(request.namespace());
    }

    private String text(Workload workload) {
        return names.text(workload.current().get(0));
    }

    private static FlowEnd other(RecordedFlow flow, PolicyType type) {
        return type == PolicyType.EGRESS ? flow.destination() : flow.source();
    }
}
