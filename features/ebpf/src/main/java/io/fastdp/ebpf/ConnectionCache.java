package io.fastdp.ebpf;

import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.retry.SupervisedLoop;
import io.fastdp.controller.attach.AttachedContainers;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.ebpf.CachePrograms.Program;
import io.fastdp.ebpf.CacheStatus.State;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.bpf.Tcx;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.QdiscEvents;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the connection cache on one node, on the thread {@code fastdp-ebpf}. After any error, packets take the ordinary
 * path, and the thread starts over with a backoff. While the cache is off, the thread removes what an earlier agent has
 * left, and goes on extending conntrack's entries. Thread-safe.
 */
public final class ConnectionCache implements AttachedContainers.Listener, Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionCache.class);

    private final NetlinkKernel kernel;
    private final SupervisedLoop loop;

    private volatile CacheStatus status = CacheStatus.off(State.STARTING, Optional.empty());
    private volatile List<Attachment> containers = List.of();
    /** Guarded by {@code this}; null while no programs are turned on. */
    private @Nullable Loaded loaded;

    private long nextExtension = System.nanoTime();
    private boolean isClean;

    private record Loaded(CachePrograms programs, ContainerMap map, QdiscEvents qdiscs) {}

    /**
     * What the cache needs to know about the agent.
     *
     * @param bridge the name of the Linux bridge; empty if the containers are ports of an openvswitch datapath
     * @param directRange the address range, if the node has direct routing
     * @param peers must not block
     */
    public record Network(
            Optional<String> bridge, int vxlanPort, Optional<IpPrefix> directRange, Supplier<Peers> peers) {}

    /**
     * The node's neighbours.
     *
     * @param cleartext the addresses of those to which packets go in cleartext
     */
    public record Peers(Set<InetAddress> cleartext, boolean anyEncrypted) {}

    public ConnectionCache(NetlinkKernel kernel, OpenProblems problems) {
        this.loop = new SupervisedLoop("ebpf", "The eBPF cache is off, because of an error", problems);
        this.kernel = kernel;
    }

    /** Starts the thread. Without a network, the cache stays off. */
    public void start(Optional<Network> network) {
        loop.start(
                () -> run(network),
                error -> status = CacheStatus.off(State.KERNEL_ERROR, Optional.of(error)),
                () -> Duration.ofNanos(nextExtension - System.nanoTime()));
    }

    /** Returns the latest snapshot, without blocking. */
    public CacheStatus status() {
        return status;
    }

    /** Voids all entries. Call this after every change of the kernel that may refuse or redirect cached packets. */
    public synchronized void clear() {
        change(on -> on.programs().clear());
    }

    @Override
    public synchronized void listed(List<Attachment> all) {
        containers = all;
        change(on -> {
            on.map().setContainers(all);
            on.qdiscs().wake();
        });
    }

    private interface Change {
        void apply(Loaded on) throws NetlinkException;
    }

    /** Programs that have missed a change are turned off, and the thread loads new ones. */
    private void change(Change change) {
        try {
            if (loaded != null) {
                change.apply(loaded);
            }
        } catch (NetlinkException e) {
            LOG.warn("Unable to update the eBPF cache; restarting it: {}", e.getMessage());
            turnOff();
        }
    }

    private synchronized void turnOff() {
        try {
            if (loaded != null) {
                loaded.qdiscs().wake();
                CachePrograms.turnOff(loaded.programs().get(Program.CLEAR));
            }
        } catch (NetlinkException e) {
            LOG.warn("Unable to turn the eBPF cache off at once; it ends with its lease: {}", e.getMessage());
        }
        loaded = null;
    }

    private void run(Optional<Network> network) throws IOException {
        State next = State.STARTING;
        try {
            if (network.isPresent()) {
                next = obstacle(network.get()).orElse(next);
                if (next == State.STARTING) {
                    runSession(network.get());
                }
            }
        } finally {
            extendEntriesIfDue();
            // Programs that have just worked stay attached for the next attempt.
            isClean = status.state() != State.ON && (isClean || loop.isStopped() || removeLeftovers());
        }
        CacheStatus after = CacheStatus.off(next, Optional.empty());
        if (next != State.STARTING && !after.equals(status)) {
            LOG.warn("The eBPF cache is {}", after.summary());
        }
        status = after;
    }

    private static Optional<State> obstacle(Network network) throws IOException {
        if (network.bridge().isEmpty()) {
            return Optional.of(State.NO_LINUX_BRIDGE);
        }
        return new Tcx().isSupported() ? Optional.empty() : Optional.of(State.NO_TCX);
    }

    private void runSession(Network network) throws IOException {
        try (RouteNetlink route = RouteNetlink.open(kernel);
                CachePrograms programs = CachePrograms.load(
                        map -> new CacheHooks().openMap(route.links().list(), map));
                QdiscEvents qdiscs = QdiscEvents.open(kernel);
                MarkTables tables = new MarkTables(kernel)) {
            String bridge = network.bridge().orElseThrow();
            tables.install(bridge); // The rules make the kernel load conntrack.
            TrackedEntries.relaxChecks();
            ContainerMap map = new ContainerMap(programs);
            CacheSession session = new CacheSession(programs, map, new CacheLinks(route), tables, bridge);
            try {
                turnOn(new Loaded(programs, map, qdiscs), network);
                boolean qdiscsChanged = false;
                while (loop.nextRound() && isOn()) {
                    status = session.tick(containers, network.peers().get(), qdiscsChanged);
                    extendEntriesIfDue();
                    qdiscsChanged = qdiscs.await(session.interval());
                }
            } finally {
                turnOff();
            }
        }
    }

    private synchronized void turnOn(Loaded programs, Network network) throws NetlinkException {
        loaded = programs;
        programs.map().setContainers(containers);
        programs.programs().turnOn(network.vxlanPort(), network.directRange());
        LOG.info("The eBPF cache is on");
    }

    private synchronized boolean isOn() {
        return loaded != null;
    }

    private boolean removeLeftovers() {
        try {
            CacheRemoval.detach(kernel, loop::isStopped);
            AgentTable.EBPF_ON_BRIDGE.remove(kernel);
            AgentTable.EBPF.remove(kernel);
            return true;
        } catch (IOException e) {
            LOG.warn("Unable to remove the programs and rules of the eBPF cache; retrying: {}", e.getMessage());
            return false;
        }
    }

    private void extendEntriesIfDue() {
        long now = System.nanoTime();
        if (now - nextExtension >= 0) {
            nextExtension = now + TrackedEntries.LONGEST_INTERVAL.toNanos();
            try {
                if (TrackedEntries.areChecksRelaxed()) {
                    nextExtension = now + TrackedEntries.interval().toNanos();
                    TrackedEntries.extend(kernel);
                }
            } catch (IOException e) {
                LOG.warn("Unable to extend the conntrack entries of cached connections; retrying: {}", e.getMessage());
            }
        }
    }

    /** Turns the programs off. They stay attached, because detaching them from many links would delay a restart. */
    @Override
    public void close() {
        loop.stop();
        turnOff();
    }
}
