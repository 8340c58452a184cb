package io.fastdp.multicast.snoop;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.fastdp.controller.attach.AttachmentSearch;
import io.fastdp.multicast.membership.MembershipTable;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reads from the kernel's tables which groups are joined on a link. For the host, this replaces queries: one on the
 * bridge would reach all nodes, and the host's firewall might drop it. For containers, it finds what queries miss.
 */
final class KernelMemberships {
    private static final Path IGMP = Path.of("/proc/thread-self/net/igmp");
    private static final Path MLD = Path.of("/proc/thread-self/net/igmp6");
    private static final Splitter FIELDS =
            Splitter.on(CharMatcher.anyOf(" \t")).omitEmptyStrings().limit(4);

    private KernelMemberships() {}

    /**
     * Tells the table the groups of the containers on some ports, if their network namespaces can be found. A container
     * whose firewall drops queries never repeats its reports, and an IGMPv1 host answers only after the learning has
     * ended.
     */
    static void listContainers(
            RouteNetlink route, Link bridge, Set<LinkIndex> wanted, MembershipTable table, Duration now)
            throws IOException {
        AttachmentSearch search = new AttachmentSearch(route);
        List<Link> hostEnds = search.ports(bridge).stream()
                .filter(port -> wanted.contains(port.index()))
                .toList();
        search.visitNamespaces(hostEnds, (namespace, ports) -> {
            try (RouteNetlink inside = RouteNetlink.open(namespace.kernel())) {
                for (Link port : ports) {
                    Optional<LinkIndex> peer = port.details().peer();
                    Optional<Link> inner = peer.isPresent() ? inside.links().get(peer.get()) : Optional.empty();
                    if (inner.isPresent()) {
                        List<InetAddress> groups =
                                namespace.call(() -> read(inner.get().index()));
                        table.onListed(port.index(), inner.get().mac(), groups, now);
                    }
                }
            }
        });
    }

    private static List<InetAddress> read(LinkIndex link) throws IOException {
        List<InetAddress> groups = new ArrayList<>(read(link, true));
        groups.addAll(read(link, false));
        return groups;
    }

    /** The groups of one IP version on a link of the calling thread's network namespace. */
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
