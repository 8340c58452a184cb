package io.fastdp.policy;

import com.google.common.collect.Multimaps;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.policy.ConnectionVerdict.Miss;
import io.fastdp.policy.ConnectionVerdict.Reason;
import io.fastdp.policy.ConnectionVerdict.RuleName;
import io.fastdp.policy.ConnectionVerdict.Side;
import io.fastdp.policy.model.ClusterPolicy;
import io.fastdp.policy.model.ClusterPolicy.Tier;
import io.fastdp.policy.model.ClusterRule;
import io.fastdp.policy.model.ClusterRule.Action;
import io.fastdp.policy.model.DomainName;
import io.fastdp.policy.model.IpBlock;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.NetworkPolicy;
import io.fastdp.policy.model.NodeSelector;
import io.fastdp.policy.model.Pod;
import io.fastdp.policy.model.PodSelector;
import io.fastdp.policy.model.Policy;
import io.fastdp.policy.model.PolicyPeer;
import io.fastdp.policy.model.PolicyRule;
import io.fastdp.policy.model.PolicyRule.NamedPort;
import io.fastdp.policy.model.PolicyRule.PortRange;
import io.fastdp.policy.model.PolicyType;
import io.fastdp.policy.model.PortName;
import io.fastdp.policy.model.Protocol;
import io.fastdp.policy.names.DnsAnswerCache;
import io.fastdp.policy.table.Ranges.Range;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Decides whether network policies allow a connection, and why, directly from the cluster's objects. It does not use
 * the compiled nftables tables, whose verdicts must be the same. Works for any two endpoints, including pods on other
 * nodes. It reads the live {@link PolicyState} that created it, and is confined to that state's thread.
 */
public final class PolicyEvaluator {
    private final PolicyObjectCache cluster;
    private final Scope scope;
    /** Hypothetical policies that replace the cluster's, by namespace. */
    private final Map<String, List<NetworkPolicy>> assumed;
    /** In the order of evaluation, including hypothetical ones. */
    private final List<ClusterPolicy> clusterPolicies;

    /** The patterns that match the name of a recorded connection's destination. */
    private final List<DomainName> recordedNames;

    /** Whether the evaluator will judge so many connections that an index of the policies pays off. */
    private boolean isIndexed;

    /** By namespace. It is filled on demand. */
    private final Map<String, SubjectIndex> subjects = new HashMap<>();

    /**
     * The inputs besides the cluster's pods, namespaces and policies.
     *
     * @param node the name of this node
     * @param sources other nodes by all their addresses
     * @param forwarders the nodes that are assumed to forward connections instead of opening them, by their bridge addresses
     * @param network the pod network
     * @param isComplete whether all objects have been listed
     */
    record Scope(
            String node,
            ClusterNodes nodes,
            Map<InetAddress, NodeSourceAddress> sources,
            Map<InetAddress, NodeSourceAddress> forwarders,
            List<Range> network,
            MulticastMode multicast,
            DnsAnswerCache learnt,
            boolean isComplete) {
        Optional<String> nodeAt(InetAddress address) {
            return nodes.nodeAt(address)
                    .or(() -> Optional.ofNullable(sources.get(address)).map(NodeSourceAddress::node));
        }
    }

    PolicyEvaluator(PolicyObjectCache cluster, Scope scope) {
        this(cluster, scope, Map.of(), cluster.clusterPolicies(), List.of());
    }

    private PolicyEvaluator(
            PolicyObjectCache cluster,
            Scope scope,
            Map<String, List<NetworkPolicy>> assumed,
            List<ClusterPolicy> clusterPolicies,
            List<DomainName> recordedNames) {
        this.recordedNames = recordedNames;
        this.clusterPolicies = clusterPolicies;
        this.cluster = cluster;
        this.scope = scope;
        this.assumed = assumed;
    }

    /** If one end is a group, the verdict is whether the other end may send to it, or receive from it. */
    public ConnectionVerdict explain(AttemptedConnection flow) {
        return new ConnectionVerdict(side(PolicyType.EGRESS, flow, false), side(PolicyType.INGRESS, flow, false));
    }

    /** Like {@link #explain}, for a destination that stands for one host even if it is a broadcast address. */
    public ConnectionVerdict explainUnicast(AttemptedConnection flow) {
        return new ConnectionVerdict(side(PolicyType.EGRESS, flow, true), side(PolicyType.INGRESS, flow, true));
    }

    /**
     * An evaluator for connections that other nodes forward and masquerade to their bridge address. An {@code ipBlock}
     * must then contain that address, unless it {@linkplain IpBlock#includesForwarded includes such connections}.
     */
    public PolicyEvaluator ofForwarded() {
        return withSources(Map.of(), scope.sources());
    }

    /** Like {@link #ofForwarded}, for the connections that this node masquerades to the address of its own bridge. */
    public PolicyEvaluator ofForwardedHere(InetAddress bridge) {
        return fromNode(scope.node(), bridge).ofForwarded();
    }

    /**
     * An evaluator for a recorded connection from a node's bridge, whose address may have changed since. If that node is
     * gone, this one stands in for it.
     */
    public PolicyEvaluator fromNode(String node, InetAddress bridge) {
        List<InetAddress> listed = scope.nodes().addressesOf(node);
        List<InetAddress> present = (listed.isEmpty() ? scope.nodes().addressesOf(scope.node()) : listed)
                .stream().filter(bridge.getClass()::isInstance).limit(1).toList();
        List<InetAddress> addresses = scope.sources().values().stream()
                .filter(each -> each.node().equals(node) && bridge.getClass().isInstance(each.bridgeAddress()))
                .findFirst()
                .map(NodeSourceAddress::listed)
                .orElse(present);
        return withSources(Map.of(bridge, new NodeSourceAddress(node, bridge, addresses)), Map.of());
    }

    private PolicyEvaluator withSources(
            Map<InetAddress, NodeSourceAddress> sources, Map<InetAddress, NodeSourceAddress> forwarders) {
        return new PolicyEvaluator(
                cluster,
                new Scope(
                        scope.node(),
                        scope.nodes(),
                        sources,
                        forwarders,
                        scope.network(),
                        scope.multicast(),
                        scope.learnt(),
                        scope.isComplete()),
                assumed,
                clusterPolicies,
                recordedNames);
    }

    /**
     * An evaluator with the same policies for a recorded connection, whose pods may be gone.
     *
     * @param domainName the name under which the source had looked up the destination
     */
    public PolicyEvaluator among(List<Pod> pods, Optional<String> domainName) {
        Map<String, List<NetworkPolicy>> theirs = new HashMap<>();
        Multimaps.index(pods, pod -> pod.name().namespace())
                .asMap()
                .forEach((namespace, all) -> theirs.put(namespace, candidates(namespace, all)));
        return new PolicyEvaluator(
                cluster.withOnly(pods),
                scope,
                theirs,
                clusterPolicies,
                domainName.map(DomainName::matching).orElse(List.of()));
    }

    private List<NetworkPolicy> candidates(String namespace, Collection<Pod> pods) {
        return subjects.computeIfAbsent(namespace, any -> new SubjectIndex(policies(namespace)))
                .candidates(pods);
    }

    /**
     * An evaluator that assumes these additional policies; one with an existing name replaces that policy. It is made
     * for judging many connections, and may be kept for later tasks of the state's thread. It may then miss later changes of policies.
     */
    public PolicyEvaluator with(Collection<? extends Policy> more) {
        Map<String, Map<NamespacedName, NetworkPolicy>> all = new HashMap<>();
        Map<NamespacedName, ClusterPolicy> ofCluster = new HashMap<>();
        clusterPolicies.forEach(each -> ofCluster.put(each.name(), each));
        for (Policy each : more) {
            switch (each) {
                case NetworkPolicy policy ->
                    all.computeIfAbsent(policy.name().namespace(), this::byName).put(policy.name(), policy);
                case ClusterPolicy policy -> ofCluster.put(policy.name(), policy);
            }
        }
        Map<String, List<NetworkPolicy>> lists = new HashMap<>(assumed);
        all.forEach((namespace, policies) -> lists.put(namespace, List.copyOf(policies.values())));
        PolicyEvaluator assuming = new PolicyEvaluator(
                cluster,
                scope,
                lists,
                ofCluster.values().stream().sorted(ClusterPolicy.ORDER).toList(),
                recordedNames);
        assuming.isIndexed = true;
        return assuming;
    }

    private Map<NamespacedName, NetworkPolicy> byName(String namespace) {
        Map<NamespacedName, NetworkPolicy> all = new TreeMap<>();
        policies(namespace).forEach(policy -> all.put(policy.name(), policy));
        return all;
    }

    private List<NetworkPolicy> policies(String namespace) {
        List<NetworkPolicy> other = assumed.get(namespace);
        return other == null ? cluster.policies(namespace) : other;
    }

    /** Whether all policies, pods and namespaces have been listed; until then an explanation may lack some. */
    public boolean isComplete() {
        return scope.isComplete();
    }

    /** The name of this node. */
    public String node() {
        return scope.node();
    }

    /** The name of the node that has an address. */
    public Optional<String> nodeAt(InetAddress address) {
        return scope.nodeAt(address);
    }

    /** The pods that match, sorted by name. Active pods have only the addresses that they own. */
    public List<Pod> pods(Predicate<Pod> wanted) {
        return cluster.pods(wanted);
    }

    /** The policies that isolate a pod in one direction. */
    public List<NetworkPolicy> isolating(Pod pod, PolicyType type) {
        String namespace = pod.name().namespace();
        return (isIndexed ? candidates(namespace, List.of(pod)) : policies(namespace))
                .stream()
                        .filter(policy -> policy.rules(type).isPresent()
                                && policy.subjects().matches(pod.labels()))
                        .toList();
    }

    /** The cluster policies that have rules for a pod in one direction, in the order of evaluation. */
    public List<ClusterPolicy> applying(NamespacedName pod, PolicyType type) {
        Optional<ActivePod> member = cluster.activePod(pod);
        return clusterPolicies.stream()
                .filter(policy -> !policy.rules(type).isEmpty()
                        && member.filter(it -> it.matches(policy.subjects())).isPresent())
                .toList();
    }

    /** Whether an address belongs to a local container whose policies are not known yet. */
    public boolean isUnknown(InetAddress address) {
        return cluster.isUnknown(address);
    }

    /** The policies of both kinds that apply to the pod with an address, in either direction. */
    public Set<NamespacedName> policiesAt(InetAddress address) {
        Set<NamespacedName> names = new TreeSet<>();
        cluster.at(address).map(ActivePod::pod).ifPresent(pod -> {
            for (PolicyType type : PolicyType.values()) {
                isolating(pod, type).forEach(policy -> names.add(policy.name()));
                applying(pod.name(), type).forEach(policy -> names.add(policy.name()));
            }
        });
        return names;
    }

    /** Whether a rule with {@code domainNames} applies to a pod. */
    public boolean hasNameRules(NamespacedName pod) {
        return applying(pod, PolicyType.EGRESS).stream().anyMatch(ClusterPolicy::hasDomainNames);
    }

    /** The name for which DNS gave an address to a pod. This node sees only the answers to its own pods with rules by name. */
    public Optional<String> domainNameOf(NamespacedName pod, InetAddress address) {
        return scope.learnt().nameOf(pod, address);
    }

    /** The addresses that DNS gave to such a pod for a name, with the latest first. */
    public List<InetAddress> addressesOf(NamespacedName pod, DomainName name) {
        return scope.learnt().addressesOf(pod, name.pattern());
    }

    /** For a policy that does not allow a connection, which conditions of each rule match. */
    public List<Miss> misses(NetworkPolicy policy, PolicyType type, AttemptedConnection flow) {
        InetAddress other = type == PolicyType.EGRESS ? flow.destination() : flow.source();
        return policy.rules(type).orElse(List.of()).stream()
                .map(rule -> new Miss(
                        new RuleName(policy.name(), type, rule.index()),
                        allowsPeer(rule, type, other),
                        allowsPort(rule, flow)))
                .toList();
    }

    /** The node of the pod that has an address; empty if no pod has it. */
    public Optional<String> nodeOf(InetAddress address) {
        return cluster.at(address).map(member -> member.pod().node());
    }

    /** Whether an address is that of a multicast group, or a broadcast address. */
    public boolean isGroup(InetAddress address) {
        return multicastRules().isGroup(address);
    }

    /** Whether a pod may send, or receive, multicast and broadcast. */
    public Side multicast(NamespacedName pod, PolicyType type) {
        return cluster.activePod(pod)
                .map(member -> multicast(member, type))
                .orElseGet(() -> side(type, Reason.UNKNOWN_POD, Optional.empty()));
    }

    private Side multicast(ActivePod member, PolicyType type) {
        List<NamespacedName> isolating =
                isolating(member.pod(), type).stream().map(NetworkPolicy::name).toList();
        return multicastRules()
                .side(member, type, isolating, applying(member.pod().name(), type));
    }

    private MulticastRules multicastRules() {
        return new MulticastRules(scope.multicast(), scope.network());
    }

    private Side side(PolicyType type, AttemptedConnection flow, boolean isUnicast) {
        boolean isSource = type == PolicyType.EGRESS;
        InetAddress own = isSource ? flow.source() : flow.destination();
        InetAddress other = isSource ? flow.destination() : flow.source();
        Optional<ActivePod> subject = cluster.at(own);
        if (subject.isEmpty() || cluster.isUnknown(own)) {
            return side(type, cluster.isUnknown(own) ? Reason.UNKNOWN_POD : Reason.NO_POD, subject);
        }
        if (!isUnicast && isGroup(other)) {
            return multicast(subject.get(), type);
        }
        Pod pod = subject.get().pod();
        boolean isOwnNode = scope.nodeAt(other).filter(pod.node()::equals).isPresent();
        if (isOwnNode && !isSource) {
            return side(type, Reason.OWN_NODE, subject);
        }
        List<NetworkPolicy> isolating = isolating(pod, type);
        List<ClusterMatch> matches = clusterMatches(pod.name(), type, flow, !isolating.isEmpty());
        Action action = matches.isEmpty() ? Action.PASS : matches.getLast().action();
        Optional<RuleName> rule = Optional.empty();
        Reason reason;
        if (action != Action.PASS) {
            reason = action == Action.ACCEPT ? Reason.ACCEPTED : Reason.DENIED;
        } else if (own.equals(other)) {
            reason = Reason.SAME_POD;
        } else if (isOwnNode) {
            reason = Reason.OWN_NODE;
        } else if (isolating.isEmpty()) {
            reason = Reason.NOT_ISOLATED;
        } else {
            rule = isolating.stream()
                    .flatMap(policy -> policy.rules(type).orElse(List.of()).stream()
                            .filter(each -> allowsPeer(each, type, other) && allowsPort(each, flow))
                            .map(each -> new RuleName(policy.name(), type, each.index())))
                    .findFirst();
            reason = rule.isPresent() ? Reason.RULE : Reason.NO_RULE;
        }
        // Where a cluster policy or the exemption of the node decides, the pod's isolation plays no part.
        List<NamespacedName> names = action != Action.PASS || reason == Reason.OWN_NODE
                ? List.of()
                : isolating.stream().map(NetworkPolicy::name).toList();
        return new Side(type, reason, Optional.of(pod.name()), names, rule, matches);
    }

    private static Side side(PolicyType type, Reason reason, Optional<ActivePod> pod) {
        return new Side(type, reason, pod.map(each -> each.pod().name()), List.of(), Optional.empty(), List.of());
    }

    /** The first match of each tier that the connection reaches. */
    private List<ClusterMatch> clusterMatches(
            NamespacedName pod, PolicyType type, AttemptedConnection flow, boolean isIsolated) {
        if (clusterPolicies.isEmpty()) {
            return List.of();
        }
        List<ClusterPolicy> applying = applying(pod, type);
        List<ClusterMatch> matches = new ArrayList<>();
        for (Tier tier : isIsolated ? List.of(Tier.ADMIN) : List.of(Tier.values())) {
            if (matches.stream().allMatch(each -> each.action() == Action.PASS)) {
                applying.stream()
                        .filter(policy -> policy.tier() == tier)
                        .flatMap(policy -> policy.rules(type).stream()
                                .flatMap(rule -> match(pod, policy, type, rule, flow).stream()))
                        .findFirst()
                        .ifPresent(matches::add);
            }
        }
        return List.copyOf(matches);
    }

    private Optional<ClusterMatch> match(
            NamespacedName pod, ClusterPolicy policy, PolicyType type, ClusterRule rule, AttemptedConnection flow) {
        InetAddress other = type == PolicyType.EGRESS ? flow.destination() : flow.source();
        PolicyRule conditions = rule.match();
        boolean hasPort = allowsPort(conditions, flow);
        boolean isMatch = hasPort
                && (allowsPeer(conditions, type, other)
                        || conditions.peers().stream()
                                .anyMatch(peer -> peer instanceof DomainName name
                                        && (recordedNames.contains(name)
                                                || scope.learnt().allows(name, pod, other))));
        boolean mayHavePort = hasPort
                || (type == PolicyType.EGRESS && conditions.ports().stream().anyMatch(NamedPort.class::isInstance));
        return isMatch || (mayHavePort && rule.deniesUnknownPeers() && isUnknownPeer(other))
                ? Optional.of(ClusterMatch.of(policy, type, rule, !isMatch))
                : Optional.empty();
    }

    /** Whether an address of the pod network belongs to no known pod or node. */
    public boolean isUnknownPeer(InetAddress address) {
        return cluster.at(address).flatMap(ActivePod::namespace).isEmpty()
                && scope.network().stream().anyMatch(range -> range.contains(FieldValue.address(address)))
                && scope.nodes().bridgeAt(address).isEmpty()
                && scope.nodes().nodeAt(address).filter(scope.node()::equals).isEmpty();
    }

    private boolean allowsPeer(PolicyRule rule, PolicyType type, InetAddress peer) {
        return rule.peers().isEmpty() || rule.peers().stream().anyMatch(each -> matches(each, type, peer));
    }

    private boolean allowsPort(PolicyRule rule, AttemptedConnection flow) {
        return rule.ports().isEmpty() || rule.ports().stream().anyMatch(each -> matches(each, flow));
    }

    private boolean matches(PolicyPeer peer, PolicyType type, InetAddress address) {
        return switch (peer) {
            case IpBlock block -> type == PolicyType.EGRESS ? block.contains(address) : matchesSource(block, address);
            case NodeSelector selector -> scope.nodes().matches(selector, address);
            case PodSelector selector ->
                cluster.at(address).filter(pod -> pod.matches(selector)).isPresent();
            case DomainName _ -> false;
        };
    }

    private boolean matchesSource(IpBlock block, InetAddress address) {
        NodeSourceAddress node = scope.sources().get(address);
        NodeSourceAddress forwarder =
                block.includesForwarded() ? scope.forwarders().get(address) : null;
        return node != null
                ? node.isIn(block)
                : block.contains(address) || (forwarder != null && forwarder.isIn(block));
    }

    private boolean matches(PolicyRule.Ports ports, AttemptedConnection flow) {
        return switch (ports) {
            case PortRange(Protocol protocol, int first, int last) ->
                protocol.number() == flow.protocol() && first <= flow.port() && flow.port() <= last;
            case NamedPort(PortName name) ->
                name.protocol().number() == flow.protocol()
                        && cluster.at(flow.destination()).stream()
                                .anyMatch(member -> member.pod().ports().contains(new Pod.Port(name, flow.port())));
        };
    }
}
