package io.fastdp.diagnostics.packetpath;

import com.google.common.net.InetAddresses;
import com.google.common.primitives.Ints;
import io.fastdp.base.file.Directories;
import io.fastdp.diagnostics.packetpath.PolicyRouteLookup.RouteMatch;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteEntry;
import io.fastdp.netlink.route.RoutingRule;
import io.fastdp.netlink.route.RoutingRule.Action;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Formats routes and routing rules as the {@code ip} program prints them, and names the software that created them.
 * Immutable.
 *
 * @param tables the names of the routing tables, by number
 */
record RouteFormatter(Map<Integer, String> tables) {
    private static final int MAIN = 254;
    /** The names of route protocols ({@code RTPROT_*}) that identify who created a route. */
    private static final Map<Integer, String> PROGRAMS = Map.ofEntries(
            Map.entry(9, "router advertisements"),
            Map.entry(11, "Zebra"),
            Map.entry(12, "BIRD"),
            Map.entry(16, "DHCP"),
            Map.entry(18, "keepalived"),
            Map.entry(42, "Babel"),
            Map.entry(80, "Calico"),
            Map.entry(186, "BGP"),
            Map.entry(187, "IS-IS"),
            Map.entry(188, "OSPF"),
            Map.entry(189, "RIP"));

    /**
     * Reads the names of the routing tables from iproute2's files below this root.
     *
     * @param root of the host's files, which have names of tables
     */
    static RouteFormatter read(Path root) throws IOException {
        Map<Integer, String> tables = new HashMap<>(Map.of(MAIN, "main", 255, "local", 253, "default"));
        for (String place : List.of("usr/share/iproute2", "etc/iproute2")) {
            names(root.resolve(place).resolve("rt_tables"), tables);
            Path folder = root.resolve(place).resolve("rt_tables.d");
            for (Path file : Directories.matching(folder, "*.conf")) {
                names(file, tables);
            }
        }
        return new RouteFormatter(tables);
    }

    private static void names(Path file, Map<Integer, String> into) throws IOException {
        for (String line : Files.isReadable(file) ? Files.readAllLines(file) : List.<String>of()) {
            String[] words = line.strip().split("\\s+", -1);
            Integer number = words.length > 1 ? Ints.tryParse(words[0]) : null;
            if (number != null) {
                into.put(number, words[1]);
            }
        }
    }

    String table(int number) {
        return tables.getOrDefault(number, Integer.toString(number));
    }

    /** Formats the route, or the rule if there is no route, followed by its creator if that is known. */
    String of(RouteMatch routeMatch, Function<LinkIndex, Optional<Link>> links) {
        Optional<RouteEntry> route = routeMatch.route();
        RoutingRule rule = routeMatch.rule();
        Optional<Link> link = route.flatMap(RouteEntry::link).flatMap(links);
        String owner = route.map(it -> owner(it.protocol(), it.table(), link))
                .orElseGet(() -> owner(rule.protocol(), rule.table(), link));
        return route.map(it -> of(it, link)).orElseGet(() -> of(rule)) + (owner.isEmpty() ? "" : " (" + owner + ")");
    }

    String of(RoutingRule rule) {
        StringBuilder text = new StringBuilder(rule.isInverted() ? "not " : "")
                .append("from ")
                .append(rule.from().map(RouteFormatter::prefix).orElse("all"));
        rule.to().ifPresent(to -> text.append(" to ").append(prefix(to)));
        if (rule.mask() != 0) {
            text.append(" fwmark 0x").append(Integer.toHexString(rule.mark()));
            text.append(rule.mask() == -1 ? "" : "/0x" + Integer.toHexString(rule.mask()));
        }
        text.append(rule.incoming().isEmpty() ? "" : " iif " + rule.incoming());
        String action = rule.action() == Action.TABLE
                ? "lookup " + (rule.isOfVrf() ? "[l3mdev-table]" : table(rule.table()))
                : rule.action().name().toLowerCase(Locale.ROOT);
        return text.append(' ').append(action).toString();
    }

    String of(RouteEntry route, Optional<Link> link) {
        String kind = route.kind() == RouteEntry.Kind.UNICAST
                ? ""
                : route.kind().name().toLowerCase(Locale.ROOT) + " ";
        return kind
                + (route.destination().length() == 0 ? "default" : prefix(route.destination()))
                + route.gateway()
                        .map(gateway -> " via " + InetAddresses.toAddrString(gateway))
                        .orElse("")
                + link.map(found -> " dev " + found.name()).orElse("")
                + (route.table() == MAIN ? "" : " table " + table(route.table()));
    }

    private static String prefix(IpPrefix prefix) {
        return InetAddresses.toAddrString(prefix.network()) + "/" + prefix.length();
    }

    /** Guesses the creator of a route from its protocol, table and device; blank if it is unknown. */
    static String owner(int protocol, int table, Optional<Link> link) {
        String device = link.map(Link::name).orElse("");
        if (table == 52 || device.startsWith("tailscale")) {
            return "Tailscale";
        }
        if (table == 51_820 || link.filter(each -> each.isOfKind("wireguard")).isPresent()) {
            return "WireGuard";
        }
        return link.filter(each -> each.isOfKind("tun")).isPresent() ? "a VPN" : PROGRAMS.getOrDefault(protocol, "");
    }
}
