package io.fastdp.diagnostics.trace;

import com.google.common.net.InetAddresses;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.RouterReport;
import java.net.InetAddress;
import java.util.Optional;

/**
 * The connection on which one node sends the frames for another node. It leads to that node or to a relay. Immutable.
 *
 * @param name the peer name of the node at the other end of the connection
 * @param nickname that node's name to display
 * @param address that node's address as the sender sees it, which may be that of a NAT router
 * @param overlay {@code fastdp} or {@code sleeve}; each direction of a connection has its own
 * @param wireguard that node's {@code host:port} outside the tunnel, if the connection runs inside WireGuard
 */
record MeshHop(
        String name,
        String nickname,
        InetAddress address,
        boolean established,
        String overlay,
        boolean encrypted,
        Optional<String> wireguard)
        implements JsonRecord {

    /** Returns the next hop from the reporting node to a peer, or empty if it has no route. */
    static Optional<MeshHop> of(RouterReport router, String peer) {
        return router.connectionTowards(peer)
                .map(connection -> new MeshHop(
                        connection.peer().orElseThrow().name(),
                        LogMessageFormatter.singleLine(
                                connection.peer().orElseThrow().nickName()),
                        InetAddresses.forString(connection.host()),
                        connection.isEstablished(),
                        overlay(connection),
                        connection.encrypted(),
                        connection.wireGuard().map(LogMessageFormatter::singleLine)));
    }

    static String overlay(ConnectionReport connection) {
        return connection.overlay().orElse(connection.fallbackText().isEmpty() ? TraceContext.PathToPeer.FAST : "");
    }
}
