package io.fastdp.ebpf;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.primitives.Ints;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.route.RoutePath;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Asks the kernel which container ports, tunnel ports and network cards the cache may use. Not thread-safe. */
final class CacheLinks {
    private static final Path PACKET_SOCKETS = Path.of("/proc/thread-self/net/packet");
    private static final int INTERFACE_COLUMN = 4;

    private final RouteNetlink route;
    private final Map<InetAddress, Optional<LinkIndex>> routes = new HashMap<>();
    private Map<LinkIndex, Link> links = Map.of();
    private Set<LinkIndex> queued = Set.of();

    CacheLinks(RouteNetlink route) {
        this.route = route;
    }

    /** Reads the links and their qdiscs again. */
    void reload() throws NetlinkException {
        links = Maps.uniqueIndex(route.links().list(), Link::index);
        queued = route.shaping().linksWithQdisc();
    }

    void forgetRoutes() {
        routes.clear();
    }

    Set<LinkIndex> all() {
        return links.keySet();
    }

    /** The ports that the programs can deliver to: they hand a packet to a veth's other end in another namespace. */
    Set<LinkIndex> veths(Set<LinkIndex> ports) {
        return Set.copyOf(Sets.filter(ports, port -> {
            Link link = links.get(port);
            return link != null
                    && link.isOfKind("veth")
                    && link.details().peerNamespaceId().isPresent();
        }));
    }

    /** Whether a link may be the port of a container that the agent has not listed yet. */
    boolean isBridgedVeth(LinkIndex index) {
        Link link = links.get(index);
        return link != null
                && link.isOfKind("veth")
                && link.master().isPresent()
                && !link.name().equals(DeviceNames.ROUTER_PORT);
    }

    /** The ports through which frames leave the bridge for other nodes. */
    Set<LinkIndex> tunnelPorts(String bridge) {
        return links.values().stream()
                .filter(link -> link.name().equals(DeviceNames.ROUTER_PORT) || DeviceNames.isTunnel(link))
                .filter(link -> link.master()
                        .map(links::get)
                        .filter(master -> master.name().equals(bridge))
                        .isPresent())
                .map(Link::index)
                .collect(Collectors.toSet());
    }

    /** Returns a link, unless it would discard a unicast packet in a multicast frame before conntrack sees it. */
    Optional<LinkIndex> receiver(String name, IpVersion version) throws IOException {
        if (version == IpVersion.IPV6) {
            for (String setting : List.of("disable_ipv6", "drop_unicast_in_l2_multicast")) {
                if (!Sysctl.read("ipv6/conf/" + name + "/" + setting).equals(Optional.of("0"))) {
                    return Optional.empty();
                }
            }
        }
        return links.values().stream()
                .filter(link -> link.name().equals(name))
                .map(Link::index)
                .findFirst();
    }

    boolean hasIngressFilter(LinkIndex card) throws NetlinkException {
        return route.shaping().hasIngressFilter(card);
    }

    /** The links on which a qdisc, such as a bandwidth limit, or a packet capture must see every packet. */
    Set<LinkIndex> observed() throws IOException {
        Set<LinkIndex> observed = new HashSet<>(queued);
        try {
            for (String line : Files.readAllLines(PACKET_SOCKETS)) {
                List<String> columns = Splitter.on(' ').omitEmptyStrings().splitToList(line);
                Integer link = columns.size() > INTERFACE_COLUMN ? Ints.tryParse(columns.get(INTERFACE_COLUMN)) : null;
                if (link != null && link > 0) {
                    observed.add(new LinkIndex(link));
                }
            }
        } catch (NoSuchFileException e) {
            return observed; // The kernel has no packet sockets.
        }
        return observed;
    }

    /** The Ethernet links through which the host reaches these peers. */
    Set<Link> cards(Set<InetAddress> peers) throws NetlinkException {
        Set<Link> cards = new HashSet<>();
        for (InetAddress peer : peers) {
            Optional<LinkIndex> link = routes.get(peer);
            if (link == null) {
                link = route.routes().routeTo(peer).map(RoutePath::link);
                routes.put(peer, link);
            }
            link.map(links::get).filter(card -> !card.mac().isZero()).ifPresent(cards::add);
        }
        return cards;
    }
}
