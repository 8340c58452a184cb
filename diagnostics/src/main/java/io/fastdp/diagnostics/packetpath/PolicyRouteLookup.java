package io.fastdp.diagnostics.packetpath;

import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.Route;
import io.fastdp.netlink.route.RouteEntry;
import io.fastdp.netlink.route.RouteEntry.Kind;
import io.fastdp.netlink.route.RouteQuestion;
import io.fastdp.netlink.route.RoutingRule;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Repeats the kernel's policy routing lookup to find the routing rule and route that apply to a packet, which the
 * kernel's reply does not name. Immutable.
 *
 * @param rules the routing rules, in order of priority
 */
record PolicyRouteLookup(List<RoutingRule> rules, List<RouteEntry> routes, List<Link> links) {
    private static final int LOCAL_TABLE = 255;
    private static final Set<Kind> REFUSING = EnumSet.of(Kind.BLACKHOLE, Kind.UNREACHABLE, Kind.PROHIBIT);

    /**
     * The routing rule and route that apply to a packet.
     *
     * @param route empty if the rule itself rejects the packet
     */
    record RouteMatch(RoutingRule rule, Optional<RouteEntry> route) {
        String name() {
            return route.isPresent() ? "route" : "routing rule " + rule.priority() + ":";
        }

        boolean refuses() {
            return route.isEmpty() || REFUSING.contains(route.get().kind());
        }

        boolean isOfMainTable() {
            return route.filter(found -> found.table() == Route.MAIN_TABLE).isPresent();
        }
    }

    /** Returns the rule and route for a packet, or empty if no table has a route. */
    Optional<RouteMatch> find(RouteQuestion question) {
        Optional<Link> incoming = question.incoming().flatMap(this::link);
        OptionalInt ofVrf = incoming.map(this::vrfTable).orElse(OptionalInt.empty());
        for (RoutingRule rule : rules) {
            if (!matches(rule, question, incoming)) {
                continue;
            }
            switch (rule.action()) {
                case TABLE -> {
                    OptionalInt table = rule.isOfVrf() ? ofVrf : OptionalInt.of(rule.table());
                    Optional<RouteEntry> found =
                            table.isPresent() ? longest(table.getAsInt(), question.destination()) : Optional.empty();
                    boolean decides = found.filter(route -> route.kind() != Kind.THROW)
                            .filter(route -> route.destination().length()
                                    > rule.shortest().orElse(-1))
                            .isPresent();
                    if (decides) {
                        return Optional.of(new RouteMatch(rule, found));
                    }
                }
                case OTHER -> {
                    // a nop, or a goto to a later rule
                }
                default -> {
                    return Optional.of(new RouteMatch(rule, Optional.empty()));
                }
            }
        }
        return Optional.empty();
    }

    /** Finds a default route outside the main table, with the rule that selects its table. */
    Optional<RouteMatch> unusedDefault() {
        for (RoutingRule rule : rules) {
            Optional<RouteEntry> found = routes.stream()
                    .filter(route ->
                            route.kind() == Kind.UNICAST && route.destination().length() == 0)
                    .filter(route -> route.table() != Route.MAIN_TABLE)
                    .filter(route -> rule.isOfVrf()
                            ? route.link()
                                    .flatMap(this::link)
                                    .flatMap(this::vrf)
                                    .isPresent()
                            : route.table() == rule.table())
                    .findFirst();
            if (found.isPresent()) {
                return Optional.of(new RouteMatch(rule, found));
            }
        }
        return Optional.empty();
    }

    private Optional<Link> link(LinkIndex index) {
        return links.stream().filter(link -> link.index().equals(index)).findFirst();
    }

    /** The VRF that a device belongs to. */
    Optional<Link> vrf(Link of) {
        return of.master().flatMap(this::link).filter(master -> master.isOfKind("vrf"));
    }

    /** Returns the routing table of the device's VRF, which is where the routes for its addresses are. */
    private OptionalInt vrfTable(Link of) {
        return vrf(of).isEmpty()
                ? OptionalInt.empty()
                : routes.stream()
                        .filter(route -> route.link().equals(Optional.of(of.index())))
                        .mapToInt(RouteEntry::table)
                        .filter(table -> table != LOCAL_TABLE)
                        .findFirst();
    }

    private static boolean matches(RoutingRule rule, RouteQuestion question, Optional<Link> incoming) {
        boolean fromSource = rule.from().isEmpty()
                || question.source().filter(rule.from().get()::contains).isPresent();
        boolean toDestination = rule.to().isEmpty() || rule.to().get().contains(question.destination());
        boolean fits = fromSource
                && toDestination
                && (rule.incoming().isEmpty()
                        || rule.incoming().equals(incoming.map(Link::name).orElse("lo")))
                && rule.outgoing().isEmpty()
                && (question.mark() & rule.mask()) == rule.mark()
                && !rule.asksMore();
        return fits != rule.isInverted();
    }

    private Optional<RouteEntry> longest(int table, InetAddress destination) {
        return routes.stream()
                .filter(route -> route.table() == table && route.destination().contains(destination))
                .min(Comparator.comparingInt(
                                (RouteEntry route) -> -route.destination().length())
                        .thenComparingInt(RouteEntry::priority));
    }
}
