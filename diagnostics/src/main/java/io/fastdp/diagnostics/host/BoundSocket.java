package io.fastdp.diagnostics.host;

import com.google.common.base.Splitter;
import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.packet.ProbePacket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * A listening TCP socket or a UDP socket, as {@code /proc/net} lists it. Immutable.
 *
 * @param queued the connections that wait to be accepted, or the bytes that wait to be read
 * @param drops the datagrams that the kernel has dropped for it; 0 for TCP
 */
public record BoundSocket(InetAddress address, int port, boolean isConnected, long queued, long drops) {
    private static final int ADDRESS = 1;
    private static final int PORT = 2;
    private static final int STATE = 5;
    private static final int QUEUED = 7;
    private static final int DROPS = 16;
    private static final String ESTABLISHED = "01";
    private static final String LISTEN = "0A";

    /** A container decides how many sockets it has. */
    public static final int MAX_PER_IP_VERSION = 1000;

    /** Reads the sockets of TCP or UDP in the calling thread's network namespace. */
    public static List<BoundSocket> read(int protocol) throws IOException {
        boolean isTcp = protocol == ProbePacket.TCP;
        List<BoundSocket> all = new ArrayList<>();
        for (String file : isTcp ? List.of("tcp", "tcp6") : List.of("udp", "udp6")) {
            Path path = ProtocolCounters.DIRECTORY.resolve(file);
            try (Stream<String> lines = Files.exists(path) ? Files.lines(path) : Stream.empty()) {
                lines.skip(1)
                        .limit(MAX_PER_IP_VERSION)
                        .map(ProtocolCounters.COLUMNS::splitToList)
                        // The kernel lists the listening sockets before the connections.
                        .takeWhile(row -> !isTcp || row.get(STATE).equals(LISTEN))
                        .forEach(row -> all.add(parse(row, isTcp)));
            } catch (UncheckedIOException e) {
                throw new IOException("cannot read " + path + ": " + e.getMessage(), e);
            }
        }
        return all;
    }

    private static BoundSocket parse(List<String> row, boolean isTcp) {
        // The kernel prints an address as native integers.
        ByteBuffer octets = ByteBuffer.allocate(row.get(ADDRESS).length() / 2).order(ByteOrder.nativeOrder());
        Splitter.fixedLength(8).split(row.get(ADDRESS)).forEach(word -> octets.putInt(HexFormat.fromHexDigits(word)));
        return new BoundSocket(
                IpAddresses.of(octets.array()),
                HexFormat.fromHexDigits(row.get(PORT)),
                row.get(STATE).equals(ESTABLISHED),
                HexFormat.fromHexDigitsToLong(row.get(QUEUED)),
                isTcp ? 0 : Long.parseLong(row.get(DROPS)));
    }

    /** Whether packets to this address can reach the socket. The kernel does not tell whether one of IPv6 refuses IPv4. */
    public boolean covers(InetAddress destination) {
        return address.equals(destination)
                || (address.isAnyLocalAddress()
                        && (address instanceof Inet6Address || destination instanceof Inet4Address));
    }
}
