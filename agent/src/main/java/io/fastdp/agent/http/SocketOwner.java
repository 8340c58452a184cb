package io.fastdp.agent.http;

import io.fastdp.base.socket.SocketTable;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.conntrack.ConnectionTuple;
import io.fastdp.netlink.conntrack.ConntrackNetlink;
import io.fastdp.netlink.conntrack.TrackedConnection;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the kernel which user owns the other end of a TCP connection within this network namespace. */
final class SocketOwner {
    private static final Logger LOG = LoggerFactory.getLogger(SocketOwner.class);

    /** The kernel may skip a socket while others come and go. */
    private static final int ATTEMPTS = 3;

    private SocketOwner() {}

    /** Returns empty if the client is elsewhere or has closed its socket. Blocks for longer, the more sockets the host has. */
    static OptionalLong of(InetSocketAddress client, InetSocketAddress server) throws IOException {
        OptionalLong owner = ofSocket(client, server);
        if (owner.isPresent()) {
            return owner;
        }
        Optional<InetSocketAddress> original = beforeSourceNat(client, server);
        return original.isPresent() ? ofSocket(original.get(), server) : owner;
    }

    /**
     * A masquerading rule that names no interface also translates connections over loopback. Destination NAT is not
     * undone, because such a client did not mean to call the agent.
     */
    private static Optional<InetSocketAddress> beforeSourceNat(InetSocketAddress client, InetSocketAddress server)
            throws IOException {
        // Without this check, any caller could have the kernel load conntrack.
        if (!Files.exists(Path.of("/proc/sys/net/netfilter/nf_conntrack_count"))) {
            return Optional.empty();
        }
        ConnectionTuple reply = new ConnectionTuple(
                server.getAddress(), client.getAddress(), IpProtocols.TCP, server.getPort(), client.getPort());
        try (ConntrackNetlink conntrack = ConntrackNetlink.open(NetlinkKernel.host())) {
            return conntrack
                    .find(reply)
                    .map(TrackedConnection::original)
                    .filter(sent -> new InetSocketAddress(sent.destination(), sent.destinationPort()).equals(server))
                    .map(sent -> new InetSocketAddress(sent.source(), sent.sourcePort()))
                    .filter(source -> !source.equals(client));
        } catch (NetlinkException e) {
            LOG.debug("Cannot look up a caller in conntrack: {}", e.getMessage());
            return Optional.empty();
        }
    }

    private static OptionalLong ofSocket(InetSocketAddress client, InetSocketAddress server) throws IOException {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            List<Long> owners = SocketTable.TCP.read(
                    SocketTable.CURRENT,
                    sockets -> sockets.filter(socket -> socket.localPort() == client.getPort())
                            .filter(socket -> socket.local().equals(client)
                                    && socket.remote().equals(server)
                                    && socket.isOpen())
                            .map(SocketTable.Entry::uid)
                            .limit(1));
            if (!owners.isEmpty()) {
                return OptionalLong.of(owners.get(0));
            }
        }
        return OptionalLong.empty();
    }
}
