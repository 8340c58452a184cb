package io.fastdp.policy.dns;

import com.google.common.cache.CacheBuilder;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.conntrack.ConnectionFilter;
import io.fastdp.netlink.conntrack.ConntrackNetlink;
import io.fastdp.netlink.conntrack.TcpEntry;
import io.fastdp.netlink.conntrack.TrackedConnection;
import io.fastdp.netlink.conntrack.TuplePattern;
import io.fastdp.policy.dns.AnswerDecoder.Connection;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the TCP connections to DNS servers whose answers the agent cannot read, so that their clients reconnect (ADR 68). It
 * deletes their conntrack entries, and the rules of the policies then answer the client's next segment with a reset. One
 * thread may call {@link #request} while another calls {@link #terminateRequested}.
 */
final class StreamTerminator {
    private static final int CAPACITY = 1024;
    /** Limits the scans of the conntrack table that pods can cause. */
    private static final Duration PAUSE = Duration.ofSeconds(1);
    /** The time between attempts on a connection that goes on, as an untracked one does. */
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(StreamTerminator.class);

    private final NetlinkKernel kernel;
    private final BlockingQueue<Connection> requested = new LinkedBlockingQueue<>(CAPACITY);
    private final Set<Connection> recent = Collections.newSetFromMap(CacheBuilder.newBuilder()
            .maximumSize(CAPACITY)
            .expireAfterWrite(RETRY_INTERVAL)
            .<Connection, Boolean>build()
            .asMap());

    StreamTerminator(NetlinkKernel kernel) {
        this.kernel = kernel;
    }

    /** Never blocks. If too many requests are waiting, the connection's next answer repeats this one. */
    void request(Connection connection) {
        if (!recent.contains(connection) && requested.offer(connection)) {
            recent.add(connection);
        }
    }

    /** Waits for requests and carries them out. Returns early if the thread is interrupted. */
    void terminateRequested() throws NetlinkException {
        try {
            Set<Connection> connections = new HashSet<>(Set.of(requested.take()));
            requested.drainTo(connections);
            terminate(connections);
            Thread.sleep(PAUSE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void terminate(Set<Connection> connections) throws NetlinkException {
        Set<InetAddress> servers = connections.stream().map(Connection::server).collect(Collectors.toSet());
        List<TrackedConnection> found = new ArrayList<>();
        try (ConntrackNetlink conntrack = ConntrackNetlink.open(kernel)) {
            for (InetAddress server : servers) {
                conntrack.forEachTcp(ConnectionFilter.ALL.withReply(TuplePattern.ANY.from(server)), entry -> {
                    // A connection that is closing may still have to deliver its last answer.
                    if (entry.state() == TcpEntry.State.ESTABLISHED && connections.contains(of(entry.connection()))) {
                        found.add(entry.connection());
                    }
                });
            }
            for (TrackedConnection each : found) {
                if (conntrack.delete(each)) {
                    LOG.debug("Ended a DNS connection whose answers cannot be read: {}", each.original());
                }
            }
        }
    }

    /** The rules copy a reply with the client's own address, and with that of the pod behind a Service. */
    private static Connection of(TrackedConnection tracked) {
        return new Connection(
                tracked.original().source(),
                tracked.original().sourcePort(),
                tracked.reply().source(),
                tracked.reply().sourcePort());
    }
}
