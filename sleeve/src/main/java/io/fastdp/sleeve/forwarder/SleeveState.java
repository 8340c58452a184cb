package io.fastdp.sleeve.forwarder;

import java.time.Duration;

/**
 * The mutable state that the forwarding classes of sleeve, the user-space UDP overlay, share: connections, forwarding
 * table, multicast filter, counters and current time. Only the thread of the sleeve event loop may use it.
 */
final class SleeveState {
    private static final int MANY_PATHS = 100;
    private static final int IDLE_SECONDS = 10;

    private final SleeveLinks links = new SleeveLinks();
    private final TrafficCounters counts = new TrafficCounters();
    private ForwardingTable table;
    private GroupFilter groups = GroupFilter.NONE;
    private Duration now = Duration.ZERO;
    private long lastTrafficSecond;

    SleeveState(ForwardingTable table) {
        this.table = table;
    }

    /** Starts an iteration of the event loop. */
    void begin(ForwardingTable current, Duration time) {
        table = current;
        now = time;
    }

    void filterBy(GroupFilter current) {
        groups = current;
    }

    GroupFilter groups() {
        return groups;
    }

    SleeveLinks links() {
        return links;
    }

    TrafficCounters counts() {
        return counts;
    }

    ForwardingTable table() {
        return table;
    }

    Duration now() {
        return now;
    }

    /** Our own name. */
    long self() {
        return table.self().value();
    }

    /** Records that a container's frame is being handled. */
    void onTraffic() {
        lastTrafficSecond = now.toSeconds();
    }

    /** Whether this node has many paths, and none of them has lately carried a container's frame. */
    boolean hasManyIdlePaths() {
        return links.all().size() > MANY_PATHS && now.toSeconds() - lastTrafficSecond > IDLE_SECONDS;
    }
}
