package io.fastdp.sleeve.forwarder;

import io.fastdp.sleeve.path.ControlMessage;
import io.fastdp.sleeve.path.PathEffect;
import io.fastdp.sleeve.path.SleevePath;
import io.fastdp.sleeve.path.UdpAddress;
import io.fastdp.sleeve.wire.SpecialFrame;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Runs the heartbeats and path MTU discovery for all connections of sleeve, the user-space UDP overlay. Each connection
 * has a {@link SleevePath} state machine, which does no I/O itself. This class passes events and timer ticks to the
 * state machines, and carries out the actions that they return. Only the thread of the sleeve event loop may use it.
 */
final class SleevePaths {
    private final SleeveState state;
    private final PacketOutbox outbox;
    private final SleeveListener listener;
    private boolean changed;

    /** No path has work before this time, so a batch of frames need not check each path. */
    private Duration nextTick = SleevePath.NEVER;

    SleevePaths(SleeveState state, PacketOutbox outbox, SleeveListener listener) {
        this.state = state;
        this.outbox = outbox;
        this.listener = listener;
    }

    /** Ignores a repeated call: two sealers with one key would reuse nonces, which breaks the encryption. */
    void prepare(SleeveSetup setup) {
        if (state.links().get(setup.connection()) == null) {
            state.links().add(new SleeveLink(state.table().self(), setup));
        }
    }

    void confirm(long connection) {
        dispatch(connection, (link, now) -> {
            state.links().confirm(link);
            changed = true;
            return link.path().confirm(now);
        });
    }

    void receive(long connection, ControlMessage message) {
        dispatch(connection, (link, now) -> link.path().receive(message, now));
    }

    void stop(long connection) {
        changed = true;
        SleeveLink link = state.links().remove(connection);
        if (link != null) {
            link.path().stop();
        }
    }

    private void dispatch(long connection, BiFunction<SleeveLink, Duration, List<PathEffect>> what) {
        SleeveLink link = state.links().get(connection);
        if (link != null) {
            run(link, what.apply(link, state.now()));
        }
    }

    /** A special frame for this node has arrived from the connection's peer. */
    void receive(SleeveLink link, SpecialFrame frame, UdpAddress from) {
        run(link, link.path().receive(frame, from, state.now()));
    }

    /** The kernel refused a packet as too large, and reports this path MTU. */
    void tooBig(SleeveLink link, int pathMtu) {
        run(link, link.path().onTooBig(pathMtu, state.now()));
    }

    /** Does the work that is due. */
    void tick() {
        if (nextTick.compareTo(state.now()) > 0) {
            return;
        }
        long now = state.now().toNanos();
        long first = Long.MAX_VALUE;
        for (SleeveLink link : state.links().confirmed()) {
            if (link.nextTickNanos() <= now) {
                link.path().setPathCount(state.links().all().size());
                run(link, link.path().tick(state.now()));
            }
            first = Math.min(first, link.nextTickNanos());
        }
        nextTick = SleevePath.NEVER;
        tickBy(first);
    }

    private void tickBy(long nanos) {
        if (nanos != Long.MAX_VALUE && (nextTick.equals(SleevePath.NEVER) || nanos < nextTick.toNanos())) {
            nextTick = Duration.ofNanos(nanos);
        }
    }

    /** When {@link #tick} may have work to do. */
    Duration nextTick() {
        return nextTick;
    }

    /** Whether a connection or the sources of its path have changed since the last call. */
    boolean takeChanged() {
        boolean result = changed;
        changed = false;
        return result;
    }

    private void run(SleeveLink link, List<PathEffect> effects) {
        changed |= link.pathChanged();
        tickBy(link.nextTickNanos());
        for (PathEffect effect : effects) {
            switch (effect) {
                case PathEffect.SendSpecial(SpecialFrame frame) -> outbox.add(link.outlet(frame.dontFragment()), frame);
                case PathEffect.SendControl(ControlMessage message) ->
                    link.setup().controls().accept(message);
                case PathEffect.Establish _ -> listener.established(link.handle());
                case PathEffect.Fail(String reason) -> listener.failed(link.handle(), reason);
                case PathEffect.Unanswered _ -> listener.unanswered(link.handle());
                case PathEffect.MtuVerified(int mtu) -> listener.mtuVerified(link.handle(), mtu);
                case PathEffect.RemoteMoved(UdpAddress remote) -> listener.moved(link.handle(), remote);
            }
        }
    }
}
