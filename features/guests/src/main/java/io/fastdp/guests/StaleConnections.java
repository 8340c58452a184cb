package io.fastdp.guests;

import com.google.common.collect.Iterables;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.conntrack.ConnectionFilter;
import io.fastdp.netlink.conntrack.ConntrackNetlink;
import io.fastdp.netlink.conntrack.TrackedConnection;
import io.fastdp.netlink.conntrack.TuplePattern;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the conntrack entries that a guest has left during an earlier stay on this node. Their TCP sequence numbers are outdated, so
 * conntrack would call the returning guest's packets invalid, and policies and kube-proxy would drop them. Stateless; blocks on the kernel.
 */
final class StaleConnections {
    private static final Logger LOG = LoggerFactory.getLogger(StaleConnections.class);

    private StaleConnections() {}

    /** Keeps the connections whose other end has a local address, because they have never stopped passing this node. */
    static void delete(NetlinkKernel kernel, InetAddress guest, Set<InetAddress> local) {
        TuplePattern fromGuest = TuplePattern.ANY.from(guest);
        try (ConntrackNetlink conntrack = ConntrackNetlink.open(kernel)) {
            List<TrackedConnection> outbound = new ArrayList<>();
            List<TrackedConnection> inbound = new ArrayList<>();
            conntrack.forEach(ConnectionFilter.ALL.withOriginal(fromGuest), outbound::add);
            conntrack.forEach(ConnectionFilter.ALL.withReply(fromGuest), inbound::add);
            outbound.removeIf(each -> local.contains(each.reply().source()));
            inbound.removeIf(each -> local.contains(each.reply().destination()));
            for (TrackedConnection each : Iterables.concat(outbound, inbound)) {
                conntrack.delete(each);
            }
        } catch (NetlinkException e) {
            LOG.warn(
                    "Cannot delete the old conntrack entries of {}, so its connections may stall: {}",
                    guest.getHostAddress(),
                    e.getMessage());
        }
    }
}
