package io.fastdp.ebpf;

import com.google.common.collect.Comparators;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.conntrack.ConntrackNetlink;
import io.fastdp.netlink.conntrack.TcpEntry.State;
import io.fastdp.netlink.conntrack.TrackedConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps conntrack's entries of cached TCP connections valid. Conntrack sees only one packet a second of such a
 * connection, and stays out of step with it even after the cache is gone. Stateless; blocks on the kernel.
 */
final class TrackedEntries {
    /** By default an entry has five minutes, so an agent may be down for three and a half. */
    static final Duration LONGEST_INTERVAL = Duration.ofMinutes(1);

    private static final int EXTENSIONS_PER_TIMEOUT = 5;

    private static final String TCP = "netfilter/nf_conntrack_tcp_";

    /** Without the first, a connection's packets are invalid. Without the second, its reset may be. */
    private static final List<String> SETTINGS = List.of(TCP + "be_liberal", TCP + "ignore_invalid_rst");

    private TrackedEntries() {}

    /** Turns both settings on. Nothing ever turns them off, because that would stall open connections. */
    static void relaxChecks() throws IOException {
        for (String setting : SETTINGS) {
            if (!Sysctl.ensure(setting, 1)) {
                throw new IOException("the kernel lacks the setting net." + setting.replace('/', '.'));
            }
        }
    }

    /** Whether the settings are on. If they are not, no agent has used the cache since the host's boot. */
    static boolean areChecksRelaxed() throws IOException {
        for (String setting : SETTINGS) {
            if (Sysctl.read(setting).filter("1"::equals).isEmpty()) {
                return false;
            }
        }
        return true;
    }

    /** How often {@link #extend} must run with the host's timeouts. */
    static Duration interval() throws IOException {
        Duration shortest = Comparators.min(timeout("unacknowledged"), timeout("max_retrans"));
        return Comparators.min(
                LONGEST_INTERVAL, Comparators.max(shortest.dividedBy(EXTENSIONS_PER_TIMEOUT), Duration.ofSeconds(1)));
    }

    /**
     * Gives the full timeout to the marked entries of open and half-closed connections that have the short one for
     * unacknowledged data. Shortly before an idle entry would count as such, it loses its mark, so that it expires in
     * the end.
     */
    static void extend(NetlinkKernel kernel) throws IOException {
        Map<State, Duration> fullTimeouts =
                Map.of(State.ESTABLISHED, timeout("established"), State.CLOSE_WAIT, timeout("close_wait"));
        Duration brief = Comparators.max(timeout("unacknowledged"), timeout("max_retrans"));
        Duration nearlyBrief = brief.plus(interval().multipliedBy(EXTENSIONS_PER_TIMEOUT - 1));
        Map<TrackedConnection, Duration> shortened = new HashMap<>();
        List<TrackedConnection> abandoned = new ArrayList<>();
        try (ConntrackNetlink conntrack = ConntrackNetlink.open(kernel)) {
            conntrack.forEachTcp(MarkRules.CONNECTION, entry -> {
                Duration full = fullTimeouts.getOrDefault(entry.state(), Duration.ZERO);
                if (full.compareTo(brief) <= 0) {
                    return;
                }
                Duration left = entry.timeout();
                if (left.compareTo(brief) <= 0) {
                    shortened.put(entry.connection(), full);
                    left = full;
                }
                if (left.compareTo(nearlyBrief) <= 0) {
                    abandoned.add(entry.connection());
                }
            });
            for (Map.Entry<TrackedConnection, Duration> each : shortened.entrySet()) {
                conntrack.setTimeout(each.getKey(), each.getValue());
            }
            for (TrackedConnection connection : abandoned) {
                conntrack.clearMark(connection, MarkRules.CONNECTION);
            }
        }
    }

    private static Duration timeout(String name) throws IOException {
        return Duration.ofSeconds(
                Long.parseLong(Sysctl.read(TCP + "timeout_" + name).orElse("0")));
    }
}
