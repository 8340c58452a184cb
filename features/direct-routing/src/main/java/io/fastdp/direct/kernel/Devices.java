package io.fastdp.direct.kernel;

import io.fastdp.direct.path.Segment;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The devices between which direct packets travel. Immutable.
 *
 * @param cards this host's interfaces on the segments of peers, in the order of their indexes
 * @param exits the names of the devices that have the {@link ExitHook}
 * @param uplinkPorts the ports of the Linux bridges that the cards are, or are stacked on
 */
record Devices(List<Segment> cards, Map<LinkIndex, String> exits, List<UplinkPort> uplinkPorts) {
    static final Devices NONE = new Devices(List.of(), Map.of(), List.of());

    /** A bridge port through which the frames for a card's MAC address may arrive. */
    record UplinkPort(LinkIndex port, MacAddress card) {}

    /** Reads the devices, and leaves out the cards that no longer exist. */
    static Devices read(RouteNetlink route, NodeSettings node, Set<LinkIndex> cardIndexes) throws NetlinkException {
        List<Segment> cards = new ArrayList<>();
        List<UplinkPort> uplinkPorts = new ArrayList<>();
        for (LinkIndex index : cardIndexes) {
            Optional<Link> card = route.links().get(index);
            if (card.isPresent()) {
                cards.add(Segment.of(card.get()));
                bridgePortsBelow(route, card.get())
                        .forEach(port -> uplinkPorts.add(
                                new UplinkPort(port.index(), card.get().mac())));
            }
        }
        cards.sort(Comparator.comparingInt(card -> card.link().value()));
        List<Link> exits = node.exitHook().exits(route, node.bridge().index());
        return new Devices(cards, exits.stream().collect(Collectors.toMap(Link::index, Link::name)), uplinkPorts);
    }

    private static List<Link> bridgePortsBelow(RouteNetlink route, Link link) throws NetlinkException {
        if (link.isOfKind("bridge")) {
            return route.links().portsOf(link.index());
        }
        Optional<Link> parent = SegmentLookup.parentOf(route, link);
        return parent.isPresent() ? bridgePortsBelow(route, parent.get()) : List.of();
    }

    /** The cards through which this hook can send. A tc filter cannot tell two cards with one MAC address apart. */
    List<Segment> sendingCards(ExitHook hook) {
        Set<MacAddress> seen = new HashSet<>();
        return cards.stream()
                .filter(card -> hook != ExitHook.POSTROUTING || seen.add(card.mac()))
                .toList();
    }
}
