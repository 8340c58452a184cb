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
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The devices between which direct packets travel. Immutable.
 *
 * @param cards this host's interfaces on the segments of peers, in the order of their indexes
 * @param exits the names of the devices that have the {@link ExitHook}
 */
record Devices(List<Segment> cards, Map<LinkIndex, String> exits) {
    static final Devices NONE = new Devices(List.of(), Map.of());

    /** Reads the devices, and leaves out the cards that no longer exist. */
    static Devices read(RouteNetlink route, NodeSettings node, Set<LinkIndex> cardIndexes) throws NetlinkException {
        List<Segment> cards = new ArrayList<>();
        for (LinkIndex index : cardIndexes) {
            route.links().get(index).map(Segment::of).ifPresent(cards::add);
        }
        cards.sort(Comparator.comparingInt(card -> card.link().value()));
        List<Link> exits = node.exitHook().exits(route, node.bridge().index());
        return new Devices(cards, exits.stream().collect(Collectors.toMap(Link::index, Link::name)));
    }

    /** The cards through which this hook can send. A tc filter cannot tell two cards with one MAC address apart. */
    List<Segment> sendingCards(ExitHook hook) {
        Set<MacAddress> seen = new HashSet<>();
        return cards.stream()
                .filter(card -> hook != ExitHook.POSTROUTING || seen.add(card.mac()))
                .toList();
    }
}
