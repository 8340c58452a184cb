package io.fastdp.flows.suggest;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.Multimaps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Table;
import com.google.common.math.LongMath;
import io.fastdp.flows.history.Tally;
import io.fastdp.netlink.IpVersion;
import io.fastdp.policy.explain.Port;
import io.fastdp.policy.model.PolicyRule.PortRange;
import io.fastdp.policy.model.Protocol;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What one workload may do in one direction, derived from its recorded connections. Not thread-safe. */
final class Permissions {
    /** If a workload has more outside peers than this at one port, the rule allows all outside addresses at that port. */
    static final int MAX_ADDRESSES = 8;

    static final int DNS_PORT = 53;

    private static final Comparator<PortRange> PORT_ORDER =
            Comparator.comparingInt(PortRange::first).thenComparing(PortRange::protocol);

    private final Table<Peer, Port, Use> used = HashBasedTable.create();
    private final SetMultimap<Peer, Port> refused = HashMultimap.create();

    /** The connections that a permission rests on: those that passed, and those that were refused and are to pass now. */
    record Use(Tally allowed, Tally added) {
        static final Use NONE = new Use(Tally.NONE, Tally.NONE);

        Use plus(Use other) {
            return new Use(allowed.plus(other.allowed), added.plus(other.added));
        }

        long count() {
            return LongMath.saturatedAdd(allowed.count(), added.count());
        }
    }

    private record Cell(Peer peer, Port port, Use use) {}

    /** The ports that one peer may use. */
    record Grant(Peer peer, List<PortRange> ports, Use use) {}

    /** A DNS server is allowed over both UDP and TCP, because clients fall back to TCP for large answers. */
    void allow(Peer peer, Port port, Use use) {
        used.row(peer).merge(port, use, Use::plus);
        if (port.port() == DNS_PORT && port.protocol() != Protocol.SCTP.number()) {
            Stream.of(Protocol.TCP, Protocol.UDP)
                    .forEach(each -> used.row(peer).putIfAbsent(new Port(each.number(), DNS_PORT), Use.NONE));
        }
    }

    /** Notes a connection that was blocked the last time, which no generalisation may allow. */
    void refuse(Peer peer, Port port) {
        refused.put(peer, port);
    }

    /** Whether the workload has asked any DNS server, or was kept from it. */
    boolean hasTriedDns() {
        return Stream.concat(used.columnKeySet().stream(), refused.values().stream())
                .anyMatch(port -> port.port() == DNS_PORT);
    }

    List<Grant> grants() {
        // All outside addresses are one pool, because each of them may have seen only a few ports of a range.
        SetMultimap<Peer, Port> refusedByPool = HashMultimap.create();
        refused.forEach((peer, port) -> refusedByPool.put(poolOf(peer), port));
        Table<Peer, PortRange, Use> granted = HashBasedTable.create();
        List<Cell> all = new ArrayList<>();
        used.rowMap().forEach((peer, ports) -> ports.forEach((port, use) -> all.add(new Cell(peer, port, use))));
        Multimaps.index(all, cell -> poolOf(cell.peer())).asMap().forEach((pool, cells) -> {
            Set<Port> blocked = refusedByPool.get(pool);
            List<PortRange> ranges = ranges(cells).stream()
                    .filter(range -> blocked.stream().noneMatch(port -> contains(range, port)))
                    .toList();
            Multimaps.index(cells, cell -> rangeOf(cell.port(), ranges)).asMap().forEach((range, same) -> {
                boolean isPublic = same.stream().map(Cell::peer).distinct().count() > MAX_ADDRESSES
                        && blocked.stream().noneMatch(port -> contains(range, port));
                same.forEach(cell -> granted.row(isPublic ? pool : cell.peer()).merge(range, cell.use(), Use::plus));
            });
        });
        return granted.rowMap().entrySet().stream()
                .map(each -> new Grant(
                        each.getKey(),
                        ImmutableList.sortedCopyOf(PORT_ORDER, each.getValue().keySet()),
                        each.getValue().values().stream().reduce(Use.NONE, Use::plus)))
                .toList();
    }

    private static Peer poolOf(Peer peer) {
        return peer instanceof Peer.Address it ? new Peer.Outside(IpVersion.of(it.address())) : peer;
    }

    private static List<PortRange> ranges(Collection<Cell> cells) {
        Map<Protocol, NavigableMap<Integer, Long>> counts = new EnumMap<>(Protocol.class);
        cells.forEach(cell -> counts.computeIfAbsent(protocolOf(cell.port()), any -> new TreeMap<>())
                .merge(cell.port().port(), cell.use().count(), LongMath::saturatedAdd));
        List<PortRange> ranges = new ArrayList<>();
        counts.forEach((protocol, ports) -> PortRanges.find(ports)
                .forEach(range -> ranges.add(new PortRange(protocol, range.lowerEndpoint(), range.upperEndpoint()))));
        return ranges;
    }

    private static PortRange rangeOf(Port port, List<PortRange> ranges) {
        return ranges.stream()
                .filter(range -> contains(range, port))
                .findFirst()
                .orElseGet(() -> new PortRange(protocolOf(port), port.port(), port.port()));
    }

    private static boolean contains(PortRange range, Port port) {
        return range.protocol().number() == port.protocol()
                && range.first() <= port.port()
                && port.port() <= range.last();
    }

    private static Protocol protocolOf(Port port) {
        return Protocol.of(port.protocol()).orElseThrow();
    }
}
