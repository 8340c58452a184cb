package io.fastdp.policy.enforcement;

import io.fastdp.base.json.JsonField;
import io.fastdp.kubernetes.objects.PodObject;
import io.fastdp.kubernetes.watch.ClusterObject;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.nft.NftEvent;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.AttemptedConnection;
import io.fastdp.policy.CompilerSettings;
import io.fastdp.policy.ConnectionVerdict;
import io.fastdp.policy.ConnectionVerdict.Reason;
import io.fastdp.policy.PolicyEvaluator;
import io.fastdp.policy.PolicyState;
import io.fastdp.policy.PolicyState.Kind;
import io.fastdp.policy.blocked.BlockReason;
import io.fastdp.policy.blocked.BlockedPort;
import io.fastdp.policy.blocked.DroppedPacket;
import io.fastdp.policy.conntrack.ConntrackCleaner;
import io.fastdp.policy.conntrack.ForbiddenConnectionTerminator;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.PodAndNamespaceReader;
import io.fastdp.policy.table.Ranges.Range;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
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
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine of network policy enforcement on a node. It decides whether this agent enforces policies, is idle
 * because the cluster has none, or defers to Weave Net's policy controller. It updates nftables accordingly. Confined
 * to one thread; blocks on netlink.
 *
 * <p>After a restart, the nftables tables of the previous agent process stay in force until the API server has listed
 * all policies, pods, namespaces and nodes. While the cluster has no policies, the agent watches only NetworkPolicy
 * objects.
 */
final class PolicyEnforcer implements PodAdmissionQueue.Gate, Closeable {
    /**
     * How long a new container waits for the API server to list its pod. After that it starts with its traffic blocked.
     */
    private static final Duration POD_LISTING_TIMEOUT = Duration.ofSeconds(2);

    /**
     * The number of periodic checks between two refreshes of the node's address ranges. Refreshes can be rare, because
     * addresses are assigned long after a node got their range.
     */
    private static final int CHECKS_PER_NETWORK_REFRESH = 10;

    private static final int TCP = 6;
    private static final Logger LOG = LoggerFactory.getLogger(PolicyEnforcer.class);

    private enum Phase {
        /** The API server or the host has not answered yet. */
        WAITING,
        /** The cluster has no policies. */
        IDLE,
        /** Another controller enforces them. */
        OTHER,
        ENFORCING
    }

    private final String node;
    private final PolicyHost.Network host;
    private final PolicyState state;
    private final PolicyTables tables;
    private final TableWriter writer;
    private final ForbiddenConnectionTerminator forbidden;
    private final PodPortMapper containers;
    private final NpcHandover handover;
    private final EnforcementPreconditions preconditions;
    private final NodeSourceTracker others;

    private final WatchStatus lists = new WatchStatus();
    private boolean areContainersListed;
    private boolean needsPods;
    /** Whether explanations were requested, which need pods. */
    private boolean wasQueried;

    private Optional<Boolean> knowsController = Optional.empty();
    private List<IpPrefix> own = List.of();
    private int checksUntilNetworkRefresh;
    /** This node's addresses according to the API server. */
    private Collection<InetAddress> addresses = List.of();

    private Phase phase = Phase.WAITING;
    /** Whether something has changed since the kernel was updated. */
    private boolean isDirty = true;

    private boolean hasTables = true;
    private boolean hasForeignChanges;
    private final PolicyErrorReporter errors;
    /** All policies with their uids. */
    private final Map<NamespacedName, String> policies = new HashMap<>();

    private long repairs;

    PolicyEnforcer(
            CompilerSettings settings,
            PolicyHost.Network host,
            PolicyTables tables,
            ConntrackCleaner connections,
            NpcHandover handover,
            PolicyErrorReporter errors,
            PolicyOptions options,
            LongSupplier nanoClock) {
        this.node = settings.node();
        this.host = host;
        this.state = new PolicyState(settings);
        this.tables = tables;
        this.forbidden = new ForbiddenConnectionTerminator(connections, options.strict(), nanoClock);
        this.writer = new TableWriter(state, tables, connections, nanoClock);
        this.containers = new PodPortMapper(state);
        this.others = new NodeSourceTracker(host, state);
        this.handover = handover;
        this.errors = errors;
        this.preconditions = new EnforcementPreconditions(host, tables, errors);
        this.needsPods = !options.allowMulticast(); // multicast must be blocked even if there are no policies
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
     * isolated.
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

    /** Replaces the addresses of a node; none if it is gone. */
    void node(String name, Collection<InetAddress> all, Collection<InetAddress> internal) {
        if (name.equals(node)) {
            addresses = all;
        }
        state.node(name, all);
        others.put(name, internal);
    }

    /**
     * Records that the node list has arrived, or that the API server keeps failing to send it. Enforcement does not
     * wait in that case.
     */
    void nodesAnswered() {
        isDirty |= lists.stopAwaitingNodes();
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
        for (NftEvent event : events) {
            if (event instanceof NftEvent.EventsLost) {
                hasForeignChanges = true;
            } else if (event instanceof NftEvent.Changed changed
                    && changed.requester() != tables.portId()
                    && (changed.tables().contains(PolicyState.FILTER)
                            || changed.tables().contains(PolicyState.GUARD))) {
                hasForeignChanges = true;
                LOG.warn("{} has changed the network policy tables", changed.program());
            }
        }
    }

    /** Whether the kernel must be updated. */
    boolean isDirty() {
        return isDirty || hasForeignChanges;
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
            if (--checksUntilNetworkRefresh <= 0) {
                checksUntilNetworkRefresh = CHECKS_PER_NETWORK_REFRESH;
                isDirty |= !host.ownNetworks().equals(own);
            }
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
        if (hasForeignChanges && phase == Phase.ENFORCING) {
            isDirty = true;
            if (tables.repair()) {
                repairs++;
                LOG.warn("Restored the network policy tables");
            }
        }
        hasForeignChanges = false;
        if (isDirty) {
            phase = next();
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
        if (!state.isComplete() || lists.awaitsNodes() || !areContainersListed) {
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

    private void withdraw() throws NetlinkException {
        if (hasTables) {
            tables.delete();
            hasTables = false;
        }
    }

    private void enforce() throws NetlinkException {
        List<IpPrefix> networks = host.ownNetworks();
        if (!networks.equals(own)) {
            own = networks;
            state.own(own.stream().map(Range::of).toList());
            state.network(host.podNetworks().stream().map(Range::of).toList());
        }
        others.refresh();
        preconditions.check();
        hasTables = true;
        writer.write();
        forbidden.changed();
        errors.find(state, writer.refused(), policies);
    }

    /** Whether pods and other objects that policies depend on must be watched. */
    boolean needsPods() {
        return needsPods || wasQueried;
    }

    /** An evaluator with the present knowledge, including all addresses of this host. */
    PolicyEvaluator evaluator() throws SocketException {
        isDirty |= !wasQueried;
        wasQueried = true;
        Set<InetAddress> all = new HashSet<>(addresses);
        NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .forEach(all::add);
        state.node(node, all);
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

    /** Whether the cluster has no policies. */
    boolean isIdle() {
        return phase == Phase.IDLE;
    }

    /** Explains to the operator why a packet was dropped. */
    String whyBlocked(DroppedPacket packet) {
        return BlockReason.text(
                packet, state.evaluator(), containers.pod(packet.incoming().value()), writer.refused());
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
        for (InetAddress address : itsAddresses) {
            ConnectionVerdict ofItself = state.evaluator().explain(new AttemptedConnection(address, address, TCP, 0));
            isUnknown |= ofItself.egress().reason() == Reason.UNKNOWN_POD;
            isolating.addAll(ofItself.egress().isolating());
            isolating.addAll(ofItself.ingress().isolating());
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
     */
    PolicyStatus status(
            String fault, long faults, int waiting, Map<String, Long> dropped, Map<BlockedPort, Long> blocked) {
        List<String> troubles = errors.summary();
        List<String> doubts = new ArrayList<>();
        writer.refused()
                .forEach(policy -> doubts.add("the kernel rejects the rules of network policy " + policy
                        + ": pods that it isolates have no connections"));
        lists.outages().forEach(why -> doubts.add("network policies may be stale: " + why));
        troubles.addAll(doubts);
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
                        repairs + preconditions.repairs(),
                        faults,
                        dropped,
                        blocked));
    }

    private String summary() {
        return switch (phase) {
            case WAITING -> "waiting for " + lists.missing(needsPods);
            case IDLE -> "the cluster has none";
            case OTHER ->
                "enforced by " + PolicyAgent.OTHER_CONTROLLER + " of pod "
                        + handover.other().map(NamespacedName::toString).orElse("");
            case ENFORCING -> obstacle().isPresent() ? "not in force" : PolicyStatus.IN_FORCE;
        };
    }

    @Override
    public void close() {
        tables.close();
    }
}
