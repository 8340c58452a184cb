package io.fastdp.diagnostics.drops;

import com.google.common.collect.Sets;
import io.fastdp.controller.host.ProtocolCounters;
import io.fastdp.diagnostics.drops.DropReport.Drop;
import io.fastdp.diagnostics.drops.TraceTally.Sighting;
import io.fastdp.diagnostics.loss.Loss;
import io.fastdp.diagnostics.loss.LossCause;
import io.fastdp.diagnostics.packetpath.IptablesEvaluator;
import io.fastdp.diagnostics.packetpath.SyntheticPacket;
import io.fastdp.firewall.iptables.IptablesSnapshot;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Watches the rules of iptables-legacy, which the nftables trace does not cover. A rule is blamed if its counter has grown
 * and it can match a watched packet. Use it in one network namespace.
 */
final class LegacyRuleWatch {

    /** Lacks the IP versions whose rules could not be listed. */
    private final Map<IpVersion, Map<String, Long>> before = new EnumMap<>(IpVersion.class);

    LegacyRuleWatch() throws IOException {
        for (IpVersion version : IpVersion.values()) {
            read(version).ifPresent(rules -> before.put(version, rules.refusals()));
        }
    }

    static boolean isInUse() throws IOException {
        return IptablesSnapshot.hasLegacyTables(IpVersion.IPV4) || IptablesSnapshot.hasLegacyTables(IpVersion.IPV6);
    }

    /** Returns empty if there are tables that cannot be listed. */
    private static Optional<IptablesSnapshot> read(IpVersion version) throws IOException {
        return IptablesSnapshot.hasLegacyTables(version)
                ? IptablesSnapshot.readLegacy(version)
                : Optional.of(IptablesSnapshot.parse(""));
    }

    DropReport report(
            NetlinkKernel kernel, String place, boolean isNode, WatchedTraffic traffic, Set<Sighting> sightings)
            throws IOException {
        List<Drop> drops = new ArrayList<>();
        List<String> notSeen = new ArrayList<>();
        DropReport unlisted = DropReport.EMPTY;
        for (IpVersion version : IpVersion.values()) {
            Map<String, Long> first = before.get(version);
            IptablesSnapshot rules = read(version).orElse(null);
            if (first == null || rules == null) {
                unlisted = DropReport.missing("the rules of iptables-legacy on " + place
                        + ", because iptables-legacy-save is missing or fails");
                continue;
            }
            Map<String, Long> grown = ProtocolCounters.increases(first, rules.refusals());
            Set<Sighting> ofVersion =
                    Sets.filter(sightings, seen -> IpVersion.of(seen.flow().source()) == version);
            Map<String, PacketFlow> victims = grown.isEmpty() ? Map.of() : victims(kernel, rules, ofVersion);
            grown.forEach((rule, packets) -> {
                PacketFlow flow = victims.get(rule);
                if (flow == null) {
                    notSeen.add("whose packets this rule of iptables-legacy drops on " + place + ": " + rule);
                } else {
                    LossCause cause = traffic.isTunnel(flow) ? LossCause.TUNNEL_RULE : LossCause.FIREWALL_RULE;
                    drops.add(new Drop(
                            new Loss(cause, place, "iptables-legacy " + rule, List.of(), packets, isNode),
                            Optional.of(flow),
                            false));
                }
            });
        }
        return new DropReport(drops, false, true, notSeen).plus(unlisted);
    }

    /** Returns a packet that each rule may refuse. */
    private static Map<String, PacketFlow> victims(
            NetlinkKernel kernel, IptablesSnapshot rules, Set<Sighting> sightings) throws IOException {
        Map<LinkIndex, String> devices = new HashMap<>();
        Set<InetAddress> own = new HashSet<>();
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            route.links().list().forEach(link -> devices.put(link.index(), link.name()));
            route.addresses().list().forEach(address -> own.add(address.prefix().address()));
        }
        IptablesEvaluator evaluator = new IptablesEvaluator(List.of(rules));
        Map<String, PacketFlow> victims = new HashMap<>();
        Set<List<Object>> opened = new HashSet<>();
        for (Sighting seen : sightings) {
            PacketFlow flow = seen.flow();
            // The evaluator takes a packet for the first of its connection, which a stateful firewall treats
            // differently.
            if (opened.contains(List.of(flow.destination(), flow.source(), flow.protocol()))) {
                continue;
            }
            opened.add(List.of(flow.source(), flow.destination(), flow.protocol()));
            String in = seen.in().map(devices::get).orElse("");
            String out = seen.out().map(devices::get).orElse("");
            SyntheticPacket packet = new SyntheticPacket(
                    flow.source(), flow.destination(), flow.protocol(), flow.port(), in, out, in.equals(out), own);
            for (String chain : chains(packet)) {
                IptablesEvaluator.FILTERING_TABLES.stream()
                        .flatMap(table -> evaluator.evaluate(table, chain, packet).stream())
                        .forEach(result -> victims.putIfAbsent(result.rule(), flow));
            }
        }
        return victims;
    }

    private static List<String> chains(SyntheticPacket packet) {
        if (packet.out().isEmpty()) {
            return packet.localAddresses().contains(packet.destination())
                    ? List.of("PREROUTING", "INPUT")
                    : List.of("PREROUTING");
        }
        return List.of(packet.in().isEmpty() ? "OUTPUT" : "FORWARD", "POSTROUTING");
    }
}
