package io.fastdp.policy.conntrack;

import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.conntrack.ConnectionFilter;
import io.fastdp.netlink.conntrack.ConnectionTuple;
import io.fastdp.netlink.conntrack.ConntrackNetlink;
import io.fastdp.netlink.conntrack.TrackedConnection;
import io.fastdp.netlink.conntrack.TuplePattern;
import io.fastdp.policy.AttemptedConnection;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * Terminates connections by deleting their conntrack entries. This is needed because packets of established connections
 * are not checked against network policies again. Stateless; blocks on netlink.
 */
public interface ConntrackCleaner {
    /**
     * Ends connections of addresses that have left their pods, so that the next pod with the address does not inherit
     * them.
     */
    void end(Collection<InetAddress> released) throws NetlinkException;

    /**
     * Ends some connections, so that policies are applied to their next packets.
     *
     * @return number of ended connections
     */
    int endAll(Predicate<AttemptedConnection> which) throws NetlinkException;

    /**
     * The connections of a real kernel.
     *
     * @param clearCache runs after each call, since a cached connection outlasts its conntrack entry. {@link #end} is
     *     called after every change of the rules, so it also runs then.
     */
    static ConntrackCleaner of(NetlinkKernel kernel, Runnable clearCache) {
        return new ConntrackCleaner() {
            @Override
            public void end(Collection<InetAddress> released) throws NetlinkException {
                if (released.isEmpty()) {
                    clearCache.run();
                    return;
                }
                try (ConntrackNetlink tracker = ConntrackNetlink.open(kernel)) {
                    for (InetAddress address : released) {
                        for (ConnectionFilter filter : List.of(
                                ConnectionFilter.ALL.withOriginal(TuplePattern.ANY.from(address)),
                                ConnectionFilter.ALL.withOriginal(TuplePattern.ANY.to(address)),
                                // Connections to a service.
                                ConnectionFilter.ALL.withReply(TuplePattern.ANY.from(address)))) {
                            delete(tracker, filter, flow -> true);
                        }
                    }
                } finally {
                    clearCache.run();
                }
            }

            @Override
            public int endAll(Predicate<AttemptedConnection> which) throws NetlinkException {
                try (ConntrackNetlink tracker = ConntrackNetlink.open(kernel)) {
                    return delete(tracker, ConnectionFilter.ALL, which);
                } finally {
                    clearCache.run();
                }
            }
        };
    }

    private static int delete(ConntrackNetlink tracker, ConnectionFilter filter, Predicate<AttemptedConnection> which)
            throws NetlinkException {
        List<TrackedConnection> found = new ArrayList<>();
        tracker.forEach(filter, connection -> {
            if (which.test(flow(connection))) {
                found.add(connection);
            }
        });
        for (TrackedConnection each : found) {
            tracker.delete(each);
        }
        return found.size();
    }

    /**
     * The connection as policies see it: its destination is the pod behind a service, which is the source of the reply.
     */
    private static AttemptedConnection flow(TrackedConnection connection) {
        ConnectionTuple original = connection.original();
        ConnectionTuple reply = connection.reply();
        return new AttemptedConnection(original.source(), reply.source(), original.protocol(), reply.sourcePort());
    }
}
