package io.fastdp.policy.enforcement;

import com.google.common.base.Suppliers;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.nft.NftEvent;
import io.fastdp.policy.ClusterPolicySources;
import io.fastdp.policy.MulticastMode;
import io.fastdp.policy.PolicyEvaluator;
import io.fastdp.policy.PolicyState;
import io.fastdp.policy.PolicyState.Kind;
import io.fastdp.policy.blocked.BlockReason;
import io.fastdp.policy.blocked.DropExplainer;
import io.fastdp.policy.conntrack.ForbiddenConnectionTerminator;
import io.fastdp.policy.model.ClusterPolicy;
import io.fastdp.policy.model.Namespace;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.NetworkPolicy;
import io.fastdp.policy.model.Pod;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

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

    /** Everything that decides what {@link #sync} does. The kernel is up to date while this stays the same. */
    private record Target(
            long revision,
            Phase phase,
            boolean needsPods,
            Set<InetAddress> dnsServers,
            Set<NamespacedName> refused,
            boolean hasNftables) {}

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
    private boolean hadWork;
    /** Whether explanations were requested, which need pods. */
    private boolean wasQueried;

    private Optional<Boolean> knowsController = Optional.empty();
    private Phase phase = Phase.WAITING;
    /** What the last {@link #sync} has put in force; null if that is not known. */
    private @Nullable Target applied;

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
        this.hadWork = state.settings().multicast() == MulticastMode.FORBIDDEN; // even if there are no policies
    }

    /** Records what the previous agent has left in the kernel. Call it before the first {@link #sync}. */
    void inherit(InheritedRules rules) {
        inherited = rules;
        names.inherit(rules.dnsServers());
    }

    void put(Namespace namespace) {
        state.put(namespace);
    }

    /** @param runsController whether the pod runs Weave Net's policy controller */
    void put(Pod pod, boolean runsController) {
        if (pod.node().equals(node)) {
            containers.put(pod);
            handover.put(pod.name(), runsController);
        }
        state.put(pod);
    }

    void put(NetworkPolicy policy, String uid) {
        policies.put(policy.name(), uid);
        policyChanged(policy.name());
        state.put(policy);
    }

    /** @param source the policy's {@link ClusterPolicySources#line} */
    void put(ClusterPolicy policy, String uid, String source) {
        policies.put(policy.name(), uid);
        policyChanged(policy.name());
        state.put(policy, source);
    }

    private void policyChanged(NamespacedName name) {
        errors.changed();
        writer.changed(name);
        invalidate(); // The metric of updates acknowledges each event of a policy, even one that changes no rule.
    }

    /** Removes an object. */
    void deleted(Kind kind, NamespacedName name) {
        if (kind == Kind.POD) {
            containers.remove(name);
            handover.remove(name);
        } else if (kind.isPolicy()) {
            policies.remove(name);
            policyChanged(name);
        }
        state.deleted(kind, name);
    }

    /** All objects of a kind have been received. */
    void listed(Kind kind) {
        lists.listed(kind);
        state.listed(kind);
    }

    /** Handles an object that cannot be read. A policy's last version stays in force; a new one gets a stand-in. */
    void unreadable(Kind kind, NamespacedName name, String why) {
        if (!kind.isPolicy() || name.name().isEmpty()) {
            return;
        }
        if (policies.containsKey(name)) {
            errors.unreadable(name, why, policies);
        } else if (kind == Kind.NETWORK_POLICY) {
            put(NetworkPolicy.unreadable(name, why), "");
        } else {
            put(ClusterPolicy.unreadable(name, why), "", ClusterPolicySources.lineOfUnreadable(name));
        }
    }

    /** Receives the failures of the watches, and the first list of nodes. */
    WatchStatus watches() {
        return lists;
    }

    /** Replaces the labels and addresses of a node; none if it is gone. */
    void node(String name, Map<String, String> labels, Collection<InetAddress> all, Collection<InetAddress> internal) {
        state.node(name, labels, all);
        others.put(name, internal);
    }

    /** Receives what the API server says about the DNS Service. */
    NameLearner names() {
        return names;
    }

    /** Replaces the list of containers on the bridge, which arrives after each change and each periodic scan. */
    void containersChanged(List<ContainerBridgePort> all) {
        containers.listed(all);
        invalidate(); // This periodic resync lets strict mode end connections that began while nothing was filtered.
    }

    /** Receives what the nodes say about fixed addresses. */
    PolicyState state() {
        return state;
    }

    /** All attached containers have been listed. */
    void containersListed() {
        areContainersListed = true;
    }

    /** Records whether another controller has or had chains on this host. */
    void knowsController(boolean known) {
        knowsController = Optional.of(known);
    }

    /** Handles nftables change notifications, to detect changes by other programs. */
    void onNftEvents(List<NftEvent> events) {
        writer.onNftEvents(events);
    }

    /** Whether the kernel must be updated. */
    boolean needsSync() {
        return !target().equals(applied)
                || writer.hasForeignChanges()
                || (isEnforcing() && names.hasFailedUpdate())
                || (phase == Phase.OTHER && hasTables && handover.isHookedToController());
    }

    private Target target() {
        return new Target(
                state.revision(),
                wantedPhase(),
                needsPods(),
                names.servers(),
                writer.refused(),
                preconditions.hasNftables());
    }

    /** The periodic check: polls the parts that send no notifications, and retries what is due. */
    void check() throws IOException {
        errors.sendNextEvent();
        switch (phase) {
            case Phase.ENFORCING -> {
                preconditions.check();
                preconditions.report(state.inUse(), policies);
                writer.retry();
                others.refresh();
                if (forbidden.isDue()) {
                    forbidden.end(evaluator(), containers::isKnown);
                }
                network.refreshIfDue();
                names.check();
                handover.setHooks(NpcHandover.HookState.NPC_REMOVED);
            }
            case Phase.OTHER -> handover.setHooks(NpcHandover.HookState.TO_NPC);
            case Phase.IDLE -> handover.setHooks(NpcHandover.HookState.BYPASS_NPC);
            default -> {}
        }
    }

    /** Prepares for another controller that starts after this agent. */
    void handOver() {
        handover.expect();
    }

    /** Whether tables of this agent or its predecessor are in force. */
    boolean hasTables() {
        return hasTables;
    }

    /** Forgets what the kernel has, so that the next {@link #sync} writes the tables. */
    void invalidate() {
        applied = null;
    }

    /**
     * Updates the kernel.
     *
     * @throws NetlinkException the kernel is unchanged, and the call must be repeated
     */
    void sync() throws NetlinkException {
        if (needsSync()) {
            invalidate(); // in case this attempt fails
            writer.repair(isEnforcing());
            hadWork = hasWork();
            enter(wantedPhase());
            applied = target();
        }
    }

    private Phase wantedPhase() {
        if (!lists.hasPolicies()) {
            return Phase.WAITING;
        }
        if (!hasWork()) {
            return knowsController.isEmpty() ? Phase.WAITING : Phase.IDLE;
        }
        if (!state.isComplete()
                || lists.awaitsNodes(needsNodes())
                || names.awaitsDnsService()
                || !areContainersListed) {
            return Phase.WAITING;
        }
        return handover.other().isPresent() ? Phase.OTHER : Phase.ENFORCING;
    }

    /** Whether there is or was anything to enforce, or another controller's rules to remove. */
    private boolean hasWork() {
        return hadWork || (lists.hasPolicies() && (!policies.isEmpty() || hadController()));
    }

    private void enter(Phase next) throws NetlinkException {
        switch (next) {
            case WAITING -> {}
            case IDLE -> {
                state.compile(); // discards the list of changes
                withdraw();
            }
            case OTHER -> {
                knowsController = Optional.of(true);
                state.compile(); // discards the list of changes
                if (handover.setHooks(NpcHandover.HookState.TO_NPC)) {
                    withdraw();
                }
            }
            case ENFORCING -> enforce();
        }
        phase = next;
        inherited = next == Phase.WAITING ? inherited : InheritedRules.NONE;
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
        return hasWork() || wasQueried;
    }

    boolean needsDnsService() {
        return names.needsDnsService();
    }

    /** An evaluator with the present knowledge, including all addresses of this host. */
    PolicyEvaluator evaluator() throws SocketException {
        wasQueried = true;
        if (!isEnforcing()) {
            // A check of the cluster's first policy needs these too.
            network.refresh();
            others.refresh();
        }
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
        return phase != Phase.WAITING && !needsSync();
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
        return !needsSync();
    }

    /** Why policies exist but are not enforced. */
    Optional<String> obstacle() {
        return policies.isEmpty() || phase != Phase.ENFORCING ? Optional.empty() : preconditions.first();
    }

    Phase phase() {
        return phase;
    }

    /** All policies of the cluster. */
    Set<NamespacedName> policies() {
        return policies.keySet();
    }

    /** The policies that have rules in the kernel, from this agent or the previous one. */
    Set<NamespacedName> policiesInForce() {
        return isEnforcing() ? state.inUse() : inherited.policies();
    }

    /** What enforcement is waiting for. */
    String missingInput() {
        return lists.missing(hadWork, needsNodes(), names.awaitsDnsService());
    }

    PolicyStatusBuilder status() {
        return new PolicyStatusBuilder(this, writer, handover, errors, preconditions);
    }

    @Override
    public void close() {
        names.close();
        tables.close();
    }
}
