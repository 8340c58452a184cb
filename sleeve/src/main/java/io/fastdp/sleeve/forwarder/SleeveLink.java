package io.fastdp.sleeve.forwarder;

import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.wire.SessionKey;
import io.fastdp.sleeve.crypto.PacketOpener;
import io.fastdp.sleeve.crypto.PacketSealer;
import io.fastdp.sleeve.path.PathSources;
import io.fastdp.sleeve.path.PathView;
import io.fastdp.sleeve.path.SleevePath;
import io.fastdp.sleeve.path.UdpAddress;
import io.fastdp.sleeve.wire.PacketFormat;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The state that sleeve (the user-space UDP overlay) keeps for one connection to a peer. It consists of the state of
 * the UDP path, the keys, and two send queues, for packets with and without the DF (don't fragment) bit. Only the
 * thread of the sleeve event loop may use it.
 */
final class SleeveLink {
    private final SleeveSetup setup;
    private final SleevePath path;
    private final @Nullable PacketOpener opener;
    private final int headerLength;
    private final ChannelQueue dontFragment;
    private final ChannelQueue mayFragment;
    private long nextTickNanos = Long.MAX_VALUE;
    private @Nullable PathSources sources;
    private boolean hasOpened;

    SleeveLink(PeerName self, SleeveSetup setup) {
        this.setup = setup;
        SessionKey key = setup.sessionKey().orElse(null);
        boolean sealed = key != null;
        path = new SleevePath(setup.remote(), setup.connectionUid(), sealed);
        opener = key == null ? null : PacketOpener.of(key, setup.dialler());
        PacketSealer sealer = key == null ? null : PacketSealer.of(key, setup.dialler());
        headerLength = PacketFormat.headerLength(sealed);
        dontFragment = new ChannelQueue(this, true, self, sealer);
        mayFragment = new ChannelQueue(this, false, self, sealer);
    }

    /** Whether the peer has used this connection's key. Until then, it may still send with that of the one before. */
    boolean hasOpened() {
        return hasOpened;
    }

    void markOpened() {
        hasOpened = true;
    }

    SleeveSetup setup() {
        return setup;
    }

    long handle() {
        return setup.connection();
    }

    /** The name of the peer at the other end. */
    long peer() {
        return setup.peer().value();
    }

    SleevePath path() {
        return path;
    }

    PathView view() {
        return path.view();
    }

    /** To be called after each method of the path that changes it; returns whether it accepts other sources. */
    boolean pathChanged() {
        Duration nextTick = path.nextTick();
        nextTickNanos = nextTick.equals(SleevePath.NEVER) ? Long.MAX_VALUE : nextTick.toNanos();
        PathSources next = path.sources();
        if (next.equals(sources)) {
            return false;
        }
        sources = next;
        return true;
    }

    /** When the path has work to do, or {@link Long#MAX_VALUE}. It is stored here, because each tick compares all links. */
    long nextTickNanos() {
        return nextTickNanos;
    }

    /** Decrypts received packets; null if they are not sealed. */
    @Nullable
    PacketOpener opener() {
        return opener;
    }

    /**
     * Whether a frame from this address may be the peer's. Encrypted frames may come from any address, since they are
     * authenticated; others only from the path's remote address.
     */
    boolean isFrom(long high, long low, int port) {
        UdpAddress remote = view().remote();
        return opener != null || (remote.low() == low && remote.high() == high && remote.port() == port);
    }

    /** Octets before the first frame of a packet. */
    int headerLength() {
        return headerLength;
    }

    ChannelQueue outlet(boolean withDontFragment) {
        return withDontFragment ? dontFragment : mayFragment;
    }
}
