package io.fastdp.policy;

import io.fastdp.policy.ConnectionVerdict.Miss;
import io.fastdp.policy.ConnectionVerdict.Reason;
import io.fastdp.policy.ConnectionVerdict.RuleName;
import io.fastdp.policy.ConnectionVerdict.Side;
import io.fastdp.policy.model.IpBlock;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.NetworkPolicy;
import io.fastdp.policy.model.Pod;
import io.fastdp.policy.model.PodSelector;
import io.fastdp.policy.model.PolicyPeer;
import io.fastdp.policy.model.PolicyRule;
import io.fastdp.policy.model.PolicyRule.NamedPort;
import io.fastdp.policy.model.PolicyRule.PortRange;
import io.fastdp.policy.model.PolicyType;
import java.net.InetAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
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

    /**
     * The inputs besides the cluster's pods, namespaces and policies.
     *
     * @param node the name of this node
     * @param nodes the names of nodes by their addresses
     * @param sources other nodes by all their addresses
     * @param isComplete whether all objects have been listed
     */
    record Scope(
            String node,
            Map<InetAddress, String> nodes,
            Map<InetAddress, NodeSourceAddress> sources,
            boolean isComplete) {
        Optional<String> nodeAt(InetAddress address) {
            return Optional.ofNullable(nodes.get(address))
                    .or(() -> Optional.ofNullable(sources.get(address)).map(NodeSourceAddress::node));
        }
    }

    PolicyEvaluator(PolicyObjectCache cluster, Scope scope) {
        this(cluster, scope, Map.of());
    }

    private PolicyEvaluator(PolicyObjectCache cluster, Scope scope, Map<String, List<NetworkPolicy>> assumed) {
        this.cluster = cluster;
        this.scope = scope;
        this.assumed = assumed;
    }

    public ConnectionVerdict explain(AttemptedConnection flow) {
        return new ConnectionVerdict(side(PolicyType.EGRESS, flow), side(PolicyType.INGRESS, flow));
    }

    /**
     * An evaluator for connections that other nodes forward and masquerade to their bridge address. An {@code ipBlock}
     * must then contain that address; the node's other addresses do not count.
     */
    public PolicyEvaluator ofForwarded() {
        return new PolicyEvaluator(
                cluster, new Scope(scope.node(), scope.nodes(), Map.of(), scope.isComplete()), assumed);
    }

    /** An evaluator that assumes these additional policies; one with an existing name replaces that policy. */
    public PolicyEvaluator with(Collection<NetworkPolicy> more) {
        Map<String, Map<NamespacedName, NetworkPolicy>> all = new HashMap<>();
        for (NetworkPolicy each : more) {
            all.computeIfAbsent(each.name().namespace(), this::byName).put(each.name(), each);
        }
        Map<String, List<NetworkPolicy>> lists = new HashMap<>(assumed);
        all.forEach((namespace, policies) -> lists.put(namespace, List.copyOf(policies.values())));
        return new PolicyEvaluator(cluster, scope, lists);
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
        return policies(pod.name().namespace()).stream()
                .filter(policy ->
                        policy.rules(type).isPresent() && policy.subjects().matches(pod.labels()))
                .toList();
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

    /**
     * The tracked connections that must be terminated after a change.
     *
     * @param tracked with their endpoints as this node sees them
     * @param strict whether to terminate connections that policies no longer allow; otherwise they continue
     * @param released addresses that pods have given up, whose next owner must not inherit their connections
     */
    public List<AttemptedConnection> ended(
            Collection<AttemptedConnection> tracked, boolean strict, Set<InetAddress> released) {
        return tracked.stream()
                .filter(flow -> released.contains(flow.source())
                        || released.contains(flow.destination())
                        || (strict && !explain(flow).allowed()))
                .toList();
    }

    /** The node of the pod that has an address; empty if no pod has it. */
    public Optional<String> nodeOf(InetAddress address) {
        return cluster.at(address).map(member -> member.pod().node());
    }

    private Side side(PolicyType type, AttemptedConnection flow) {
        boolean isSource = type == PolicyType.EGRESS;
        InetAddress own = isSource ? flow.source() : flow.destination();
        InetAddress other = isSource ? flow.destination() : flow.source();
        Optional<ActivePod> subject = cluster.at(own);
        if (subject.isEmpty()) {
            return side(type, cluster.isUnknown(own) ? Reason.UNKNOWN_POD : Reason.NO_POD, subject);
        }
        ActivePod member = subject.get();
        List<NetworkPolicy> isolating = isolating(member.pod(), type);
        List<NamespacedName> names = isolating.stream().map(NetworkPolicy::name).toList();
        if (own.equals(other)) {
            return new Side(type, Reason.SAME_POD, Optional.of(member.pod().name()), names, Optional.empty());
        }
        if (scope.nodeAt(other).filter(member.pod().node()::equals).isPresent()) {
            return side(type, Reason.OWN_NODE, subject);
        }
        if (isolating.isEmpty()) {
            return side(type, Reason.NOT_ISOLATED, subject);
        }
        Optional<RuleName> rule = isolating.stream()
                .flatMap(policy -> policy.rules(type).orElse(List.of()).stream()
                        .filter(each -> allowsPeer(each, type, other) && allowsPort(each, flow))
                        .map(each -> new RuleName(policy.name(), type, each.index())))
                .findFirst();
        return new Side(
                type,
                rule.isPresent() ? Reason.RULE : Reason.NO_RULE,
                Optional.of(member.pod().name()),
                names,
                rule);
    }

    private static Side side(PolicyType type, Reason reason, Optional<ActivePod> pod) {
        return new Side(type, reason, pod.map(each -> each.pod().name()), List.of(), Optional.empty());
    }

    private boolean allowsPeer(PolicyRule rule, PolicyType type, InetAddress peer) {
        return rule.peers().isEmpty() || rule.peers().stream().anyMatch(each -> matches(each, type, peer));
    }

    private boolean allowsPort(PolicyRule rule, AttemptedConnection flow) {
        return rule.ports().isEmpty() || rule.ports().stream().anyMatch(each -> matches(each, flow));
    }

    private boolean matches(PolicyPeer peer, PolicyType type, InetAddress address) {
        if (peer instanceof IpBlock block) {
            NodeSourceAddress node =
                    type == PolicyType.INGRESS ? scope.sources().get(address) : null;
            return node == null ? block.contains(address) : node.isIn(block);
        }
        return peer instanceof PodSelector selector
                && cluster.at(address).filter(pod -> pod.matches(selector)).isPresent();
    }

    private boolean matches(PolicyRule.Ports ports, AttemptedConnection flow) {
        if (ports instanceof PortRange range) {
            return range.protocol().number() == flow.protocol()
                    && range.first() <= flow.port()
                    && flow.port() <= range.last();
        }
        return ports instanceof NamedPort named
                && named.name().protocol().number() == flow.protocol()
                && cluster.at(flow.destination()).stream()
                        .flatMap(pod -> pod.pod().ports().stream())
                        .anyMatch(port -> port.name().equals(named.name()) && port.number() == flow.port());
    }
}
