package io.fastdp.agent.http;

import com.google.common.base.Splitter;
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
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Asks the kernel which user owns the other end of a TCP connection within this network namespace. */
final class SocketOwner {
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
