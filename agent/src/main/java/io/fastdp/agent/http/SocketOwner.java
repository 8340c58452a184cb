package io.fastdp.agent.http;

import com.google.common.base.Splitter;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.conntrack.ConnectionTuple;
import io.fastdp.netlink.conntrack.ConntrackNetlink;
import io.fastdp.netlink.conntrack.TrackedConnection;
import io.fastdp.netlink.packet.ProbePacket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the kernel which user owns the other end of a TCP connection within this network namespace. */
final class SocketOwner {
    private static final Logger LOG = LoggerFactory.getLogger(SocketOwner.class);

    /** The kernel may skip a socket while others come and go. */
    private static final int ATTEMPTS = 3;

    private static final int LOCAL = 1;
    private static final int REMOTE = 2;
    private static final int UID = 7;
    private static final int INODE = 9;

    /** An IPv6 socket that is connected over IPv4 has its addresses behind this prefix. */
    private static final String IPV4_MAPPED = hex(HexFormat.of().parseHex("00000000000000000000ffff"));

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
                server.getAddress(), client.getAddress(), ProbePacket.TCP, server.getPort(), client.getPort());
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
        String prefix = client.getAddress() instanceof Inet4Address ? IPV4_MAPPED : "";
        OptionalLong owner = OptionalLong.empty();
        for (int attempt = 0; attempt < ATTEMPTS && owner.isEmpty(); attempt++) {
            owner = find("tcp", text(client), text(server));
            if (owner.isEmpty()) {
                owner = find("tcp6", prefix + text(client), prefix + text(server));
            }
        }
        return owner;
    }

    private static OptionalLong find(String table, String client, String server) throws IOException {
        try (Stream<String> lines = Files.lines(Path.of("/proc/thread-self/net", table))) {
            return lines.filter(line -> line.contains(client))
                    .map(Splitter.on(' ').omitEmptyStrings()::splitToList)
                    .filter(row ->
                            row.get(LOCAL).equals(client) && row.get(REMOTE).equals(server))
                    // A closed socket has no inode, and is listed as root's whoever has owned it.
                    .filter(row -> !row.get(INODE).equals("0"))
                    .mapToLong(row -> Long.parseLong(row.get(UID)))
                    .findFirst();
        } catch (NoSuchFileException e) {
            return OptionalLong.empty(); // The kernel lacks this address family.
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static String text(InetSocketAddress end) {
        return hex(end.getAddress().getAddress()) + ":%04X".formatted(end.getPort());
    }

    /** The kernel prints an address as native integers. */
    private static String hex(byte[] address) {
        StringBuilder text = new StringBuilder();
        ByteBuffer words = ByteBuffer.wrap(address).order(ByteOrder.nativeOrder());
        while (words.hasRemaining()) {
            text.append("%08X".formatted(words.getInt()));
        }
        return text.toString();
    }
}
