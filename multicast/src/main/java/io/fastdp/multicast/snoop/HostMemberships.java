package io.fastdp.multicast.snoop;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.fastdp.netlink.route.LinkIndex;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Reads the groups that the host's own programs have joined on a link, in the calling thread's network namespace. This
 * replaces queries to the host: a query on the bridge would reach all nodes, and the host's firewall might drop it.
 */
final class HostMemberships {
    private static final Path IGMP = Path.of("/proc/thread-self/net/igmp");
    private static final Path MLD = Path.of("/proc/thread-self/net/igmp6");
    private static final Splitter FIELDS =
            Splitter.on(CharMatcher.anyOf(" \t")).omitEmptyStrings().limit(4);

    private HostMemberships() {}

    static List<InetAddress> read(LinkIndex link, boolean ipv4) throws IOException {
        String index = Integer.toString(link.value());
        return ipv4 ? ipv4(index) : ipv6(index);
    }

    /** A line for each link is followed by indented lines with its groups, printed as native integers. */
    private static List<InetAddress> ipv4(String index) throws IOException {
        List<InetAddress> groups = new ArrayList<>();
        boolean wanted = false;
        for (String line : Files.readAllLines(IGMP, StandardCharsets.ISO_8859_1)) {
            if (!line.startsWith("\t")) {
                wanted = line.startsWith(index + "\t");
            } else if (wanted) {
                int group = HexFormat.fromHexDigits(FIELDS.splitToList(line).get(0));
                ByteBuffer octets = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.nativeOrder());
                groups.add(InetAddress.getByAddress(octets.putInt(group).array()));
            }
        }
        return groups;
    }

    /** Each line begins with a link's index, its name and a group. */
    private static List<InetAddress> ipv6(String index) throws IOException {
        List<InetAddress> groups = new ArrayList<>();
        try {
            for (String line : Files.readAllLines(MLD, StandardCharsets.ISO_8859_1)) {
                if (line.startsWith(index + " ")) {
                    groups.add(InetAddress.getByAddress(
                            HexFormat.of().parseHex(FIELDS.splitToList(line).get(2))));
                }
            }
        } catch (NoSuchFileException e) {
            return List.of(); // the kernel runs without IPv6
        }
        return groups;
    }
}
