package io.fastdp.policy.enforcement;

import com.google.common.base.Suppliers;
import io.fastdp.base.json.JsonField;
import io.fastdp.kubernetes.objects.PodObject;
import io.fastdp.kubernetes.watch.ClusterObject;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.nft.NftEvent;
import io.fastdp.policy.ClusterPolicySources;
import io.fastdp.policy.PolicyEvaluator;
import io.fastdp.policy.PolicyState;
import io.fastdp.policy.PolicyState.Kind;
import io.fastdp.policy.blocked.BlockReason;
import io.fastdp.policy.blocked.BlockedPort;
import io.fastdp.policy.blocked.DenyRule;
import io.fastdp.policy.blocked.DropExplainer;
import io.fastdp.policy.conntrack.ForbiddenConnectionTerminator;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.PodAndNamespaceReader;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The state machine of network policy enforcement on a node. It decides whether this agent enforces policies, is idle
 * because the cluster has none, or defers to Weave Net's policy controller. It updates nftables accordingly. Confined
 * to one thread; blocks on netlink.
 *
 * <p>After a restart, the nftables tables of the previous agent process stay in force until the API server has listed
 * all policies, pods, namespaces and nodes. While the cluster has no policies, the agent watches only for new ones.
 */
final class PolicyEnforcer implements PodAdmissionQueue.Gate, Closeable {
    /**
     * How long a new container waits for the API server to list its pod. After that it starts with its traffic blocked.
     */
    private static final Duration POD_LISTING_TIMEOUT = Duration.ofSeconds(2);

    private final String node;
    private final PodNetworkTracker network;
    private final NameLearner names;
    private final PolicyState state;
    private final PolicyTables tables;
    private final TableWriter writer;
    private final ForbiddenConnectionTerminator forbidden;
    private final PodPortMapper containers;
    private final NpcHandover handover;
    private final EnforcementPreconditions preconditions;
    private final NodeSourceTracker others;

    private final WatchStatus lists = new WatchStatus();
    /** The previous agent's rules, while they are in force. */
    private InheritedRules inherited = InheritedRules.NONE;

    private boolean areContainersListed;
    private boolean needsPods;
    /** Whether explanations were requested, which need pods. */
    private boolean wasQueried;

    private Optional<Boolean> knowsController = Optional.empty();
    private Phase phase = Phase.WAITING;
    /** Whether something has changed since the kernel was updated. */
    private boolean isDirty = true;

    private boolean hasTables = true;
    private final PolicyErrorReporter errors;
    /** All policies with their uids. */
    private final Map<NamespacedName, String> policies = new HashMap<>();

    PolicyEnforcer(
            PolicyState state,
            PolicyHost.Network host,
            PolicyTables tables,
            TableWriter writer,
            ForbiddenConnectionTerminator forbidden,
            NameLearner names,
            NpcHandover handover,
            PolicyErrorReporter errors) {
        this.node = state.settings().node();
        this.network = new PodNetworkTracker(host, state);
        this.state = state;
        this.tables = tables;
        this.forbidden = forbidden;
        this.writer = writer;
        this.names = names;
        this.containers = new PodPortMapper(state);
        this.others = new NodeSourceTracker(host, state);
        this.handover = handover;
        this.errors = errors;
        this.preconditions = new EnforcementPreconditions(host, tables, errors);
        this.needsPods = !state.settings().allowMulticast(); // multicast must be blocked even if there are no policies
    }

    /** Records what the previous agent has left in the kernel. Call it before the first {@link #sync}. */
    void inherit(InheritedRules rules) {
        inherited = rules;
        names.inherit(rules.dnsServers());
    }

    /** Adds or updates an object. */
    void changed(Kind kind, NamespacedName name, ClusterObject object) {
        isDirty = true;
        if (kind == Kind.POD) {
            PodObject pod = object.as(PodObject.class);
            if (pod.spec().nodeName().equals(node)) {
                containers.put(PodAndNamespaceReader.pod(pod));
                handover.put(name, !pod.hasTerminated() && pod.containerNames().contains(PolicyAgent.OTHER_CONTROLLER));
            }
        } else if (kind == Kind.POLICY) {
            policies.put(name, object.uid());
            errors.changed();
            writer.changed(name);
        }
        state.changed(kind, object.fields());
    }

    /** Removes an object. */
    void deleted(Kind kind, NamespacedName name) {
        isDirty = true;
        if (kind == Kind.POD) {
            containers.remove(name);
            handover.remove(name);
        }
        if (kind == Kind.POLICY) {
            policies.remove(name);
            errors.changed();
            writer.changed(name);
        }
        state.deleted(kind, name);
    }

    /** All objects of a kind have been received. */
    void listed(Kind kind) {
        isDirty |= lists.add(kind);
        state.listed(kind);
    }

    /**
     * Handles a policy that cannot be read. Its last version stays in force; without one, all pods of its namespace are
     * isolated. Of a cluster policy, not even the Deny rules are known then, and it is only reported.
     */
    void unreadable(NamespacedName policy, String why) {
        if (policies.containsKey(policy)) {
            errors.unreadable(policy, why, policies);
        } else if (!policy.name().isEmpty()) {
            Object metadata = Map.of("namespace", policy.namespace(), "name", policy.name());
            Object spec = Map.of("podSelector", "unreadable", "policyTypes", List.of("Ingress", "Egress"));
            changed(Kind.POLICY, policy, ClusterObject.of(JsonField.root(Map.of("metadata", metadata, "spec", spec))));
        }
    }

    /** Records why the watch of a kind fails; the reason is blank if it has recovered. */
    void away(Kind kind, String reason) {
        lists.away(kind, reason);
    }

    /** Records why the API server refuses to list cluster policies; the reason is blank if it no longer does. */
    void clusterPoliciesForbidden(String reason) {
        lists.clusterPoliciesForbidden(reason);
    }

    /** Replaces the labels and addresses of a node; none if it is gone. */
    void node(String name, Map<String, String> labels, Collection<InetAddress> all, Collection<InetAddress> internal) {
        isDirty |= state.node(name, labels, all);
        others.put(name, internal);
    }

    /** All nodes have been received. */
    void nodesListed() {
        isDirty |= lists.nodesListed();
    }

    /** Records why the watch of nodes fails; the reason is blank if it has recovered. */
    void nodesAway(String reason) {
        isDirty |= phase == Phase.WAITING;
        lists.nodesAway(reason);
    }

    /** Applies what the API server has said about the DNS Service. */
    void updateNames(Consumer<NameLearner> change) {
        isDirty = true;
        change.accept(names);
    }

    /** Replaces the list of containers on the bridge. */
    void containersChanged(List<ContainerBridgePort> all) {
        isDirty = true;
        containers.listed(all);
    }

    /** Applies what the nodes have said about fixed addresses. */
    void update(Consumer<PolicyState> change) {
        isDirty = true;
        change.accept(state);
    }

    /** All attached containers have been listed. */
    void containersListed() {
        isDirty = true;
        areContainersListed = true;
    }

    /** Records whether another controller has or had chains on this host. */
    void knowsController(boolean known) {
        isDirty = true;
        knowsController = Optional.of(known);
    }

    /** Handles nftables change notifications, to detect changes by other programs. */
    void onNftEvents(List<NftEvent> events) {
        writer.onNftEvents(events);
    }

    /** Whether the kernel must be updated. */
    boolean isDirty() {
        return isDirty || writer.hasForeignChanges() || (isEnforcing() && names.isDirty());
    }

    /** The periodic check: polls the parts that send no notifications, and retries what is due. */
    void check() throws IOException {
        errors.sendNextEvent();
        if (phase == Phase.ENFORCING) {
            isDirty |= preconditions.check();
            preconditions.report(state.inUse(), policies);
            isDirty |= writer.retry();
            isDirty |= others.refresh();
            if (forbidden.isDue()) {
                forbidden.end(evaluator(), containers::isKnown);
            }
            isDirty |= network.isStale();
            isDirty |= names.check();
            handover.setHooks(NpcHandover.HookState.NPC_REMOVED);
        } else if (phase == Phase.OTHER) {
            isDirty |= handover.setHooks(NpcHandover.HookState.TO_NPC) && hasTables;
        } else if (phase == Phase.IDLE) {
            handover.setHooks(NpcHandover.HookState.BYPASS_NPC);
        }
    }

    /** Prepares for another controller that starts after this agent. */
    void handOver() {
        handover.expect();
        isDirty = true;
    }

    /** Whether tables of this agent or its predecessor are in force. */
    boolean hasTables() {
        return hasTables;
    }

    /** Forces the next {@link #sync} to recompute the tables. */
    void markDirty() {
        isDirty = true;
    }

    /**
     * Updates the kernel.
     *
     * @throws NetlinkException the kernel is unchanged, and the call must be repeated
     */
    void sync() throws NetlinkException {
        isDirty |= isEnforcing() && isDirty();
        writer.repair(isEnforcing());
        if (isDirty) {
            phase = next();
            inherited = phase == Phase.WAITING ? inherited : InheritedRules.NONE;
            isDirty = false;
        }
    }

    private Phase next() throws NetlinkException {
        if (!lists.has(Kind.POLICY)) {
            return Phase.WAITING;
        }
        if (!needsPods) {
            if (policies.isEmpty() && knowsController.isEmpty()) {
                return Phase.WAITING;
            }
            if (policies.isEmpty() && !knowsController.get()) {
                state.compile(); // discards the list of changes
                withdraw();
                return Phase.IDLE;
            }
            needsPods = true;
        }
        if (!state.isComplete()
                || lists.awaitsNodes(needsNodes())
                || names.awaitsDnsService()
                || !areContainersListed) {
            return Phase.WAITING;
        }
        if (handover.other().isPresent()) {
            knowsController = Optional.of(true);
            state.compile(); // discards the list of changes
            if (handover.setHooks(NpcHandover.HookState.TO_NPC)) {
                withdraw();
            }
            return Phase.OTHER;
        }
        enforce();
        return Phase.ENFORCING;
    }

    private boolean needsNodes() {
        return state.selectsNodes() || inherited.matchesNodes();
    }

    private void withdraw() throws NetlinkException {
        names.close();
        if (hasTables) {
            tables.delete();
            hasTables = false;
        }
    }

    private void enforce() throws NetlinkException {
        network.refresh();
        others.refresh();
        preconditions.check();
        names.prepare();
        hasTables = true;
        writer.write();
        forbidden.changed();
        errors.find(state, writer.refused(), policies);
    }

    /** Whether pods and other objects that policies depend on must be watched. */
    boolean needsPods() {
        return needsPods || wasQueried;
    }

    boolean needsDnsService() {
        return names.needsDnsService();
    }

    /** An evaluator with the present knowledge, including all addresses of this host. */
    PolicyEvaluator evaluator() throws SocketException {
        isDirty |= !needsPods();
        wasQueried = true;
        others.readHostAddresses();
        return state.evaluator();
    }

    /** Whether this agent enforces policies, rather than another controller. */
    boolean isEnforcing() {
        return phase == Phase.ENFORCING;
    }

    /** Whether another controller has run on this node, as its pod or its chains showed. */
    boolean hadController() {
        return knowsController.orElse(false);
    }

    /** The cluster policies that the kernel enforces; empty while that is not known. */
    Optional<ClusterPolicySources> clusterPolicies() {
        return isCurrent() ? Optional.of(state.clusterPolicySources()) : Optional.empty();
    }

    /** Whether the cluster has no policies. */
    boolean isIdle() {
        return phase == Phase.IDLE;
    }

    /** Explains why packets were dropped, by the present policies. */
    DropExplainer explainer() {
        return new BlockReason(Suppliers.memoize(this::evaluatorForLog), containers::pod, writer.refused());
    }

    private PolicyEvaluator evaluatorForLog() {
        try {
            return evaluator();
        } catch (SocketException e) {
            return state.evaluator(); // with the addresses that this host had before
        }
    }

    @Override
    public boolean isCurrent() {
        return phase != Phase.WAITING && !isDirty();
    }

    @Override
    public boolean mayStart(int port, Duration waited) throws IOException {
        if (phase == Phase.WAITING) {
            return false;
        }
        List<InetAddress> itsAddresses = containers.addresses(port);
        if (phase != Phase.ENFORCING || itsAddresses.isEmpty()) {
            return true;
        }
        Set<NamespacedName> isolating = new HashSet<>();
        boolean isUnknown = false;
        PolicyEvaluator evaluator = state.evaluator();
        for (InetAddress address : itsAddresses) {
            isUnknown |= evaluator.isUnknown(address);
            isolating.addAll(evaluator.policiesAt(address));
        }
        if (isUnknown && lists.outages().isEmpty() && waited.compareTo(POD_LISTING_TIMEOUT) < 0) {
            return false;
        }
        Optional<String> obstacle = obstacle();
        if (obstacle.isPresent() && (isUnknown || !isolating.isEmpty())) {
            throw new IOException(
                    "network policies " + isolating + " cannot be enforced for this pod: " + obstacle.get());
        }
        return !isDirty();
    }

    /** Why policies exist but are not enforced. */
    private Optional<String> obstacle() {
        return policies.isEmpty() || phase != Phase.ENFORCING ? Optional.empty() : preconditions.first();
    }

    /**
     * The status for the operator.
     *
     * @param fault why the last attempt failed; blank if it succeeded
     * @param faults number of failed attempts
     * @param dropped packets by reason
     * @param blocked connections by destination
     * @param denied connections by rule
     */
    PolicyStatus status(
            String fault,
            long faults,
            int waiting,
            Map<String, Long> dropped,
            Map<BlockedPort, Long> blocked,
            Map<DenyRule, Long> denied) {
        List<String> troubles = errors.summary();
        List<String> doubts = new ArrayList<>();
        writer.refused()
                .forEach(policy -> doubts.add("the kernel rejects the rules of network policy " + policy
                        + ": pods that it isolates have no connections"));
        doubts.addAll(lists.doubts(() -> isEnforcing() ? state.inUse() : inherited.policies()));
        if (phase == Phase.OTHER && policies.keySet().stream().anyMatch(NamespacedName::isClusterScoped)) {
            doubts.add("ClusterNetworkPolicy objects are not enforced on this node while "
                    + PolicyAgent.OTHER_CONTROLLER + " runs");
        }
        troubles.addAll(doubts);
        troubles.addAll(isEnforcing() ? names.problems() : List.of());
        if (!handover.lastError().isEmpty()) {
            troubles.add(handover.lastError());
        }
        Optional<String> obstacle = fault.isEmpty()
                ? obstacle().or(() -> phase == Phase.WAITING ? Optional.of(summary()) : Optional.empty())
                : Optional.of(fault);
        return new PolicyStatus(
                summary(),
                obstacle.map(why -> PolicyStatus.OBSTACLE + why),
                troubles,
                doubts,
                policies.size(),
                phase == Phase.ENFORCING ? state.inUse().size() : 0,
                errors.all().size(),
                waiting,
                new PolicyStatus.Counts(
                        writer.changes(),
                        writer.refusals(),
                        writer.repairs() + preconditions.repairs(),
                        faults,
                        dropped,
                        blocked,
                        denied,
                        names.counts()));
    }

    private String summary() {
        return switch (phase) {
            case WAITING -> "waiting for " + lists.missing(needsPods, needsNodes(), names.awaitsDnsService());
            case IDLE -> "the cluster has none";
            case OTHER ->
                "enforced by " + PolicyAgent.OTHER_CONTROLLER + " of pod "
                        + handover.other().map(NamespacedName::toString).orElse("");
            case ENFORCING -> obstacle().isPresent() ? "not in force" : PolicyStatus.IN_FORCE;
        };
    }

    @Override
    public void close() {
        names.close();
        tables.close();
    }
}
