package io.fastdp.controller.kernel;

import com.google.common.collect.Iterables;
import com.google.common.hash.Hashing;
import io.fastdp.base.concurrent.LatestValue;
import io.fastdp.base.concurrent.MonotonicTime;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.forwarding.ActionChunks;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.EventSink;
import io.fastdp.controller.forwarding.plan.EncryptionPlan;
import io.fastdp.controller.kernel.KernelScheduler.KernelWork;
import io.fastdp.controller.kernel.ProgrammerCounters.Count;
import io.fastdp.controller.neighbour.BridgeEndpoint;
import io.fastdp.controller.neighbour.BridgeNeighbours;
import io.fastdp.controller.neighbour.BridgeNotifications;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.xfrm.Direction;
import io.fastdp.netlink.xfrm.Policy;
import io.fastdp.odp.Action;
import io.fastdp.odp.FlowKeys;
import io.fastdp.odp.PacketOut;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the agent's forwarding decisions to the kernel. It does so on the thread of its {@link KernelScheduler},
 * so that the agent's main loop never waits for the kernel. Thread-safe.
 *
 * <p>The main loop submits the desired kernel state as a {@link KernelPlan}. This class then updates IPsec, the
 * openvswitch flows or VXLAN devices (through a {@link DataPathReconciler}), and the bridge's neighbour entries. If
 * several plans are waiting, it applies only the newest. It also audits the kernel periodically, to repair what other
 * programs have changed. The same thread sends single frames, such as heartbeats.
 *
 * <p>After a restart, the previous agent's flows keep forwarding while peers reconnect. Those that no plan contains are
 * deleted when {@link #ADOPTION_GRACE} has passed. They are deleted earlier if they overlap a planned flow, or if a
 * caller ends the wait, as with {@link #endAdoption}.
 */
public final class KernelProgrammer implements AutoCloseable {
    /** By then the mesh has connected again, and flows that no plan contains are stale. */
    static final Duration ADOPTION_GRACE = Duration.ofSeconds(30);

    /** Octets of frames that may wait for a slow kernel; further frames are dropped, as by a full device queue. */
    public static final int MAX_QUEUED_BYTES = 8 << 20;

    /** Approximate memory of a waiting frame beside its octets: its actions and objects. */
    static final int FRAME_OVERHEAD = 512;

    private static final Duration AUDIT_INTERVAL = Duration.ofSeconds(4);
    /** An audit may read whole tables, so it is delayed by one more interval for each multiple of this many endpoints. */
    private static final int ENDPOINTS_PER_INTERVAL = 10_000;

    private static final Duration ENCRYPTION_INTERVAL = Duration.ofSeconds(10);
    /** Flows used within this time, or since the last audit, are reported as used. */
    private static final Duration RECENT = Duration.ofSeconds(20);

    /** As long as conntrack remembers a UDP flow, so that heartbeats have two entries for each direction at most. */
    private static final Duration HEARTBEAT_PORT_LIFETIME = Duration.ofSeconds(30);
    /** {@code OVS_PACKET_HASH_SW_BIT}: the kernel takes this hash for the source port, instead of computing one. */
    private static final long SOFTWARE_HASH = 1L << 32;

    private static final Logger LOG = LoggerFactory.getLogger(KernelProgrammer.class);

    private final SenderFilter senders;
    private final CleartextGuard guard;
    private final DataPathReconciler tables;
    private final BridgeNeighbours neighbours;
    private final EventSink events;
    private final ProgrammerCounters counters;
    private final OpenProblems problems;
    private final LatestValue<KernelPlan> newest = new LatestValue<>();
    private final KernelScheduler scheduler;
    private ReachableEndpoints wantedEndpoints = ReachableEndpoints.NONE;
    private ReachableEndpoints currentEndpoints = ReachableEndpoints.NONE;
    private boolean lostNeighbours;
    private volatile List<BridgeEndpoint> anycast = List.of();
    private volatile Runnable onChange = () -> {};

    /**
     * Frames that will be sent together. Other work closes the batch, since a frame must not overtake the encryption
     * that its path needs.
     */
    private @Nullable Batch frames;

    /** The sequence number of the task that sends {@link #frames}. */
    private long framesTask;

    /** Octets of all frames that the kernel has not accepted yet. */
    private long waiting;

    /** Absent if the kernel has no IPsec, or it is not needed. */
    private @Nullable IpsecReconciler encryption;

    /** The IPsec state of the newest plan, with the policies that take over from the sender filter. */
    private EncryptionPlan unfiltered = EncryptionPlan.NOTHING;

    private record Batch(List<PacketOut> frames, List<Runnable> followUps) {}

    /** Creates a programmer that audits nothing before {@link #start}. */
    public KernelProgrammer(
            NetlinkKernel kernel,
            DataPathReconciler tables,
            BridgeNeighbours neighbours,
            EventSink events,
            ProgrammerCounters counters,
            OpenProblems problems) {
        this.senders = new SenderFilter(kernel);
        this.guard = new CleartextGuard(kernel, () -> encryption == null ? Set.of() : encryption.installedPolicies());
        this.tables = tables;
        this.neighbours = neighbours;
        this.events = events;
        this.counters = counters;
        this.problems = problems;
        this.scheduler = new KernelScheduler(counters, problems);
    }

    /**
     * Adopts the kernel's IPsec state and starts the audits. The tables must have adopted their own state before.
     *
     * @param ipsec absent if the kernel has none
     */
    public void start(Optional<InstalledIpsec> ipsec) {
        ipsec.ifPresentOrElse(
                it -> encryption = new IpsecReconciler(it, events, MonotonicTime::now), guard::replaceIpsec);
        scheduler.later(ADOPTION_GRACE, "end of adoption", tables::endAdoption);
        scheduler.every(AUDIT_INTERVAL, "audit of flows", paced(this::audit));
        scheduler.every(ENCRYPTION_INTERVAL, "IPsec", this::auditEncryption);
        scheduler.every(AUDIT_INTERVAL, "cleartext guard", guard::audit);
        scheduler.later(
                AUDIT_INTERVAL,
                "neighbours",
                () -> scheduler.every(AUDIT_INTERVAL, "neighbours", paced(this::checkNeighbours)));
    }

    private int intervalsPerAudit() {
        return 1 + wantedEndpoints.table().remote().size() / ENDPOINTS_PER_INTERVAL;
    }

    /** Skips runs of an audit as its tables grow; one that fails is repeated at the next run. */
    private KernelWork paced(KernelWork audit) {
        int[] runs = {0};
        return () -> {
            if (++runs[0] >= intervalsPerAudit()) {
                audit.run();
                runs[0] = 0;
            }
        };
    }

    /** Deletes unwanted adopted flows, without waiting for the mesh any longer. */
    public void endAdoption() {
        scheduler.run("end of adoption", tables::endAdoption);
    }

    /**
     * Deletes the unwanted flows of an agent or router that ended in an orderly way, as the first peer has connected.
     * Weave Net's router installs its last flows after it has lost its connections, and they drop frames from
     * containers to other nodes.
     */
    public void endAdoptionOfReleased() {
        scheduler.run("inherited flows", tables::endAdoptionOfReleased);
    }

    /** Restores IPsec policies that another program removed; queued behind other work. */
    void repairEncryption() {
        scheduler.run("IPsec", this::auditEncryption);
    }

    /** Ends the grace period for the IPsec keys of all hosts but these; queued behind other work. */
    public void revokeKeysExcept(Set<InetAddress> hosts) {
        scheduler.run("IPsec", () -> Optional.ofNullable(encryption).ifPresent(it -> it.revokeAllBut(hosts)));
    }

    /** Runs other work on the same thread, in order with the plans and frames. */
    public KernelScheduler scheduler() {
        return scheduler;
    }

    /** Sets an action that runs on the programmer's thread when a plan may have changed how packets are forwarded. */
    public void onChange(Runnable action) {
        onChange = action;
    }

    /** Has the bridge answer ARP and neighbour discovery for addresses that no node announces; queued behind other work. */
    public void answerFor(List<BridgeEndpoint> endpoints) {
        if (!endpoints.equals(anycast)) {
            anycast = endpoints;
            scheduler.run("neighbours", () -> {
                if (!wantedEndpoints.bridge().isZero()) {
                    neighbours.converge(allEndpoints());
                }
            });
        }
    }

    private Iterable<BridgeEndpoint> allEndpoints() {
        return Iterables.concat(wantedEndpoints.all(), anycast);
    }

    /** Queues a plan. It replaces an older one that is still waiting. */
    public void want(KernelPlan plan) {
        if (newest.put(plan)) {
            scheduler.run("flows", this::applyNewest);
        }
    }

    /** Forwards a frame through the datapath, or drops and counts it if too many octets wait. */
    public synchronized void forward(byte[] frame, List<Action> actions) {
        if (waiting < MAX_QUEUED_BYTES) {
            send(frame, actions);
        } else {
            counters.add(Count.DROPPED_FRAMES, 1);
        }
    }

    /** Sends a frame through the data path, however many are waiting. */
    public synchronized void send(byte[] frame, List<Action> actions) {
        ActionChunks.of(actions).forEach(chunk -> queue(PacketOut.of(ByteBuffer.wrap(frame), chunk)));
    }

    /**
     * Sends a heartbeat, from a UDP source port that changes with the time. NAT rules and stateful filters judge only
     * new flows, so heartbeats from a constant port would miss a rule that breaks the containers' traffic.
     */
    public synchronized void sendHeartbeat(byte[] frame, List<Action> actions) {
        long period = System.nanoTime() / HEARTBEAT_PORT_LIFETIME.toNanos();
        long hash = SOFTWARE_HASH
                | Integer.toUnsignedLong(
                        Hashing.murmur3_32_fixed().hashLong(period).asInt());
        queue(new PacketOut(ByteBuffer.wrap(frame), FlowKeys.NONE, actions, OptionalLong.of(hash)));
    }

    private void queue(PacketOut packet) {
        openBatch().frames().add(packet);
        waiting += packet.frame().remaining() + FRAME_OVERHEAD;
    }

    /** Runs an action when the frames queued so far have been sent or have failed. It must not block. */
    public synchronized void afterFrames(Runnable action) {
        openBatch().followUps().add(action);
    }

    private Batch openBatch() {
        if (frames == null || !scheduler.isLast(framesTask)) {
            Batch begun = new Batch(new ArrayList<>(), new ArrayList<>());
            framesTask = scheduler.queue("frames", () -> execute(begun));
            frames = begun;
        }
        return frames;
    }

    private void execute(Batch batch) throws IOException {
        finish(batch);
        try {
            tables.send(batch.frames());
        } finally {
            taken(batch.frames());
            batch.followUps().forEach(Runnable::run);
        }
    }

    @SuppressWarnings("ReferenceEquality") // a later batch may have equal content
    private synchronized void finish(Batch batch) {
        if (frames == batch) {
            frames = null;
        }
    }

    private synchronized void taken(List<PacketOut> batch) {
        batch.forEach(packet -> waiting -= packet.frame().remaining() + FRAME_OVERHEAD);
    }

    private void applyNewest() throws NetlinkException {
        Optional<KernelPlan> want = newest.take();
        if (want.isEmpty()) {
            return;
        }
        // Encryption comes first, so that no frame leaves by a path that is not encrypted yet.
        protect(want.get());
        onChange.run();
        wantedEndpoints = want.get().endpoints().behind(wantedEndpoints.tunnels());
        try {
            want.get().tables().run();
            followPeerPorts();
        } finally {
            onChange.run();
        }
    }

    /** Applies IPsec and the sender filter. Whichever of them refuses unknown senders is in place before the other goes. */
    private void protect(KernelPlan plan) {
        unfiltered = plan.encryption();
        scheduler.watched("cleartext guard", () -> guard.want(plan.guard(), unfiltered.kept()));
        boolean filtered = plan.senders().filter(senders::allowOnly).isPresent();
        if (encryption != null) {
            encryption.want(filtered ? unfiltered.betweenHosts() : unfiltered);
        } else {
            unfiltered.policies().forEach(this::refuse);
        }
        if (!filtered && (encryption == null || encryption.hasAllPolicies())) {
            scheduler.guarded("sender filter", senders::remove);
        }
        boolean isOpen = guard.isUnsupported()
                || (plan.guard().isEmpty() && plan.senders().isPresent());
        if (!filtered && encryption == null && isOpen) {
            problems.report(
                    "senders",
                    ProblemCode.VXLAN_UNFILTERED,
                    "any host can send frames into this node's VXLAN port: modprobe xfrm_user, then restart the agent");
        }
    }

    /** Points the endpoints at their peers' current ports before the old ports are removed. */
    private void followPeerPorts() throws NetlinkException {
        tables.report(counters, problems);
        wantedEndpoints = wantedEndpoints.behind(tables.peerPorts());
        scheduler.watched("shared ports", () -> tables.reach(wantedEndpoints));
        try {
            convergeNeighbours();
        } finally {
            tables.removeUnwanted();
        }
    }

    private void refuse(Policy policy) {
        if (policy.direction() == Direction.OUT && policy.isBetweenHosts()) {
            events.post(new AgentEvent.EncryptionRefused(
                    policy.destination().first(),
                    "IPsec: this kernel does not offer it (modprobe xfrm_user esp4, then restart the agent)"));
        }
    }

    /** Where the kernel's notifications about the bridge's tables are to be reported, which spares audits a dump. */
    public BridgeNotifications notifications() {
        return neighbours.notifications();
    }

    private void checkNeighbours() throws NetlinkException {
        convergeNeighbours();
        if (neighbours.isIntact()) {
            lostNeighbours = false;
        } else {
            auditNeighbours();
        }
    }

    /**
     * Restores entries that the kernel drops when a bridge gets its first port, or that other programs flush. On the
     * programmer's thread.
     */
    public void auditNeighbours() throws NetlinkException {
        convergeNeighbours();
        neighbours.reread();
        int missing = neighbours.converge(allEndpoints());
        if (missing > 0 && !lostNeighbours) {
            LOG.info("Restored {} neighbour and forwarding entries that the bridge had lost", missing);
        }
        // Linux before 5.0 does not report which entries are the agent's, so that all seem missing each time.
        lostNeighbours = missing > 0;
    }

    private void convergeNeighbours() throws NetlinkException {
        Set<MacAddress> changed = wantedEndpoints.changedSince(currentEndpoints, Set.of());
        List<BridgeEndpoint> put = wantedEndpoints.among(changed);
        List<BridgeEndpoint> removed = currentEndpoints.among(changed);
        if (!put.equals(removed) && !neighbours.change(put, removed)) {
            neighbours.converge(allEndpoints());
        }
        currentEndpoints = wantedEndpoints;
    }

    private void auditEncryption() throws NetlinkException {
        if (encryption != null) {
            encryption.audit();
        }
    }

    /** Audits the forwarding tables and posts which entries were used. On the programmer's thread. */
    public void audit() throws NetlinkException {
        Duration recent = RECENT.plus(AUDIT_INTERVAL.multipliedBy(intervalsPerAudit() - 1L));
        tables.onRemotesChanged(notifications().takeRemotesChanged());
        AgentEvent used = tables.audit(recent);
        followPeerPorts();
        events.post(used);
        counters.refusedPackets(senders.refusedPackets());
    }

    /** Stops after the current work and drops what is queued. The kernel keeps forwarding, and refusing unknown senders. */
    @Override
    public void close() {
        try {
            if (scheduler.stop()) {
                scheduler.guarded("sender filter", this::replaceSenderFilter);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            senders.close();
            guard.close();
        }
    }

    /**
     * Leaves IPsec policies in place of the filter. Without its owner, the filter would not survive a reload of the
     * firewall.
     */
    private void replaceSenderFilter() throws NetlinkException {
        if (senders.isInstalled() && encryption != null) {
            encryption.want(unfiltered);
            if (encryption.hasAllPolicies()) {
                senders.remove();
            }
        }
    }
}
