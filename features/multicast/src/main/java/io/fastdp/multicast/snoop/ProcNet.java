package io.fastdp.multicast.snoop;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.Splitter;
import io.fastdp.base.socket.SocketTable;
import io.fastdp.netlink.route.LinkIndex;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Reads the multicast memberships and the UDP ports of a network namespace from the kernel's tables in {@code
 * /proc/net}. Unlike snooping, this works without a flag, and shows the memberships of all interfaces. Stateless.
 *
 * @param directory the directory that contains the tables
 */
public record ProcNet(Path directory) {
    /** The tables of the calling thread's network namespace. */
    public static final ProcNet CURRENT = new ProcNet(Path.of("/proc/thread-self/net"));

    private static final Splitter COLUMNS = Splitter.onPattern("[\\s:]+").omitEmptyStrings();

    private record Membership(LinkIndex link, String device, InetAddress group) {}

    /** Returns the names of the interfaces on which a group is joined. */
    public List<String> joinedOn(InetAddress group) throws IOException {
        return memberships(group instanceof Inet4Address).stream()
                .filter(each -> each.group().equals(group))
                .map(Membership::device)
                .toList();
    }

    /** Returns the groups of one IP version that are joined on an interface. */
    List<InetAddress> groups(LinkIndex link, boolean ipv4) throws IOException {
        return memberships(ipv4).stream()
                .filter(each -> each.link().equals(link))
                .map(Membership::group)
                .toList();
    }

    private List<Membership> memberships(boolean ipv4) throws IOException {
        return ipv4 ? ipv4Memberships() : ipv6Memberships();
    }

    /** The line of each interface is followed by an indented line for each group, as a number in host byte order. */
    private List<Membership> ipv4Memberships() throws IOException {
        List<Membership> all = new ArrayList<>();
        List<String> device = List.of();
        for (String line : Files.readAllLines(directory.resolve("igmp"), ISO_8859_1)) {
            List<String> columns = COLUMNS.splitToList(line);
            if (line.startsWith("\t")) {
                ByteBuffer octets = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.nativeOrder());
                all.add(membership(
                        device,
                        octets.putInt(HexFormat.fromHexDigits(columns.get(0))).array()));
            } else {
                device = columns;
            }
        }
        return all;
    }

    private List<Membership> ipv6Memberships() throws IOException {
        List<Membership> all = new ArrayList<>();
        for (String line : ipv6Table("igmp6")) {
            List<String> columns = COLUMNS.splitToList(line);
            all.add(membership(columns, HexFormat.of().parseHex(columns.get(2))));
        }
        return all;
    }

    /** @param device the columns of a line that begins with the index and the name of an interface */
    private static Membership membership(List<String> device, byte[] group) throws IOException {
        return new Membership(
                new LinkIndex(Integer.parseInt(device.get(0))), device.get(1), InetAddress.getByAddress(group));
    }

    /** Returns whether a UDP socket of either IP family is bound to a port. */
    public boolean hasUdpPort(int port) throws IOException {
        return SocketTable.UDP
                .read(directory, sockets -> sockets.map(SocketTable.Entry::localPort))
                .contains(port);
    }

    private List<String> ipv6Table(String name) throws IOException {
        try {
            return Files.readAllLines(directory.resolve(name), ISO_8859_1);
        } catch (NoSuchFileException e) {
            if (!Files.isDirectory(directory)) {
                throw e;
            }
            return List.of(); // this kernel has no IPv6
        }
    }
}
