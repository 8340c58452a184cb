package io.fastdp.diagnostics.drops;

import io.fastdp.diagnostics.drops.DropReport.Drop;
import io.fastdp.diagnostics.loss.Loss;
import io.fastdp.diagnostics.loss.LossCause;
import io.fastdp.diagnostics.packetpath.FirewallRuleDescription;
import io.fastdp.firewall.table.SavedDeviceChains;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftTrace;
import io.fastdp.netlink.nft.RefusedChangeException;
import io.fastdp.netlink.nft.TableName;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finds the firewall rules of one network namespace that drop the watched packets. For one thread at a time. */
final class RuleWatch implements Closeable {
    /** Limits the work of one poll if another program flags packets without a rate limit. */
    private static final int MAX_READS = 100;

    private final NetlinkKernel kernel;
    private final WatchedTraffic traffic;
    private final String place;
    private final boolean isNode;
    private final LegacyRuleWatch legacy;
    private final NftNetlink nft;
    private final NftTrace trace;
    private final String tableName;
    private final TraceTally tally;
    private final List<TableName> tables = new ArrayList<>();
    private final List<String> notSeen = new ArrayList<>();

    private RuleWatch(NetlinkKernel kernel, WatchedTraffic traffic, String place, boolean isNode) throws IOException {
        this.kernel = kernel;
        this.traffic = traffic;
        this.place = place;
        this.isNode = isNode;
        this.legacy = new LegacyRuleWatch();
        this.nft = NftNetlink.open(kernel);
        this.trace = NetlinkCalls.closingOnFailure(nft::close, () -> NftTrace.open(kernel));
        // Several commands may watch at once.
        this.tableName = "fastdp-drops-" + Integer.toUnsignedString(nft.portId());
        this.tally = new TraceTally(tableName, traffic, isNode);
    }

    /** Starts to watch the calling thread's namespace, which is the node's. */
    static RuleWatch onNode(NetlinkKernel kernel, WatchedTraffic traffic, String node, String bridge)
            throws IOException {
        boolean mayTranslate =
                !Sysctl.read("netfilter/nf_conntrack_count").orElse("0").equals("0");
        RuleWatch watch = new RuleWatch(kernel, traffic, node, true);
        return NetlinkCalls.closingOnFailure(watch::close, () -> {
            SavedDeviceChains saved = SavedDeviceChains.probe(watch.nft);
            boolean atPorts = watch.installIfSupported(NftFamily.NETDEV, table -> table.atPorts(saved));
            boolean isLinuxBridge = isLinuxBridge(kernel, bridge);
            if (!isLinuxBridge) {
                watch.notSeen.add("whether other containers send to " + traffic.name() + ", because " + bridge
                        + " is not a Linux bridge");
            }
            boolean onBridge =
                    isLinuxBridge && watch.installIfSupported(NftFamily.BRIDGE, table -> table.onBridge(!atPorts));
            watch.installForIp(table -> table.onNode(onBridge ? Optional.of(bridge) : Optional.empty(), mayTranslate));
            return watch;
        });
    }

    /** Starts to watch the calling thread's namespace, which is the container's. */
    static RuleWatch inContainer(NetlinkKernel kernel, WatchedTraffic traffic) throws IOException {
        boolean hasFirewall = hasFirewall(kernel);
        RuleWatch watch = new RuleWatch(kernel, traffic, traffic.name(), false);
        return NetlinkCalls.closingOnFailure(watch::close, () -> {
            // Most containers have no firewall, and every chain costs time.
            if (hasFirewall) {
                watch.installForIp(SamplingTable::inContainer);
            }
            return watch;
        });
    }

    private static boolean hasFirewall(NetlinkKernel kernel) throws IOException {
        try (NftNetlink nft = NftNetlink.open(kernel)) {
            return LegacyRuleWatch.isInUse() || !nft.tables().isEmpty();
        }
    }

    private static boolean isLinuxBridge(NetlinkKernel kernel, String bridge) throws NetlinkException {
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            return route.links()
                    .get(bridge)
                    .filter(link -> link.isOfKind("bridge"))
                    .isPresent();
        }
    }

    private void installForIp(Function<SamplingTable, List<NftChange>> chains) throws NetlinkException {
        for (IpVersion version : Stream.concat(traffic.addresses().stream(), traffic.peers().stream())
                .map(IpVersion::of)
                .distinct()
                .toList()) {
            install(NftFamily.of(version), chains);
        }
    }

    private void install(NftFamily family, Function<SamplingTable, List<NftChange>> chains) throws NetlinkException {
        TableName name = new TableName(family, tableName);
        nft.commit(chains.apply(new SamplingTable(name, traffic)));
        tables.add(name);
    }

    private boolean installIfSupported(NftFamily family, Function<SamplingTable, List<NftChange>> chains)
            throws NetlinkException {
        try {
            install(family, chains);
            return true;
        } catch (RefusedChangeException e) {
            notSeen.add("rules of the family " + family + " on " + place + ": " + e.getMessage());
            return false;
        }
    }

    /** Takes the events that have arrived. It may be called in any namespace. */
    void poll() throws NetlinkException {
        for (int read = 0; read < MAX_READS; read++) {
            List<NftTrace.Event> events = trace.receive(Duration.ZERO);
            if (events.isEmpty()) {
                return;
            }
            events.forEach(tally::add);
        }
    }

    /** Must be called in the watched namespace. */
    DropReport report() throws IOException {
        if (!isNode && tables.isEmpty() && hasFirewall(kernel)) {
            return DropReport.missing(
                    "the firewall of " + place + ", which has just been set up; run the command again");
        }
        boolean sampled = trace.hasLostEvents() || tally.isFull();
        for (TableName table : tables) {
            sampled |= nft.counters(table).stream().anyMatch(counter -> counter.packets() > 0);
        }
        if (sampled) {
            notSeen.add("rare drops by firewall rules, because only a sample of this much traffic is traced");
        }
        if (tally.sawOtherProtocols()) {
            notSeen.add("rules for those frames of " + traffic.name() + " that are neither IP nor ARP");
        }
        List<Drop> drops = new ArrayList<>();
        tally.drops().forEach((rule, count) -> {
            boolean isTunnel = traffic.isTunnel(count.first());
            drops.add(new Drop(
                    new Loss(rule.cause(), place, detail(rule), List.of(), count.packets(), isTunnel),
                    Optional.of(count.first()),
                    true));
        });
        return new DropReport(drops, tally.sawTraffic(), true, notSeen)
                .plus(legacy.report(kernel, place, isNode, traffic, tally.sightings()));
    }

    private String detail(TraceTally.DroppingRule rule) {
        if (rule.cause() != LossCause.FIREWALL_RULE && rule.cause() != LossCause.TUNNEL_RULE) {
            return "table " + rule.table();
        }
        try {
            return FirewallRuleDescription.lookUp(kernel, rule.table(), rule.chain(), rule.handle());
        } catch (IOException e) {
            // For example, another program has changed the table while it was listed.
            return "table " + rule.table() + ", chain " + rule.chain() + ", handle " + rule.handle();
        }
    }

    @Override
    public void close() {
        nft.close();
        trace.close();
    }
}
