package io.fastdp.diagnostics.multicast;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.net.Inet6Address;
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
record ProcNet(Path directory) {
    /** The tables of the calling thread's network namespace. */
    static final ProcNet CURRENT = new ProcNet(Path.of("/proc/thread-self/net"));

    private static final Splitter COLUMNS = Splitter.onPattern("[\\s:]+").omitEmptyStrings();

    /** Returns the interfaces on which a group is joined. */
    List<String> joinedOn(InetAddress group) throws IOException {
        return group instanceof Inet6Address ? joinedOnIpv6(group) : joinedOnIpv4(group);
    }

    /** The line of each interface is followed by an indented line for each group, as a number in host byte order. */
    private List<String> joinedOnIpv4(InetAddress group) throws IOException {
        String wanted = HexFormat.of()
                .toHexDigits(ByteBuffer.wrap(group.getAddress())
                        .order(ByteOrder.nativeOrder())
                        .getInt());
        List<String> devices = new ArrayList<>();
        String device = "";
        for (String line : Files.readAllLines(directory.resolve("igmp"), ISO_8859_1)) {
            List<String> columns = COLUMNS.splitToList(line);
            if (columns.size() > 1 && !line.startsWith("\t")) {
                device = columns.get(1);
            } else if (columns.size() > 1 && columns.get(0).equalsIgnoreCase(wanted)) {
                devices.add(device);
            }
        }
        return devices;
    }

    private List<String> joinedOnIpv6(InetAddress group) throws IOException {
        String wanted = HexFormat.of().formatHex(group.getAddress());
        return ipv6Table("igmp6").stream()
                .map(COLUMNS::splitToList)
                .filter(columns -> columns.size() > 2 && columns.get(2).equalsIgnoreCase(wanted))
                .map(columns -> columns.get(1))
                .toList();
    }

    /** Returns whether a UDP socket of either IP family is bound to a port. */
    boolean hasUdpPort(int port) throws IOException {
        String wanted = HexFormat.of().toHexDigits((short) port);
        List<String> lines = new ArrayList<>(Files.readAllLines(directory.resolve("udp"), ISO_8859_1));
        lines.addAll(ipv6Table("udp6"));
        return lines.stream()
                .map(COLUMNS::splitToList)
                .anyMatch(columns -> columns.size() > 2 && columns.get(2).equalsIgnoreCase(wanted));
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
