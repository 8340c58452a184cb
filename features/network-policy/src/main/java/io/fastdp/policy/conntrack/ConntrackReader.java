package io.fastdp.policy.conntrack;

import io.fastdp.base.concurrent.Threads;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.conntrack.ConnectionFilter;
import io.fastdp.netlink.conntrack.ConnectionTuple;
import io.fastdp.netlink.conntrack.ConntrackNetlink;
import io.fastdp.netlink.conntrack.TrackedConnection;
import io.fastdp.policy.AttemptedConnection;
import io.fastdp.policy.model.Protocol;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Lists the kernel's conntrack entries, so that new policies can be checked against existing connections. Thread-safe;
 * each request runs on its own thread, one at a time.
 */
public final class ConntrackReader {
    /**
     * The maximum number of distinct flows that are listed. A flooded node has more, but the first ones are
     * representative.
     */
    public static final int MAX_FLOWS = 20_000;

    private final NetlinkKernel kernel;

    public ConntrackReader(NetlinkKernel kernel) {
        this.kernel = kernel;
    }

    /** Counts the tracked connections from or to these addresses, by flow. Fails with the kernel's error message. */
    public CompletionStage<Map<TrackedFlow, Integer>> read(Set<InetAddress> ends) {
        return CompletableFuture.supplyAsync(() -> list(ends), work -> Threads.start("fastdp-tracked", work));
    }

    private synchronized Map<TrackedFlow, Integer> list(Set<InetAddress> ends) {
        Map<TrackedFlow, Integer> found = new HashMap<>();
        try (ConntrackNetlink tracker = ConntrackNetlink.open(kernel)) {
            tracker.forEach(ConnectionFilter.ALL, connection -> {
                TrackedFlow flow = flow(connection);
                boolean isWanted = ends.contains(flow.flow().source())
                        || ends.contains(flow.flow().destination());
                if (isWanted && (found.size() < MAX_FLOWS || found.containsKey(flow))) {
                    found.merge(flow, 1, Integer::sum);
                }
            });
        } catch (NetlinkException e) {
            throw new UncheckedIOException("cannot list the kernel's tracked connections: " + e.getMessage(), e);
        }
        return found;
    }

    /** The reply's source is the real destination, even if the connection was made to a service. */
    static TrackedFlow flow(TrackedConnection connection) {
        ConnectionTuple original = connection.original();
        ConnectionTuple reply = connection.reply();
        boolean hasPorts = Protocol.of(original.protocol()).isPresent();
        return new TrackedFlow(
                new AttemptedConnection(
                        original.source(), reply.source(), original.protocol(), hasPorts ? reply.sourcePort() : 0),
                original.source().equals(reply.destination()) ? Optional.empty() : Optional.of(reply.destination()));
    }
}
