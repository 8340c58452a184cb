package io.fastdp.netlink.conntrack;

import io.fastdp.netlink.AttributeWriter;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetfilterMessage;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetlinkMessage;
import io.fastdp.netlink.NetlinkProtocol;
import io.fastdp.netlink.NetlinkSocket;
import java.io.Closeable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Lists, changes and deletes entries of the conntrack table of one network namespace. The kernel tracks connections only if a
 * rule or another subsystem requires it. Thread-safe: requests are serialised.
 */
public final class ConntrackNetlink implements Closeable {
    private final NetlinkSocket socket;

    private ConntrackNetlink(NetlinkSocket socket) {
        this.socket = socket;
    }

    /** Opens a socket. */
    public static ConntrackNetlink open(NetlinkKernel kernel) throws NetlinkException {
        return new ConntrackNetlink(NetlinkSocket.open(kernel, NetlinkProtocol.NETFILTER));
    }

    /**
     * Passes on all matching connections one by one, without storing them. One that begins or ends meanwhile may be
     * missing, and one may occur twice if the table grows.
     *
     * @param connections must not use this object
     * @throws NetlinkException also if some are missing; EINVAL if the kernel cannot list connections
     */
    public void forEach(ConnectionFilter filter, Consumer<TrackedConnection> connections) throws NetlinkException {
        NetlinkMessage request = NetlinkMessage.request(ConntrackCodec.GET, 0, ConntrackCodec.request(filter));
        socket.stream("list tracked connections", request, message -> {
            if (message.type() == ConntrackCodec.NEW) {
                TrackedConnection connection = ConntrackCodec.read(message.payload());
                if (filter.matches(connection)) {
                    connections.accept(connection);
                }
            }
        });
    }

    /** Passes on the TCP connections that have all these bits in their mark. The limits are those of {@link #forEach}. */
    public void forEachTcp(int markBits, Consumer<TcpEntry> entries) throws NetlinkException {
        streamTcp("list marked connections", ConntrackCodec.requestMarked(markBits), entries);
    }

    /** Like {@link #forEach}, for TCP connections with their states. */
    public void forEachTcp(ConnectionFilter filter, Consumer<TcpEntry> entries) throws NetlinkException {
        streamTcp("list tracked TCP connections", ConntrackCodec.request(filter), entry -> {
            if (filter.matches(entry.connection())) {
                entries.accept(entry);
            }
        });
    }

    private void streamTcp(String operation, AttributeWriter body, Consumer<TcpEntry> entries) throws NetlinkException {
        socket.stream(operation, NetlinkMessage.request(ConntrackCodec.GET, 0, body), message -> {
            if (message.type() == ConntrackCodec.NEW) {
                ConntrackCodec.readTcp(message.payload()).ifPresent(entries);
            }
        });
    }

    /** Reads the drop counters, which many kernels do not list in {@code /proc}. */
    public ConntrackDrops drops() throws NetlinkException {
        String operation = "read the statistics of conntrack";
        List<NetlinkMessage> replies =
                socket.dump(operation, NetlinkMessage.request(ConntrackDrops.GET, 0, NetfilterMessage.body(0, 0)));
        return NetlinkCalls.decoding(operation, () -> ConntrackDrops.read(replies));
    }

    /** Looks up the connection in the default zone that has this tuple in either direction. It walks no table. */
    public Optional<TrackedConnection> find(ConnectionTuple tuple) throws NetlinkException {
        String operation = "look up " + tuple;
        NetlinkMessage request = NetlinkMessage.request(ConntrackCodec.GET, 0, ConntrackCodec.name(tuple));
        List<NetlinkMessage> answers = NetlinkCalls.ifPresent(() -> socket.query(operation, request), Errno.ENOENT)
                .orElse(List.of());
        return NetlinkCalls.decoding(
                operation, () -> answers.stream().findFirst().map(answer -> ConntrackCodec.read(answer.payload())));
    }

    /** Sets the time until a connection's entry expires, unless it is gone. Its next packet sets that time again. */
    public void setTimeout(TrackedConnection connection, Duration timeout) throws NetlinkException {
        change("set the timeout of " + connection, ConntrackCodec.setTimeout(connection, timeout));
    }

    /** Clears bits of a connection's mark, unless the connection is gone. */
    public void clearMark(TrackedConnection connection, int bits) throws NetlinkException {
        change("change the mark of " + connection, ConntrackCodec.clearMark(connection, bits));
    }

    private void change(String operation, AttributeWriter body) throws NetlinkException {
        NetlinkMessage request = NetlinkMessage.request(ConntrackCodec.NEW, 0, body);
        NetlinkCalls.attempt(() -> socket.request(operation, request), Errno.ENOENT);
    }

    /**
     * Deletes a connection from the table: rules treat its next packet as the first of a new connection.
     *
     * @return false if it is gone already
     */
    public boolean delete(TrackedConnection connection) throws NetlinkException {
        NetlinkMessage request = NetlinkMessage.request(ConntrackCodec.DELETE, 0, ConntrackCodec.name(connection));
        return NetlinkCalls.attempt(() -> socket.request("delete " + connection, request), Errno.ENOENT);
    }

    @Override
    public void close() {
        socket.close();
    }
}
