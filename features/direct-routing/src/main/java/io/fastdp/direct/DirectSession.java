package io.fastdp.direct;

import com.google.common.collect.Sets;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.direct.kernel.DirectKernel;
import io.fastdp.direct.kernel.TrafficCounts;
import io.fastdp.direct.path.AddressPlan;
import io.fastdp.direct.path.Agreement;
import io.fastdp.direct.path.DirectEndpointSelector;
import io.fastdp.direct.path.DirectPaths;
import io.fastdp.direct.path.PathId;
import io.fastdp.direct.path.Probe;
import io.fastdp.direct.path.TunnelReason;
import io.fastdp.netlink.PacketCount;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs direct routing from one installation of its kernel state until that state must be installed anew. Each tick
 * feeds the agent's state to the protocol and the planner, programs the kernel, and then renews the kernel's lease and
 * sends probes. Neither happens unless the kernel has accepted all changes. Not thread-safe.
 */
final class DirectSession {
    private static final Logger LOG = LoggerFactory.getLogger(DirectSession.class);

    /** The ticks between two readings of the counters, which show the paths in use. */
    private static final int TICKS_PER_READING = 2;

    private static final Duration AUDIT_INTERVAL = Duration.ofSeconds(10);
    private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(1);

    /** More than 500 peers send in one tick. The rest is a flood, which must not occupy a CPU. */
    private static final int MAX_FRAMES_PER_TICK = 4096;

    /** The source port changes now and then, so that probes meet a stateful firewall in the network as new flows. */
    private static final int FIRST_SOURCE_PORT = 49152;

    private static final int SOURCE_PORTS = 32;

    /** The reasons that can end a direct path whose probes are answered, as the log words them. */
    private static final Map<TunnelReason, String> OBSTACLES = Map.of(
            TunnelReason.STATEFUL_FILTER, "a stateful filter between the nodes would break direct connections",
            TunnelReason.HOST_IPSEC, "direct packets would bypass an IPsec policy of this host");

    private final DirectRoutingHost host;
    private final OfferChannel offers;
    private final NeighbourFinder neighbours;
    private final DirectKernel kernel;
    private final DirectPaths paths;
    private final DirectEndpointSelector planner;
    private final Totals totals;
    private final Supplier<Duration> clock;

    private TrafficCounts traffic = TrafficCounts.NONE;
    private Map<PathId, Agreement> agreed = Map.of();
    private Set<PathId> direct = Set.of();
    private Set<DirectPaths.State> obstructed = Set.of();
    private AddressPlan plan = AddressPlan.EMPTY;
    /** The revision of the paths with which the kernel was last programmed. */
    private long revision = -1;

    private Duration nextAudit;
    private Duration nextRenewal = Duration.ZERO;
    private Duration lastTick = Duration.ZERO;
    private long ticks;

    /** The counters that outlast a session. */
    static final class Totals {
        private long fallbacks;
        private PacketCount sent = PacketCount.ZERO;
        private PacketCount received = PacketCount.ZERO;
        private long refused;
        private Optional<TrafficCounts> latest = Optional.empty();

        /** The first reading is only a baseline, because the kernel's counters of arrivals outlast an agent. */
        private void addArrivals(TrafficCounts now) {
            TrafficCounts before = latest.orElse(now);
            received = received.plus(now.received().since(before.received()));
            refused += now.refused() < before.refused() ? now.refused() : now.refused() - before.refused();
            latest = Optional.of(now);
        }

        /** The status while no session runs. */
        DirectRoutingStatus unavailable(TunnelReason reason, Optional<String> error) {
            return new DirectRoutingStatus(
                    Optional.of(reason), error, Optional.empty(), List.of(), 0, fallbacks, refused, sent, received);
        }
    }

    DirectSession(
            DirectRoutingHost host,
            OfferChannel offers,
            NeighbourFinder neighbours,
            DirectKernel kernel,
            DirectPaths paths,
            DirectEndpointSelector planner,
            Totals totals,
            Supplier<Duration> clock) {
        this.host = host;
        this.offers = offers;
        this.neighbours = neighbours;
        this.kernel = kernel;
        this.paths = paths;
        this.planner = planner;
        this.totals = totals;
        this.clock = clock;
        this.nextAudit = clock.get().plus(AUDIT_INTERVAL);
    }

    /** Does the work of one tick. Returns false if the kernel's state no longer fits, and must be installed anew. */
    boolean tick() throws IOException {
        Duration now = clock.get();
        if (totals.latest.isEmpty()) {
            totals.addArrivals(kernel.traffic());
        }
        lastTick = now;
        ForwardingState state = host.state();
        List<PathId> lost = paths.expire(now, NeighbourFinder.tunnelLosses(state.links()));
        boolean audits = !lost.isEmpty() || now.compareTo(nextAudit) >= 0;
        if (audits) {
            neighbours.forgetSegments();
        }
        paths.connected(neighbours.find(state.links(), kernel.segments()::segmentOf));
        offers.drain(paths::offered);
        boolean reads = ++ticks % TICKS_PER_READING == 0;
        if ((reads || audits) && !kernel.hasItsPort()) {
            return false;
        }
        program(state, lost, now);
        if ((reads || audits) && kernel.repair()) {
            LOG.info("Restored the nftables rules of direct routing, which another program had changed");
        }
        if (reads) {
            readTraffic(now);
        }
        if (audits) {
            nextAudit = now.plus(AUDIT_INTERVAL);
            kernel.audit();
        }
        if (now.compareTo(nextRenewal) >= 0 && !hasStalled()) {
            nextRenewal = now.plus(RENEWAL_INTERVAL);
            kernel.renewLease();
        }
        paths.offers(now).forEach(offers::send);
        planner.outdated().forEach(paths::refresh);
        for (Probe probe : paths.probes(now, planner::digests)) {
            send(probe);
        }
        return true;
    }

    /**
     * Returns the time until the next tick. While the paths are idle, the tick between two readings of the counters is
     * skipped, so that a path is still probed as soon after it has come into use.
     */
    Duration scheduleTick() {
        if (ticks % TICKS_PER_READING == 0 && planner.outdated().isEmpty() && paths.isIdle(lastTick)) {
            ticks++;
            return DirectPaths.IDLE_TICK;
        }
        return DirectPaths.TICK;
    }

    /** After a stall, nothing may keep the kernels sending until the next tick has withdrawn the outdated paths. */
    private boolean hasStalled() {
        return clock.get().minus(lastTick).compareTo(DirectPaths.SEND_LEASE) >= 0;
    }

    private void program(ForwardingState state, List<PathId> lost, Duration now) throws IOException {
        if (revision == paths.revision() && planner.isCurrent(state.endpoints(), now)) {
            return;
        }
        revision = paths.revision();
        agreed = paths.agreed();
        plan = planner.update(state.endpoints(), agreed, paths.direct(), now);
        kernel.update(paths.segments(), agreed, plan);
        host.clearCache();
        Set<PathId> before = direct;
        direct = plan.receivers().keySet();
        totals.fallbacks += lost.size();
        lost.forEach(path -> LOG.warn(
                "Direct routing to {} has fallen back to the tunnel, because probes get no reply",
                describe(path, state)));
        logObstacles(state);
        for (PathId path : Sets.difference(direct, before)) {
            Optional.ofNullable(agreed.get(path))
                    .ifPresent(agreement -> LOG.info(
                            "Routing directly to {} over {}",
                            describe(path, state),
                            agreement.segment().name()));
        }
    }

    private void logObstacles(ForwardingState state) {
        Set<DirectPaths.State> before = obstructed;
        obstructed = paths.states().stream()
                .filter(each -> each.tunnelled().filter(OBSTACLES::containsKey).isPresent())
                .collect(Collectors.toSet());
        Sets.difference(obstructed, before)
                .forEach(each -> LOG.warn(
                        "Packets to {} use the tunnel, because {}",
                        describe(each.id(), state),
                        OBSTACLES.get(each.tunnelled().orElseThrow())));
    }

    private static String describe(PathId path, ForwardingState state) {
        String peer = state.links()
                .to(path.peer())
                .map(each -> each.peer().toString())
                .orElse(path.peer().toString());
        return path.ipv6() ? peer + " (IPv6)" : peer;
    }

    private void readTraffic(Duration now) throws IOException {
        TrafficCounts before = traffic;
        traffic = kernel.traffic();
        totals.addArrivals(traffic);
        traffic.sent().forEach((path, count) -> {
            PacketCount added = count.since(before.sentOn(path));
            if (added.packets() > 0) {
                totals.sent = totals.sent.plus(added);
                paths.used(path, now);
            }
        });
    }

    /** Answers probes and records replies until the next tick is due. */
    void receiveUntil(Duration end) throws IOException, InterruptedException {
        int frames = 0;
        while (frames < MAX_FRAMES_PER_TICK) {
            Duration left = end.minus(clock.get());
            // Frames that wait are read even if the tick is late, or their paths would seem to have failed.
            List<Optional<Probe>> batch = kernel.port().receive(left.isNegative() ? Duration.ZERO : left);
            if (batch.isEmpty() && left.toMillis() <= 0) {
                return;
            }
            frames += Math.max(1, batch.size());
            for (Optional<Probe> probe : batch) {
                Optional<Probe> reply = probe.flatMap(it -> paths.received(it, planner::digests));
                if (reply.isPresent()) {
                    send(reply.get());
                }
            }
        }
        Thread.sleep(Math.max(0, end.minus(clock.get()).toMillis()));
    }

    private void send(Probe probe) throws IOException {
        Optional<Agreement> to = paths.agreementOf(probe.destination());
        if (to.isPresent() && !hasStalled()) {
            kernel.send(probe, to.get(), FIRST_SOURCE_PORT + (int) (lastTick.dividedBy(AUDIT_INTERVAL) % SOURCE_PORTS));
        }
    }

    private PacketCount sentOn(PathId path) {
        Agreement peer = agreed.get(path);
        return traffic.sentOn(path).plus(peer == null ? PacketCount.ZERO : host.sentByCache(peer.mac(), path.ipv6()));
    }

    DirectRoutingStatus status() {
        List<DirectRoutingStatus.Path> all = paths.states().stream()
                .map(each -> new DirectRoutingStatus.Path(
                        each.id().peer(),
                        each.id().ipv6(),
                        each.link(),
                        direct.contains(each.id())
                                ? each.tunnelled()
                                : each.tunnelled().or(() -> Optional.of(TunnelReason.PROBING)),
                        sentOn(each.id()).packets(),
                        sentOn(each.id()).bytes()))
                .toList();
        return new DirectRoutingStatus(
                Optional.empty(),
                Optional.empty(),
                host.probeAddress(),
                all,
                plan.receivers().values().stream().mapToInt(Map::size).sum(),
                totals.fallbacks,
                totals.refused,
                totals.sent,
                totals.received);
    }
}
