package io.fastdp.sleeve.forwarder;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.sleeve.forwarder.SleeveCounters.Traffic;
import java.lang.invoke.VarHandle;
import java.util.EnumMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the packets, frames and drops of sleeve, the user-space UDP overlay. Only the thread of the sleeve event loop
 * updates the counts; other threads may call only {@link #snapshot} and {@link #groupCopies}. To avoid an atomic
 * operation per frame, they see new counts only after {@link #publish}.
 */
final class TrafficCounters {
    private static final Logger LOG = LoggerFactory.getLogger(TrafficCounters.class);
    private static final long QUIET_SECONDS = 60;

    private final Map<SleeveDrop, Drops> drops = new EnumMap<>(SleeveDrop.class);
    private long packetsIn;
    private long octetsIn;
    private long framesIn;
    private long packetsOut;
    private long octetsOut;
    private long framesOut;
    private long captured;
    private long delivered;
    private long groupFramesSent;
    private long groupBytesSent;
    private long groupFramesSuppressed;
    private long groupBytesSuppressed;
    private long nowSeconds;

    /** Drops for one reason. */
    private static final class Drops {
        private long number;
        private long quietUntil = Long.MIN_VALUE;
    }

    TrafficCounters() {
        for (SleeveDrop reason : SleeveDrop.values()) {
            drops.put(reason, new Drops());
        }
    }

    private Drops of(SleeveDrop reason) {
        return requireNonNull(drops.get(reason));
    }

    void packetIn(int octets) {
        packetsIn++;
        octetsIn += octets;
    }

    void frameIn() {
        framesIn++;
    }

    void packetOut(int octets) {
        packetsOut++;
        octetsOut += octets;
    }

    void frameOut() {
        framesOut++;
    }

    void captured() {
        captured++;
    }

    void delivered() {
        delivered++;
    }

    void groupCopySent(int bytes) {
        groupFramesSent++;
        groupBytesSent += bytes;
    }

    void groupCopySuppressed(int bytes) {
        groupFramesSuppressed++;
        groupBytesSuppressed += bytes;
    }

    void drop(SleeveDrop reason) {
        of(reason).number++;
    }

    /** Counts a drop that may need attention, and logs it at most once a minute for each reason. */
    void dropAndLog(SleeveDrop reason, long peer) {
        drop(reason);
        if (mayLog(reason)) {
            LOG.warn(
                    "Sleeve dropped a frame or packet: {}, peer {}; further drops are only counted",
                    reason.label(),
                    PeerName.of(peer));
        }
    }

    /** The same for a drop because of an exception. */
    void dropAndLog(SleeveDrop reason, Exception cause) {
        drop(reason);
        if (mayLog(reason)) {
            LOG.warn("Sleeve dropped a frame or packet: {}; further drops are only counted", cause.getMessage(), cause);
        }
    }

    private boolean mayLog(SleeveDrop reason) {
        Drops dropped = of(reason);
        if (nowSeconds < dropped.quietUntil) {
            return false;
        }
        dropped.quietUntil = nowSeconds + QUIET_SECONDS;
        return true;
    }

    /** Sets a total that is counted elsewhere. */
    void total(SleeveDrop reason, long number) {
        of(reason).number = number;
    }

    void publish(long nowSeconds) {
        this.nowSeconds = nowSeconds;
        VarHandle.releaseFence();
    }

    GroupCopies groupCopies() {
        VarHandle.acquireFence();
        return new GroupCopies(groupFramesSent, groupBytesSent, groupFramesSuppressed, groupBytesSuppressed);
    }

    SleeveCounters snapshot() {
        VarHandle.acquireFence();
        return new SleeveCounters(
                new Traffic(packetsIn, octetsIn, framesIn),
                new Traffic(packetsOut, octetsOut, framesOut),
                captured,
                delivered,
                ImmutableMap.copyOf(Maps.transformValues(drops, dropped -> dropped.number)));
    }
}
