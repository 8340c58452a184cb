package io.fastdp.mesh.connection;

import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;

/**
 * Replaces a temporary IPv6 address (RFC 8981) of this host by the lasting one of the same network. The kernel prefers the
 * temporary one as a source, but drops it within days, and peers remember the address from which they were dialled.
 */
public final class TemporaryAddresses {
    private static final Path TABLE = Path.of("/proc/thread-self/net/if_inet6");

    /** Flags of linux/if_addr.h. */
    private static final int TEMPORARY = 0x01;

    private static final int DAD_FAILED_DEPRECATED_OR_TENTATIVE = 0x08 | 0x20 | 0x40;

    /** Temporary addresses are made only in networks with a prefix of 64 bits. */
    private static final int PREFIX_DIGITS = 16;

    private record Row(String address, String device, int flags) {
        static Row parse(String line) {
            String[] columns = line.strip().split("\\s+", -1);
            return new Row(columns[0], columns[1], Integer.parseUnsignedInt(columns[4], 16));
        }

        boolean replaces(Row other) {
            return (flags & (TEMPORARY | DAD_FAILED_DEPRECATED_OR_TENTATIVE)) == 0
                    && device.equals(other.device)
                    && address.regionMatches(0, other.address, 0, PREFIX_DIGITS);
        }
    }

    private TemporaryAddresses() {}

    /** Returns the address itself unless it is temporary and has a lasting counterpart. */
    public static InetAddress lasting(InetAddress own) {
        try {
            return own instanceof Inet6Address ? lasting(own, Files.readAllLines(TABLE)) : own;
        } catch (IOException e) {
            return own; // The kernel's choice works too, for a while.
        }
    }

    static InetAddress lasting(InetAddress own, List<String> table) throws UnknownHostException {
        String digits = HexFormat.of().formatHex(own.getAddress());
        List<Row> rows = table.stream().map(Row::parse).toList();
        String chosen = rows.stream()
                .filter(row -> row.address().equals(digits) && (row.flags() & TEMPORARY) != 0)
                .flatMap(temporary -> rows.stream().filter(row -> row.replaces(temporary)))
                .map(Row::address)
                .findFirst()
                .orElse(digits);
        return chosen.equals(digits)
                ? own
                : InetAddress.getByAddress(HexFormat.of().parseHex(chosen));
    }
}
