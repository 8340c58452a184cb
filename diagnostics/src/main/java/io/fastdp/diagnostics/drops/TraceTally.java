package io.fastdp.diagnostics.drops;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.fastdp.diagnostics.loss.LossCause;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.PolicyDropChains;
import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftTrace;
import io.fastdp.netlink.nft.TableName;
import io.fastdp.netlink.route.LinkIndex;
import java.net.Inet6Address;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Counts the drops of watched packets in the nftables trace of one namespace, by rule. Not thread-safe. */
final class TraceTally {
    private static final int MAX_PACKETS = 1024;
    private static final int MAX_RULES = 16;
    private static final int MAX_SIGHTINGS = 512;
    private static final Set<Integer> KNOWN_TYPES = Set.of(EtherTypes.IPV4, EtherTypes.IPV6, EtherTypes.ARP);

    private final String ownTable;
    private final WatchedTraffic traffic;
    private final boolean isNode;

    /** The headers of recent packets, which later events do not repeat. */
    private final Cache<Integer, Seen> packets = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumSize(MAX_PACKETS)
            .build();

    private final Map<DroppingRule, Count> drops = new LinkedHashMap<>();
    private final Set<Sighting> sightings = new LinkedHashSet<>();
    private boolean sawTraffic;
    private boolean sawOtherProtocols;
    private boolean isFull;

    /** @param isFlagged whether this command has flagged it; other programs may use the trace at the same time */
    private record Seen(PacketFlow flow, boolean hasOutput, boolean isFlagged) {}

    record DroppingRule(LossCause cause, TableName table, String chain, long handle) {}

    record Count(PacketFlow first, long packets) {}

    /** A watched packet at a hook of IP. */
    record Sighting(PacketFlow flow, Optional<LinkIndex> in, Optional<LinkIndex> out) {}

    TraceTally(String ownTable, WatchedTraffic traffic, boolean isNode) {
        this.ownTable = ownTable;
        this.traffic = traffic;
        this.isNode = isNode;
    }

    void add(NftTrace.Event event) {
        boolean isOwn = event.table().name().equals(ownTable);
        event.packet()
                .ifPresent(packet -> flowOf(packet)
                        .ifPresentOrElse(flow -> remember(event, packet, flow, isOwn), () -> skip(event, isOwn)));
        Seen seen = packets.getIfPresent(event.packetId());
        if (seen == null || !(isOwn || event.drops()) || !isWatched(seen)) {
            return;
        }
        // Even an idle container sends router solicitations and membership reports.
        sawTraffic |= isOwn
                && SamplingTable.showsTraffic(event)
                && (seen.flow().port() > 0 || !seen.flow().isFlooded());
        if (event.drops()) {
            cause(event, seen)
                    .ifPresent(cause ->
                            count(new DroppingRule(cause, event.table(), event.chain(), event.handle()), seen.flow()));
        }
    }

    /** The payload of another protocol may look like an IP header. */
    private static Optional<PacketFlow> flowOf(NftTrace.Packet packet) {
        return packet.etherType().stream().allMatch(KNOWN_TYPES::contains)
                ? PacketFlow.parse(packet.network(), packet.transport())
                : Optional.empty();
    }

    /** The kernel reuses the ids of packets. */
    private void skip(NftTrace.Event event, boolean isOwn) {
        packets.invalidate(event.packetId());
        sawOtherProtocols |= isOwn;
    }

    private void remember(NftTrace.Event event, NftTrace.Packet packet, PacketFlow flow, boolean isOwn) {
        Seen before = packets.getIfPresent(event.packetId());
        boolean flags = isOwn && event.handle() != 0;
        Seen seen = new Seen(flow, packet.out().isPresent(), flags || (before != null && before.isFlagged()));
        packets.put(event.packetId(), seen);
        boolean isOfIp = event.table().family() == NftFamily.of(IpVersion.of(flow.source()));
        if (isOwn && isOfIp && isWatched(seen) && !flow.isFlooded() && sightings.size() < MAX_SIGHTINGS) {
            sightings.add(new Sighting(flow, packet.in(), packet.out()));
        }
    }

    private boolean isWatched(Seen seen) {
        return traffic.isTunnel(seen.flow())
                ? seen.flow().involves(traffic.peers())
                : seen.isFlagged() || seen.flow().involves(traffic.addresses());
    }

    private void count(DroppingRule rule, PacketFlow flow) {
        if (drops.size() < MAX_RULES || drops.containsKey(rule)) {
            drops.merge(rule, new Count(flow, 1), (old, one) -> new Count(old.first(), old.packets() + 1));
        } else {
            isFull = true;
        }
    }

    /** Returns empty for a drop that is part of normal operation. */
    private Optional<LossCause> cause(NftTrace.Event event, Seen seen) {
        PacketFlow flow = seen.flow();
        Optional<AgentTable> own = Stream.of(AgentTable.values())
                .filter(table -> table.names().contains(event.table()))
                .findFirst();
        if (own.isEmpty()) {
            boolean isHostsCopy = isNode && flow.isFlooded() && flow.protocol() != EtherTypes.ARP && !seen.hasOutput();
            // Many firewalls drop router solicitations and membership reports, which does no harm. Neighbour discovery
            // from a link-local address is left out with them.
            boolean isAutoconfiguration =
                    flow.source() instanceof Inet6Address && flow.source().isLinkLocalAddress() && flow.port() == 0;
            return isHostsCopy || isAutoconfiguration
                    ? Optional.empty()
                    : Optional.of(traffic.isTunnel(flow) ? LossCause.TUNNEL_RULE : LossCause.FIREWALL_RULE);
        }
        return switch (own.get()) {
            case REFLECTED, PROBES, STANDBY, SPLIT_HORIZON, MULTICAST, EBPF, EBPF_ON_BRIDGE -> Optional.empty();
            case SOURCES, GATEWAY -> Optional.of(LossCause.FORGED_SOURCE);
            case ROUTED -> Optional.of(LossCause.ROUTED_SOURCE);
            case PORTS -> unlessFlooded(flow, LossCause.RESERVED_PORT);
            case CONNTRACK -> unlessFlooded(flow, LossCause.CONNTRACK_SHARE);
            case SHARES -> unlessFlooded(flow, LossCause.PORT_SHARE);
            case POLICY ->
                (flow.isFlooded() && flow.port() == 0 && flow.protocol() != EtherTypes.ARP)
                                || event.chain().equals(PolicyDropChains.OTHER_DESTINATION)
                        ? Optional.empty()
                        : Optional.of(ofPolicy(event.chain()));
            case SUBNETS, SECONDARY, HOST_ONLY -> unlessFlooded(flow, LossCause.ISOLATION);
            default -> unlessFlooded(flow, LossCause.AGENT_RULE);
        };
    }

    private static Optional<LossCause> unlessFlooded(PacketFlow flow, LossCause cause) {
        return flow.isFlooded() ? Optional.empty() : Optional.of(cause);
    }

    private static LossCause ofPolicy(String chain) {
        return switch (chain) {
            case PolicyDropChains.FORGED_SOURCE -> LossCause.FORGED_SOURCE;
            case PolicyDropChains.STRAY, PolicyDropChains.RESET_STRAY -> LossCause.UNTRACKED_PACKET;
            default -> LossCause.NETWORK_POLICY;
        };
    }

    Map<DroppingRule, Count> drops() {
        return drops;
    }

    Set<Sighting> sightings() {
        return sightings;
    }

    boolean sawTraffic() {
        return sawTraffic;
    }

    /** Whether frames were left out because they are neither IP nor ARP. */
    boolean sawOtherProtocols() {
        return sawOtherProtocols;
    }

    /** Whether the drops of further rules were left out. */
    boolean isFull() {
        return isFull;
    }
}
