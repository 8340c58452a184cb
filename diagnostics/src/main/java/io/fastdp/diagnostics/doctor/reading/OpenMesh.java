package io.fastdp.diagnostics.doctor.reading;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.collect.Lists;
import com.google.common.net.InetAddresses;
import io.fastdp.base.text.Abridged;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Detects that the agent listens on a public IP address without a mesh password, so that any host that reaches it can
 * join the network. {@code fastdp doctor} and the installer use it.
 *
 * <p>The result is shown as a note and never as a fault ({@link Finding}), because the node works and an external
 * firewall may protect it. A public address that a NAT router maps to a private address of the host is not detected,
 * because the host cannot see it.
 */
public final class OpenMesh {
    /** The ranges that hosts on the Internet cannot reach. IPv6 has global addresses only in {@link #GLOBAL_IPV6}. */
    private static final List<IpPrefix> NOT_PUBLIC = Stream.of(
                    "0.0.0.0/8",
                    "127.0.0.0/8",
                    "224.0.0.0/3", // multicast and reserved
                    "192.0.0.0/24", // protocol assignments, such as 464XLAT
                    "169.254.0.0/16", // link-local
                    "100.64.0.0/10", // carrier-grade NAT
                    // Private networks.
                    "10.0.0.0/8",
                    "172.16.0.0/12",
                    "192.168.0.0/16",
                    // Documentation and benchmarks. They stand for public addresses in examples, but are not routed.
                    "192.0.2.0/24",
                    "198.51.100.0/24",
                    "203.0.113.0/24",
                    "198.18.0.0/15",
                    "2001:db8::/32",
                    "3fff::/20",
                    "2001:2::/48")
            .map(IpPrefix::parse)
            .toList();

    private static final IpPrefix GLOBAL_IPV6 = IpPrefix.parse("2000::/3");
    private static final String TCP_LISTEN = "0A";
    private static final int MAX_NAMED = 3;

    private OpenMesh() {}

    /**
     * Selects the public addresses on which a listener can be reached.
     *
     * @param bound the listener's address; {@code ::} stands for all addresses, and {@code 0.0.0.0} for those of IPv4
     * @param ofHost the host's addresses
     * @param containerRanges the address ranges of containers, which are not public whatever their prefix
     */
    public static List<InetAddress> publicAddresses(
            InetAddress bound, List<InetAddress> ofHost, List<IpPrefix> containerRanges) {
        return (bound.isAnyLocalAddress() ? ofHost : List.of(bound))
                .stream()
                        .filter(address -> isIpv6(bound) || !isIpv6(address))
                        .filter(address -> !isIpv6(address) || GLOBAL_IPV6.contains(address))
                        .filter(address -> Stream.concat(NOT_PUBLIC.stream(), containerRanges.stream())
                                .noneMatch(range -> range.contains(address)))
                        .distinct()
                        .toList();
    }

    private static boolean isIpv6(InetAddress address) {
        return IpPrefix.host(address).isIpv6();
    }

    /** Returns the addresses of all interfaces in this network namespace. */
    public static List<InetAddress> hostAddresses(NetlinkKernel kernel) throws NetlinkException {
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            return route.addresses().list().stream()
                    .map(each -> each.prefix().address())
                    .toList();
        }
    }

    /** The first line of the note. */
    public static String describe(List<InetAddress> addresses) {
        return "the mesh has no password and listens on the public address" + (addresses.size() == 1 ? " " : "es ")
                + Abridged.join(Lists.transform(addresses, InetAddresses::toAddrString), MAX_NAMED)
                + ": any host that reaches it can join the network, and traffic is not encrypted";
    }

    /** Returns the public addresses on which a running agent listens; none if it has a password. */
    public static List<InetAddress> read(NetlinkKernel kernel, AgentReport report) throws IOException {
        if (!report.lacksPassword()) {
            return List.of();
        }
        List<IpPrefix> ranges = new ArrayList<>();
        report.ipam().ifPresent(ipam -> ranges.add(ipam.range().prefix()));
        report.ipv6().ifPresent(ipv6 -> ranges.add(ipv6.prefix()));
        List<InetAddress> ofHost = hostAddresses(kernel);
        // The report does not have --host, but the kernel knows where the agent of any release listens.
        return listeners(
                        Path.of("/proc/thread-self/net"),
                        report.router().settings().port())
                .stream()
                .flatMap(bound -> publicAddresses(bound, ofHost, ranges).stream())
                .distinct()
                .toList();
    }

    /** Returns the addresses of the TCP sockets that listen on a port, from the tables in {@code /proc/net}. */
    static List<InetAddress> listeners(Path tables, int port) throws IOException {
        String suffix = ":%04X".formatted(port);
        List<InetAddress> bound = new ArrayList<>();
        for (Path table : List.of(tables.resolve("tcp"), tables.resolve("tcp6"))) {
            if (!Files.exists(table)) {
                continue; // a kernel without IPv6
            }
            try (BufferedReader reader = Files.newBufferedReader(table, ISO_8859_1)) {
                // The kernel lists listeners first, and a busy host has very many other sockets.
                List<String[]> sockets = reader.lines()
                        .skip(1)
                        .map(line -> line.strip().split("\\s+", -1))
                        .takeWhile(fields -> fields.length > 3 && fields[3].equals(TCP_LISTEN))
                        .filter(fields -> fields[1].endsWith(suffix))
                        .toList();
                for (String[] fields : sockets) {
                    bound.add(address(fields[1].substring(0, fields[1].indexOf(':'))));
                }
            }
        }
        return bound;
    }

    /** The kernel prints each four bytes of an address as a native integer. */
    private static InetAddress address(String hex) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
        for (int i = 0; i < hex.length(); i += 8) {
            bytes.putInt(Integer.parseUnsignedInt(hex, i, i + 8, 16));
        }
        return InetAddress.getByAddress(bytes.array());
    }
}
