package io.fastdp.controller.mtu;

import com.google.common.collect.Sets;
import io.fastdp.controller.device.RepairBackoff;
import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.ipam.service.WeaveNetPeerDetector;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the container MTU at the largest value that all paths in the mesh carry, both this node's own and those that
 * peers announce. The MTU is lowered within two checks, but raised only after all paths have carried more for a while.
 * Otherwise a briefly absent peer, or an expired path MTU in the kernel, would make it flap. Any thread may call {@link
 * #current}; the rest is confined to one thread.
 */
public final class PodMtuReconciler {
    /** The interval between checks. */
    public static final Duration INTERVAL = Duration.ofSeconds(1);

    static final Duration RISE = Duration.ofSeconds(30);

    /** A check reads all paths. While it finds no change, one check is skipped for each multiple of this many peers. */
    private static final int PEERS_PER_SKIP = 250;

    private static final Logger LOG = LoggerFactory.getLogger(PodMtuReconciler.class);

    private final Devices devices;
    private final boolean fixed;
    private final WeaveNetPeerDetector weavePeers;
    private final Supplier<Duration> clock;
    private volatile PodMtu current;
    private boolean applied;
    private int least;

    /** The MTU of this node's own paths at the previous check. */
    private Optional<PodMtu> seen = Optional.empty();

    private Optional<PodMtu> own;
    private Duration risesSince = Duration.ZERO;
    private int risesTo;
    private int skips;

    /** The devices whose MTU containers see. */
    public interface Devices {
        void setMtu(int mtu) throws IOException;
    }

    /**
     * Starts from the devices' current MTU.
     *
     * @param initial the MTU that the devices have
     * @param fixed whether the operator set it with {@code --mtu}
     */
    public PodMtuReconciler(Devices devices, PeerName self, PodMtu initial, boolean fixed, Supplier<Duration> clock) {
        this.devices = devices;
        this.weavePeers = new WeaveNetPeerDetector(self);
        this.current = initial;
        this.fixed = fixed;
        this.own = fixed ? Optional.of(initial) : Optional.empty();
        this.clock = clock;
    }

    /** Sets a lower bound, as IPv6 requires. Call it before the first check. */
    public PodMtuReconciler atLeast(int mtu) {
        least = mtu;
        current = bounded(current);
        return this;
    }

    /** What {@link #atLeast} was given, or 0. */
    public int least() {
        return least;
    }

    private PodMtu bounded(PodMtu found) {
        return found.mtu() >= least
                ? found
                : new PodMtu(
                        least,
                        "the minimum for IPv6, rather than " + found.mtu() + ": " + found.why(),
                        found.blackHole());
    }

    /** The MTU that new containers get, with its reason. */
    public PodMtu current() {
        return current;
    }

    /**
     * The MTU to announce to peers: that of this node's own paths, or the operator's. It never includes what peers
     * announce, or the MTU could not rise again. Empty while no path is known.
     */
    public OptionalInt own() {
        return own.stream().mapToInt(PodMtu::mtu).findFirst();
    }

    /** Checks this node's paths and the MTUs that peers announce, and adjusts the devices. */
    public void check(ForwardingState state, EndpointClaims claims) throws IOException {
        if (!applied) {
            devices.setMtu(current.mtu());
            applied = true;
        }
        if (fixed) {
            return;
        }
        if (skips > 0) {
            skips--;
            return;
        }
        Duration now = clock.get();
        Optional<PodMtu> before = seen;
        boolean uncertain = checkPaths(state, now) || !state.held().byName().isEmpty();
        if (own.isPresent()) {
            PodMtu ours = own.get();
            Optional<PodMtu> smaller = PodMtu.ofOthers(state, claims).filter(theirs -> theirs.mtu() < ours.mtu());
            follow(bounded(smaller.orElse(ours)), uncertain, now);
        }
        skips = seen.equals(before) ? state.live().peers().size() / PEERS_PER_SKIP : 0;
    }

    /** Restores the devices' MTU if another program has changed it. */
    public void restore(OptionalInt found, RepairBackoff backoff) throws IOException {
        if (applied && found.isPresent() && found.getAsInt() != current.mtu()) {
            String what = "the MTU of the bridge, " + found.getAsInt();
            if (backoff.isDue(what)) {
                devices.setMtu(current.mtu());
                backoff.repaired(List.of(what));
            }
        }
    }

    /** Updates the MTU of this node's own paths. Returns true if some peer may still turn out to run Weave Net. */
    private boolean checkPaths(ForwardingState state, Duration now) {
        Set<PeerName> silent = state.live().peers().keySet().stream()
                .filter(peer -> !state.endpoints().announcing().contains(peer) && !PodMtu.runsFastdp(state, peer))
                .collect(Collectors.toSet());
        Set<PeerName> known = weavePeers.update(silent, state.endpoints().announcing(), now);
        Optional<PodMtu> found = PodMtu.of(state, Sets.intersection(known, silent));
        // A value that only one check sees may come from a connection that is still being set up.
        Optional<PodMtu> steady = found.flatMap(path -> seen.map(last -> last.mtu() > path.mtu() ? last : path));
        seen = found;
        own = steady.or(() -> own);
        return !known.containsAll(silent);
    }

    private void follow(PodMtu next, boolean uncertain, Duration now) throws IOException {
        if (next.mtu() > current.mtu()) {
            rise(next, uncertain, now);
        } else if (next.mtu() < current.mtu()) {
            change(next);
        } else {
            current = next;
            risesTo = 0;
        }
    }

    private void rise(PodMtu next, boolean uncertain, Duration now) throws IOException {
        if (uncertain || next.mtu() < risesTo || risesTo == 0) {
            risesTo = next.mtu();
            risesSince = now;
        }
        if (now.minus(risesSince).compareTo(RISE) >= 0) {
            change(new PodMtu(risesTo, next.why(), next.blackHole()));
        } else {
            current =
                    new PodMtu(current.mtu(), "kept until all paths have carried more for " + RISE.toSeconds() + " s");
        }
    }

    private void change(PodMtu next) throws IOException {
        devices.setMtu(next.mtu());
        LOG.info("MTU of containers is {}, was {}: {}", next.mtu(), current.mtu(), next.why());
        current = next;
        risesTo = 0;
    }
}
