package io.fastdp.policy;

import io.fastdp.firewall.table.AgentTable;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.TableName;
import io.fastdp.policy.NodePolicyCompiler.NodeInputs;
import io.fastdp.policy.NodePolicyCompiler.Plan;
import io.fastdp.policy.PolicyObjectCache.PodChange;
import io.fastdp.policy.model.ClusterPolicy;
import io.fastdp.policy.model.DomainName;
import io.fastdp.policy.model.Namespace;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.NetworkPolicy;
import io.fastdp.policy.model.Pod;
import io.fastdp.policy.model.PodAndNamespaceReader;
import io.fastdp.policy.model.Policy;
import io.fastdp.policy.model.PolicyError;
import io.fastdp.policy.model.PolicyReader;
import io.fastdp.policy.names.DnsAnswer;
import io.fastdp.policy.names.DnsAnswerCache;
import io.fastdp.policy.table.Chain;
import io.fastdp.policy.table.Ranges.Range;
import io.fastdp.policy.table.SetSpec;
import io.fastdp.policy.table.Table;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of the network policy compiler. It holds the pods, namespaces and policies known on a node, and
 * {@link #compile} turns them into the nftables tables that enforce the policies. Confined to one thread.
 *
 * <p>The caller reports each change of a Kubernetes object. Changes of different objects may arrive in any order, and
 * may be reported twice. Unchanged parts of the compiled tables are the same Java objects as in the previous result.
 */
public final class PolicyState {
    /** The table that filters connections. */
    public static final TableName FILTER = AgentTable.POLICY.in(NftFamily.INET);
    /** The anti-spoofing table, which stops pods from using other source addresses than their own. */
    public static final TableName GUARD = AgentTable.POLICY.in(NftFamily.BRIDGE);

    /** The names of all possible tables. */
    public static final Set<TableName> TABLES = Set.copyOf(AgentTable.POLICY.names());

    /** The kinds of objects to watch, in all namespaces. */
    public enum Kind {
        NAMESPACE,
        POD,
        NETWORK_POLICY,
        CLUSTER_POLICY;

        public boolean isPolicy() {
            return this == NETWORK_POLICY || this == CLUSTER_POLICY;
        }

        /** Paths of the fields that are read, beside name, namespace and uid. */
        public List<String> fields() {
            return switch (this) {
                case NAMESPACE -> PodAndNamespaceReader.NAMESPACE_FIELDS;
                case POD -> PodAndNamespaceReader.POD_FIELDS;
                // An unknown field could make a rule narrower.
                case NETWORK_POLICY -> PolicyReader.FIELDS;
                case CLUSTER_POLICY -> List.of("spec");
            };
        }
    }

    /**
     * The result of a compilation.
     *
     * @param tables the tables that this node should have
     * @param released addresses that pods have given up since the last compilation, whose connections must be
     *     terminated
     */
    public record Desired(List<Table> tables, Set<InetAddress> released) {
        public Desired {
            tables = List.copyOf(tables);
            released = Set.copyOf(released);
        }
    }

    /**
     * Everything except pods from which a plan is compiled. Equal inputs give equal plans.
     *
     * @param objects the revision of namespaces, policies and containers
     * @param nodes the revision of the nodes; 0 while no policy selects nodes
     * @param bridges the addresses of the other nodes' bridges; none without cluster policies
     */
    private record Inputs(
            NodeInputs node,
            long objects,
            ClusterPolicySources clusterPolicies,
            long nodes,
            Set<InetAddress> bridges) {}

    /**
     * What follows from all cluster policies at one revision.
     *
     * @param patterns the patterns of all {@code domainNames}
     */
    private record ClusterPolicySummary(
            long revision, ClusterPolicySources sources, Set<DomainName> patterns, boolean selectsNodes) {}

    private final CompilerSettings settings;
    private final String node;
    private final PolicyObjectCache cluster = new PolicyObjectCache();
    private final ClusterNodes nodes;
    private final DnsAnswerCache learnt = new DnsAnswerCache();
    private final Set<Kind> listed = EnumSet.noneOf(Kind.class);
    private final NodePolicyCompiler compiler;
    private final PodSets podSets;

    private List<Range> own = List.of();
    private List<Range> network = List.of();
    private List<NodeSourceAddress> sources = List.of();
    private NameResolution resolution = NameResolution.NONE;
    private final Revision clusterPolicyChanges = new Revision();
    /** The {@link ClusterPolicySources#line} of each cluster policy. */
    private final Map<NamespacedName, String> clusterPolicyLines = clusterPolicyChanges.track(new TreeMap<>());

    private ClusterPolicySummary summary = new ClusterPolicySummary(0, ClusterPolicySources.NONE, Set.of(), false);
    /** Pod changes since the last compilation. */
    private List<PodChange> changes = new ArrayList<>();

    /** The pods of this node, and those that have one of its {@link #own} addresses. */
    private final Map<NamespacedName, ActivePod> relevant = new HashMap<>();

    private @Nullable Plan plan;
    private @Nullable Inputs inputsOfPlan;

    /** The inputs at the last call of {@link #revision}, and how often that method has found them changed. */
    private @Nullable Inputs lastInputs;

    private long inputChanges;

    public PolicyState(CompilerSettings settings) {
        node = settings.node();
        this.settings = settings;
        nodes = new ClusterNodes(node);
        compiler = new NodePolicyCompiler(settings, nodes);
        podSets = new PodSets(pod -> pod.node().equals(node));
    }

    public CompilerSettings settings() {
        return settings;
    }

    public void put(Namespace namespace) {
        cluster.put(namespace);
    }

    public void put(Pod pod) {
        cluster.put(pod);
    }

    public void put(NetworkPolicy policy) {
        cluster.put(policy);
    }

    /** Also takes the policy's {@link ClusterPolicySources#line}, which is saved for the next agent. */
    public void put(ClusterPolicy policy, String source) {
        cluster.put(policy);
        clusterPolicyLines.put(policy.name(), source);
    }

    /**
     * An object was deleted. For a namespace only the name matters. A new object with the same name is reported
     * afterwards.
     */
    public void deleted(Kind kind, NamespacedName name) {
        switch (kind) {
            case NAMESPACE -> cluster.removeNamespace(name.name());
            case POD -> cluster.removePod(name);
            case NETWORK_POLICY -> cluster.removeNetworkPolicy(name);
            case CLUSTER_POLICY -> {
                cluster.removeClusterPolicy(name);
                clusterPolicyLines.remove(name);
            }
        }
    }

    /** All objects of a kind have been listed. */
    public void listed(Kind kind) {
        listed.add(kind);
    }

    /**
     * Whether all kinds have been listed. Until then the compiled tables block all pods of this node, so the caller
     * should keep the tables of the previous agent, if there are any.
     */
    public boolean isComplete() {
        return listed.size() == Kind.values().length;
    }

    /** A container was attached. */
    public void attach(AttachedContainer attachment) {
        cluster.attach(attachment);
    }

    /** Replaces the uids of the pods that have each fixed address. No other pod's labels apply to such an address. */
    public void fixedAddresses(Map<InetAddress, Set<String>> uids) {
        cluster.setFixedAddresses(uids);
    }

    /** Another node has seen that a pod is gone. Its labels no longer apply, even if this node's watch lags. */
    public void podIsGone(NamespacedName name, String uid) {
        cluster.forgetPod(name, uid);
    }

    /** The container at this port of the bridge was detached. */
    public void detach(int link) {
        cluster.detach(link);
    }

    /**
     * Sets the ranges from which this node allocates pod addresses. Addresses in them without a known pod are blocked.
     */
    public void own(Collection<Range> addresses) {
        own = List.copyOf(addresses);
        settle();
        relevant.clear();
        cluster.activePods().forEach(this::noteRelevance);
    }

    /** Sets the pod network of the whole cluster. */
    public void network(Collection<Range> addresses) {
        network = List.copyOf(addresses);
    }

    /** Sets the source addresses with which other nodes reach local pods. */
    public void sources(List<NodeSourceAddress> nodesNow) {
        if (!sources.equals(nodesNow)) {
            sources = List.copyOf(nodesNow);
        }
    }

    /** The node sources, except those whose address now belongs to a pod. */
    private List<NodeSourceAddress> validSources() {
        List<NodeSourceAddress> valid = sources.stream()
                .filter(each -> cluster.at(each.bridgeAddress()).isEmpty())
                .toList();
        return valid.size() == sources.size() ? sources : valid;
    }

    /** Sets the labels and addresses of a node, which are empty if it was deleted. */
    public void node(String name, Map<String, String> labels, Collection<InetAddress> addresses) {
        nodes.put(name, labels, addresses);
    }

    /** Sets the addresses of the other nodes' bridges, with their names. */
    public void bridges(Map<InetAddress, String> all) {
        nodes.setBridges(all);
    }

    /**
     * Sets the addresses of all interfaces of this host. Only the evaluator needs them, to recognise connections between a
     * pod and its own node.
     */
    public void hostAddresses(Set<InetAddress> all) {
        nodes.setHostAddresses(all);
    }

    /** Returns the same object until a cluster policy changes. */
    public ClusterPolicySources clusterPolicySources() {
        return summary().sources();
    }

    /** Whether a policy has a {@code nodes} peer. */
    public boolean selectsNodes() {
        return summary().selectsNodes();
    }

    /** Whether a policy has {@code domainNames}. */
    public boolean hasDomainNames() {
        return !summary().patterns().isEmpty();
    }

    private ClusterPolicySummary summary() {
        if (summary.revision() != clusterPolicyChanges.number()) {
            List<ClusterPolicy> all = cluster.clusterPolicies();
            summary = new ClusterPolicySummary(
                    clusterPolicyChanges.number(),
                    new ClusterPolicySources(List.copyOf(clusterPolicyLines.values())),
                    all.stream()
                            .flatMap(policy -> policy.destinations(DomainName.class))
                            .collect(Collectors.toSet()),
                    all.stream().anyMatch(ClusterPolicy::selectsNodes));
        }
        return summary;
    }

    /** Sets how the addresses of domain names are learnt. */
    public void nameResolution(NameResolution how) {
        resolution = how;
    }

    /** Takes over the addresses in the previous agent's sets of domain names. Call it before the first compilation. */
    public void adoptNames(Collection<SetSpec> found, long now) {
        learnt.setPatterns(summary().patterns());
        learnt.adopt(found, now);
    }

    /** Records an answer to a pod, unless the pod is gone. */
    public void learn(DnsAnswer answer, long now) {
        cluster.at(answer.client())
                .ifPresent(client -> learnt.learn(client.pod().name(), answer, now));
    }

    /** The addresses of domain names. Each compilation includes their present sets. */
    public DnsAnswerCache learnt() {
        return learnt;
    }

    /**
     * A number that grows whenever {@link #compile} may give another result. The addresses of domain names do not count,
     * because they reach the kernel without a compilation.
     */
    public long revision() {
        Inputs now = inputs(Set.of(), sources);
        inputChanges += now.equals(lastInputs) ? 0 : 1;
        lastInputs = now;
        return inputChanges + cluster.podRevision();
    }

    private Inputs inputs(Set<NamespacedName> without, List<NodeSourceAddress> nodeSources) {
        return new Inputs(
                new NodeInputs(isComplete(), without, own, network, nodeSources, resolution),
                cluster.otherRevision(),
                clusterPolicySources(),
                selectsNodes() ? nodes.version() : 0,
                clusterPolicyLines.isEmpty() ? Set.of() : nodes.bridges());
    }

    /** The tables of this node. */
    public Desired compile() {
        return compile(Set.of());
    }

    /**
     * The tables without the rules of some policies.
     *
     * @param without policies that the kernel rejects; the pods that they isolate get no connections in that direction
     */
    public Desired compile(Set<NamespacedName> without) {
        settle();
        podSets.update(changes);
        Inputs inputs = inputs(Set.copyOf(without), validSources());
        if (plan == null || !inputs.equals(inputsOfPlan) || changes.stream().anyMatch(this::concernsPlan)) {
            plan = compiler.compile(cluster, podsOfPlan(), inputs.node());
            if (!clusterPolicyLines.isEmpty()) {
                plan.filter().add(Chain.of(clusterPolicySources().stamp(), List.of()));
            }
            podSets.keep(plan.filter().podSets(), cluster.activePods());
            learnt.setPatterns(summary().patterns());
            inputsOfPlan = inputs;
        }
        Set<InetAddress> released = released();
        changes = new ArrayList<>();
        List<Table> tables = new ArrayList<>();
        tables.add(table(plan));
        plan.guard().ifPresent(tables::add);
        return new Desired(tables, released);
    }

    /** The policies that apply to a pod of this node, as of the last compilation. */
    public Set<NamespacedName> inUse() {
        return plan == null ? Set.of() : Set.copyOf(plan.filter().policies());
    }

    private void settle() {
        for (PodChange change : cluster.collectChanges()) {
            changes.add(change);
            Optional.ofNullable(change.before())
                    .ifPresent(before -> relevant.remove(before.pod().name()));
            Optional.ofNullable(change.after()).ifPresent(this::noteRelevance);
        }
    }

    private void noteRelevance(ActivePod member) {
        if (isRelevant(member)) {
            relevant.put(member.pod().name(), member);
        }
    }

    private boolean isRelevant(ActivePod member) {
        return compiler.isLocal(member)
                || member.addresses().stream()
                        .map(FieldValue::address)
                        .anyMatch(address -> own.stream().anyMatch(range -> range.contains(address)));
    }

    /** The pods on which the plan depends. The others are only elements of sets. */
    private Collection<ActivePod> podsOfPlan() {
        Map<NamespacedName, ActivePod> all = new HashMap<>(relevant);
        for (AttachedContainer each : cluster.attachments()) {
            each.pod()
                    .flatMap(cluster::activePod)
                    .ifPresent(member -> all.put(member.pod().name(), member));
        }
        return all.values();
    }

    private boolean concernsPlan(PodChange change) {
        return concernsPlan(change.before()) || concernsPlan(change.after());
    }

    private boolean concernsPlan(@Nullable ActivePod member) {
        return member != null
                && (isRelevant(member)
                        || !cluster.attachments(member.pod().name()).isEmpty());
    }

    private Table table(Plan of) {
        Map<String, SetSpec> sets = new HashMap<>(of.filter().sets());
        podSets.specs(of.families()).forEach(set -> sets.put(set.name(), set));
        learnt.specs(of.names(), of.families()).forEach(set -> sets.put(set.name(), set));
        return new Table(FILTER, of.filter().counters(), sets, of.filter().chains());
    }

    private Set<InetAddress> released() {
        Set<InetAddress> released = new HashSet<>();
        for (PodChange each : changes) {
            ActivePod before = each.before();
            ActivePod after = each.after();
            if (before != null) {
                Set<InetAddress> gone = new HashSet<>(before.addresses());
                if (after != null && after.pod().uid().equals(before.pod().uid())) {
                    after.addresses().forEach(gone::remove);
                }
                if (before.pod().isLauncher()) {
                    gone.removeIf(address -> cluster.at(address)
                            .filter(next -> next.pod().hasGuestOf(before.pod()))
                            .isPresent());
                }
                released.addAll(gone);
            }
        }
        return released;
    }

    /** An evaluator for the events so far. */
    public PolicyEvaluator evaluator() {
        settle();
        Map<InetAddress, NodeSourceAddress> sourcesNow = new HashMap<>();
        for (NodeSourceAddress each : validSources()) {
            each.listed().forEach(address -> sourcesNow.put(address, each));
            sourcesNow.put(each.bridgeAddress(), each);
        }
        return new PolicyEvaluator(
                cluster,
                new PolicyEvaluator.Scope(
                        node, nodes, sourcesNow, Map.of(), network, settings.multicast(), learnt, isComplete()));
    }

    /** The errors in the cluster's policies. */
    public List<PolicyError> problems() {
        return Stream.<Policy>concat(cluster.clusterPolicies().stream(), cluster.policies().stream())
                .flatMap(policy -> policy.problems().stream())
                .toList();
    }
}
