package io.fastdp.ebpf;

import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.conntrack.ConntrackNetlink;
import io.fastdp.netlink.conntrack.TrackedConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps conntrack's entries of cached TCP connections valid. Conntrack sees only one packet a second of such a
 * connection, and stays out of step with it even after the cache is gone. Stateless; blocks on the kernel.
 */
final class TrackedEntries {
    /** An entry has five minutes, so an agent may be down for three and a half. */
    static final Duration INTERVAL = Duration.ofMinutes(1);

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

    /**
     * Gives the full timeout to marked entries that have the short one for unacknowledged data. Shortly before an idle
     * entry would count as such, it loses its mark, so that it expires in the end.
     */
    static void extend(NetlinkKernel kernel) throws IOException {
        Duration full = timeout("established");
        Duration brief = Duration.ofSeconds(Math.max(
                timeout("unacknowledged").toSeconds(), timeout("max_retrans").toSeconds()));
        if (full.compareTo(brief) <= 0) {
            return;
        }
        List<TrackedConnection> shortened = new ArrayList<>();
        List<TrackedConnection> abandoned = new ArrayList<>();
        try (ConntrackNetlink conntrack = ConntrackNetlink.open(kernel)) {
            conntrack.forEachEstablished(MarkRules.CONNECTION, (connection, left) -> {
                if (left.compareTo(brief) <= 0) {
                    shortened.add(connection);
                } else if (left.compareTo(brief.plus(INTERVAL.multipliedBy(4))) <= 0) {
                    abandoned.add(connection);
                }
            });
            for (TrackedConnection connection : shortened) {
                conntrack.setTimeout(connection, full);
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
