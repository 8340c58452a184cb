package io.fastdp.agent.cli.install;

import com.google.common.net.InetAddresses;
import io.fastdp.base.socket.SocketTable;
import io.fastdp.controller.addressing.RouteOverlap.HostRoute;
import io.fastdp.ipam.address.Cidr;
import java.io.IOException;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;

/**
 * Reads a host's sockets, devices and routes from {@code /proc/net} for the installer's checks. Unlike netlink queries,
 * these files can also be read below the directory given by {@code --root}.
 */
record ProcNetReader(InstallHost host) {
    private static final String HEX_ADDRESS = "\\p{XDigit}{8}";

    /** A TCP or UDP port. */
    record Port(String protocol, int number) {
        static Port tcp(int number) {
            return new Port("tcp", number);
        }

        static Port udp(int number) {
            return new Port("udp", number);
        }

        @Override
        public String toString() {
            return protocol + "/" + number;
        }
    }

    /** Returns whether a server socket of IPv4 or IPv6 is bound to the port. */
    boolean isBound(Port port) {
        boolean isTcp = port.protocol().equals("tcp");
        try {
            return (isTcp ? SocketTable.TCP : SocketTable.UDP)
                    .read(
                            host.path("/proc/net"),
                            sockets -> sockets.filter(socket -> isTcp ? socket.isListening() : !socket.isConnected())
                                    .map(SocketTable.Entry::localPort))
                    .contains(port.number());
        } catch (IOException e) {
            return false; // The agent reports a port that is in use when it starts.
        }
    }

    List<String> devices() {
        return host.table("/proc/net/dev").stream()
                .filter(row -> row.get(0).contains(":"))
                .map(row -> row.get(0).substring(0, row.get(0).indexOf(':')))
                .toList();
    }

    /** Returns the unicast routes of the main table. The kernel lists other types, such as blackhole, with the device {@code *}. */
    List<HostRoute> routes() {
        return host.table("/proc/net/route").stream()
                .filter(row -> row.size() > 7
                        && row.get(1).matches(HEX_ADDRESS)
                        && row.get(7).matches(HEX_ADDRESS))
                .filter(row -> !row.get(0).equals("*"))
                .map(row -> new HostRoute(
                        new Cidr(InetAddresses.fromInteger(address(row.get(1))), Integer.bitCount(address(row.get(7)))),
                        Optional.of(row.get(0))))
                .toList();
    }

    /** The kernel prints an address in network byte order as a native integer. */
    private static int address(String hex) {
        int value = Integer.parseUnsignedInt(hex, 16);
        return ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN ? Integer.reverseBytes(value) : value;
    }
}
