package io.fastdp.diagnostics.trace;

import com.google.common.base.Splitter;
import com.google.common.io.BaseEncoding;
import com.google.common.net.InetAddresses;
import com.google.common.primitives.UnsignedInts;
import com.google.common.primitives.UnsignedLongs;
import io.fastdp.netlink.IpProtocols;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Looks up the backends of an IPVS service in {@code /proc/net/ip_vs}, for kube-proxy's IPVS mode. Stateless. */
final class IpvsServices {
    /** The name to display. */
    static final String NAME = "IPVS";

    private static final Path TABLE = Path.of("/proc/thread-self/net/ip_vs");
    private static final Path COUNTERS = Path.of("/proc/thread-self/net/ip_vs_stats");
    /**
     * The index of the line with the counters, after two header lines: connections, packets in, packets out and bytes.
     */
    private static final int FIGURES = 2;

    private static final String SERVER = "->";
    private static final int HEX = 16;

    private IpvsServices() {}

    /**
     * Returns the backends of a service in the calling thread's network namespace, or empty if there is no such
     * service.
     */
    static Optional<List<InetSocketAddress>> backends(TracedConnection question) throws IOException {
        return Files.isReadable(TABLE) ? backends(Files.readAllLines(TABLE), question) : Optional.empty();
    }

    /** Returns how many packets IPVS has forwarded for all services, or empty if the kernel has no IPVS. */
    static Optional<Long> packets() throws IOException {
        List<String> lines = Files.isReadable(COUNTERS) ? Files.readAllLines(COUNTERS) : List.of();
        String[] figures = lines.size() > FIGURES ? lines.get(FIGURES).strip().split("\\s+", -1) : new String[0];
        return figures.length > 1 ? Optional.of(UnsignedLongs.parseUnsignedLong(figures[1], HEX)) : Optional.empty();
    }

    static Optional<List<InetSocketAddress>> backends(List<String> table, TracedConnection question) {
        String protocol = question.protocol() == IpProtocols.TCP ? "TCP" : "UDP";
        String wanted = String.format("%s:%04X", hexadecimal(question.destination()), question.port());
        List<InetSocketAddress> found = new ArrayList<>();
        boolean is = false;
        boolean exists = false;
        for (String line : table) {
            String[] words = line.strip().split("\\s+", -1);
            if (words.length < 2) {
                continue;
            }
            if (!words[0].equals(SERVER)) {
                is = words[0].equals(protocol) && words[1].equals(wanted);
                exists |= is;
            } else if (is) {
                int port = words[1].lastIndexOf(':');
                found.add(new InetSocketAddress(
                        address(words[1].substring(0, port)), Integer.parseInt(words[1].substring(port + 1), HEX)));
            }
        }
        return exists ? Optional.of(found) : Optional.empty();
    }

    /** Formats an address as the table does: {@code 0A600001}, or {@code [fd00:0000:0000:0000:0000:0000:0000:0001]}. */
    private static String hexadecimal(InetAddress address) {
        String octets = BaseEncoding.base16().encode(address.getAddress());
        return address instanceof Inet4Address
                ? octets
                : "[" + String.join(":", Splitter.fixedLength(4).split(octets.toLowerCase(Locale.ROOT))) + "]";
    }

    private static InetAddress address(String hexadecimal) {
        return hexadecimal.startsWith("[")
                ? InetAddresses.forUriString(hexadecimal)
                : InetAddresses.fromInteger(UnsignedInts.parseUnsignedInt(hexadecimal, HEX));
    }
}
