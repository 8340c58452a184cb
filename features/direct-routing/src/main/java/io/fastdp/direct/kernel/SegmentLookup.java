package io.fastdp.direct.kernel;

import io.fastdp.direct.path.Segment;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteAnswer;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.route.RouteQuestion;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Asks the kernel whether a peer is on the same Ethernet segment as this host, and through which interface. An instance
 * caches what it has read about interfaces, so it serves one round of lookups. Not thread-safe.
 */
public final class SegmentLookup {
    /** The bonding modes balance-tlb and balance-alb, which vary the source MAC address that identifies a peer. */
    private static final int FIRST_ADAPTIVE_BOND_MODE = 5;

    private final RouteNetlink route;
    private final String bridge;
    private final Map<LinkIndex, Optional<Segment>> segments = new HashMap<>();

    /** @param bridge the name of the containers' bridge */
    SegmentLookup(RouteNetlink route, String bridge) {
        this.route = route;
        this.bridge = bridge;
    }

    /** The Ethernet interface through which the host reaches an address without a router; empty if there is none. */
    public static Optional<Link> linkTo(RouteNetlink route, InetAddress peer) throws NetlinkException {
        Optional<LinkIndex> index = onLink(route, peer);
        return index.isPresent() ? ethernet(route, index.get()) : Optional.empty();
    }

    /** Like {@link #linkTo}, but never the containers' bridge. */
    public Optional<Segment> segmentOf(InetAddress peer) throws IOException {
        Optional<LinkIndex> index = onLink(route, peer);
        if (index.isEmpty()) {
            return Optional.empty();
        }
        Optional<Segment> segment = segments.get(index.get());
        if (segment == null) {
            segment = ethernet(route, index.get())
                    .filter(each -> !each.name().equals(bridge))
                    .map(Segment::of);
            segments.put(index.get(), segment);
        }
        return segment;
    }

    private static Optional<LinkIndex> onLink(RouteNetlink route, InetAddress peer) throws NetlinkException {
        RouteAnswer answer = route.routes().ask(RouteQuestion.to(peer));
        boolean onLink = answer.refusal().isEmpty()
                && !answer.isLocal()
                && answer.gateway().isEmpty();
        return onLink ? Optional.of(answer.link()) : Optional.empty();
    }

    private static Optional<Link> ethernet(RouteNetlink route, LinkIndex index) throws NetlinkException {
        Optional<Link> link = route.links()
                .get(index)
                .filter(each -> each.isUp() && !each.mac().isZero());
        return link.isPresent() && variesSourceMac(route, link.get()) ? Optional.empty() : link;
    }

    /** Probes would leave through one member of such a bond, and prove nothing about the others. */
    private static boolean variesSourceMac(RouteNetlink route, Link link) throws NetlinkException {
        if (link.isOfKind("bond")) {
            return route.links().bondMode(link.index()).orElse(0) >= FIRST_ADAPTIVE_BOND_MODE;
        }
        if (link.isOfKind("bridge")) {
            for (Link port : route.links().portsOf(link.index())) {
                if (variesSourceMac(route, port)) {
                    return true;
                }
            }
        }
        Optional<Link> parent = parentOf(route, link);
        return parent.isPresent() && variesSourceMac(route, parent.get());
    }

    /** The interface on which a link is stacked, if that is in the same network namespace. */
    static Optional<Link> parentOf(RouteNetlink route, Link link) throws NetlinkException {
        Optional<LinkIndex> parent = link.details().peer();
        boolean isStacked = link.isOfKind("vlan") || link.isOfKind("macvlan") || link.isOfKind("ipvlan");
        return isStacked
                        && parent.isPresent()
                        && link.details().peerNamespaceId().isEmpty()
                ? route.links().get(parent.get())
                : Optional.empty();
    }
}
