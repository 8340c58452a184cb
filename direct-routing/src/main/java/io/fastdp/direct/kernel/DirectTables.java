package io.fastdp.direct.kernel;

import com.google.common.collect.Maps;
import io.fastdp.direct.path.Agreement;
import io.fastdp.direct.path.DestinationPlanner.Receiver;
import io.fastdp.direct.path.PathId;
import io.fastdp.direct.path.Segment;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.firewall.table.SetContent;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftCounter;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.route.LinkIndex;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Installs the nftables tables of direct routing ({@link BridgeTable}, {@link HostTable}), and keeps their sets up to
 * date. After an exception, the caller must install the tables anew. Not thread-safe.
 */
final class DirectTables {
    /** An address of a local container, and the bridge port from which it may send. */
    record Sender(LinkIndex port, InetAddress address) {}

    private record SetId(NftFamily family, NftSet set) {}

    private record Table(NftFamily family, ManagedTable managed, TableContent layout) {}

    private final NftNetlink nft;
    private final List<IpVersion> versions;
    private final List<Table> tables = new ArrayList<>();
    private final Map<SetId, Set<FieldValue>> elements = new HashMap<>();

    /** One key of each map of receivers. The maps are too large to be read after every commit of another program. */
    private final Map<SetId, FieldValue> samples = new HashMap<>();

    private Map<String, PathId> counters = Map.of();
    private int checkedGeneration;

    private DirectTables(NftNetlink nft, NodeSettings node) {
        this.nft = nft;
        this.versions =
                node.networks().stream().map(NodeSettings.Network::version).toList();
    }

    /** Installs the tables. Nothing is sent directly afterwards, but peers that were accepted before still are. */
    static DirectTables install(NftNetlink nft, NodeSettings node) throws NetlinkException {
        DirectTables tables = new DirectTables(nft, node);
        tables.install(
                NftFamily.BRIDGE,
                BridgeTable.layout(node),
                Stream.of(IpVersion.values()).map(BridgeTable::receivers));
        for (NodeSettings.Network network : node.networks()) {
            IpVersion version = network.version();
            tables.install(
                    NftFamily.of(version), HostTable.layout(node, network), Stream.of(HostTable.receivers(version)));
        }
        return tables;
    }

    private void install(NftFamily family, TableContent layout, Stream<NftSet> receivers) throws NetlinkException {
        ManagedTable table = new ManagedTable(nft, AgentTable.DIRECT, family);
        // The first write adopts the counters of an earlier session's paths, so that the second one deletes them.
        TableContent adopted = layout.copy();
        receivers.forEach(map -> adopted.fill(map, Stream::empty));
        table.packets().keySet().forEach(adopted::counter);
        table.write(adopted);
        table.write(layout);
        tables.add(new Table(family, table, layout));
    }

    /** Commits the changes of {@link #elements} and {@link #counters}. */
    private void write() throws NetlinkException {
        for (Table table : tables) {
            TableContent content = table.layout().copy();
            Maps.filterKeys(elements, id -> id.family() == table.family())
                    .forEach((id, keys) -> content.fill(id.set(), SetContent.of(keys, key -> key)));
            counters.forEach((name, path) -> {
                if (table.family() == NftFamily.BRIDGE || table.family() == NftFamily.of(IpVersion.of(path.ipv6()))) {
                    content.counter(name);
                }
            });
            table.managed().change(content);
        }
    }

    /** Whether the tables are as this object has written them. Of the receivers, only a sample is checked. */
    boolean isIntact() throws NetlinkException {
        int generation = nft.generation();
        if (generation == checkedGeneration) {
            return true;
        }
        for (Table table : tables) {
            if (!table.managed().isIntact()) {
                return false;
            }
        }
        for (Map.Entry<SetId, FieldValue> sample : samples.entrySet()) {
            SetId map = sample.getKey();
            if (!nft.contains(AgentTable.DIRECT.in(map.family()), map.set(), sample.getValue())) {
                return false;
            }
        }
        checkedGeneration = generation;
        return true;
    }

    void setSenders(Collection<Sender> senders) throws NetlinkException {
        for (IpVersion version : versions) {
            elements.put(
                    new SetId(NftFamily.BRIDGE, BridgeTable.senders(version)),
                    senders.stream()
                            .filter(each -> IpVersion.of(each.address()) == version)
                            .map(each -> FieldValue.joined(
                                    FieldValue.u32(each.port().value()), FieldValue.address(each.address())))
                            .collect(Collectors.toSet()));
        }
        write();
    }

    /** Sets the peers whose probes are accepted, and gives each path a counter. Ended paths must have no receivers. */
    void setAgreed(Map<PathId, Agreement> agreed) throws NetlinkException {
        for (IpVersion version : versions) {
            List<Agreement> all = agreed.values().stream()
                    .filter(each -> IpVersion.of(each.probeAddress()) == version)
                    .toList();
            elements.put(
                    new SetId(NftFamily.of(version), HostTable.PEERS),
                    all.stream()
                            .map(each -> key(each.segment().link(), each.mac()))
                            .collect(Collectors.toSet()));
        }
        counters = Maps.uniqueIndex(agreed.keySet(), DirectTables::counter);
        write();
    }

    /** Adds interfaces on which only agreed peers may send from container addresses. Those of earlier agents stay. */
    void addLinks(Set<Segment> segments) throws NetlinkException {
        for (IpVersion version : versions) {
            SetId links = new SetId(NftFamily.of(version), HostTable.LINKS);
            Set<FieldValue> wanted = new HashSet<>(read(nft, links.family(), links.set()));
            wanted.addAll(elements.getOrDefault(links, Set.of()));
            segments.forEach(each -> wanted.add(key(each.link(), each.mac())));
            elements.put(links, wanted);
        }
        write();
    }

    private static String counter(PathId path) {
        return "to" + IpVersion.of(path.ipv6()).number() + "-"
                + path.peer().toString().replace(":", "");
    }

    static FieldValue key(LinkIndex link, MacAddress mac) {
        return FieldValue.joined(FieldValue.u32(link.value()), FieldValue.mac(mac));
    }

    private static List<NftElement> elements(Collection<FieldValue> keys) {
        return keys.stream().map(NftElement::of).toList();
    }

    /** Adds containers to which packets are diverted, or removes them. */
    void changeReceivers(List<Receiver> receivers, boolean add) throws NetlinkException {
        Map<SetId, Map<FieldValue, String>> keys = new HashMap<>();
        for (IpVersion version : versions) {
            Map<FieldValue, String> frames = new HashMap<>();
            Map<FieldValue, String> packets = new HashMap<>();
            for (Receiver each : receivers) {
                if (IpVersion.of(each.address()) == version) {
                    String counter = counter(each.path());
                    frames.put(
                            FieldValue.joined(FieldValue.mac(each.mac()), FieldValue.address(each.address())), counter);
                    packets.put(FieldValue.address(each.address()), counter);
                }
            }
            keys.put(new SetId(NftFamily.BRIDGE, BridgeTable.receivers(version)), frames);
            keys.put(new SetId(NftFamily.of(version), HostTable.receivers(version)), packets);
        }
        nft.commit(keys.entrySet().stream()
                .map(each -> change(each.getKey(), each.getValue(), add))
                .toList());
        for (Map.Entry<SetId, Map<FieldValue, String>> changed : keys.entrySet()) {
            SetId map = changed.getKey();
            Set<FieldValue> present = add ? changed.getValue().keySet() : Set.of();
            if (!add && changed.getValue().containsKey(samples.get(map))) {
                samples.remove(map);
                present = read(nft, map.family(), map.set());
            }
            present.stream().findFirst().ifPresent(key -> samples.putIfAbsent(map, key));
        }
    }

    private static NftChange change(SetId map, Map<FieldValue, String> keys, boolean add) {
        TableChanges table = new TableChanges(AgentTable.DIRECT.in(map.family()));
        return add
                ? table.addCounterElements(map.set(), keys)
                : table.deleteElements(map.set(), elements(keys.keySet()));
    }

    TrafficCounts traffic() throws NetlinkException {
        Map<PathId, TrafficCounts.Count> sent = new HashMap<>();
        TrafficCounts.Count received = TrafficCounts.Count.ZERO;
        long refused = 0;
        for (Table table : tables) {
            for (NftCounter counter : nft.counters(AgentTable.DIRECT.in(table.family()))) {
                TrafficCounts.Count count = new TrafficCounts.Count(counter.packets(), counter.octets());
                PathId path = counters.get(counter.name());
                if (path != null) {
                    sent.merge(path, count, TrafficCounts.Count::plus);
                } else if (counter.name().equals(HostTable.RECEIVED)) {
                    received = received.plus(count);
                } else if (counter.name().equals(HostTable.REFUSED)) {
                    refused += count.packets();
                }
            }
        }
        return new TrafficCounts(sent, received, refused);
    }

    /** The interfaces on which IPv4 packets of peers may still arrive, whether or not those peers are agreed now. */
    Set<LinkIndex> acceptingLinks() throws NetlinkException {
        return links(read(nft, NftFamily.IP, HostTable.ACCEPTED));
    }

    /** Records that the agent turns on {@code src_valid_mark} for these interfaces. */
    void recordValidMark(Set<LinkIndex> links) throws NetlinkException {
        if (!validMarkLinks(nft).containsAll(links)) {
            nft.commit(List.of(new TableChanges(AgentTable.DIRECT.in(NftFamily.IP))
                    .addElements(
                            HostTable.VALID_MARK,
                            links.stream()
                                    .map(link -> NftElement.of(
                                            FieldValue.joined(FieldValue.u32(link.value()), FieldValue.u32(0))))
                                    .toList())));
        }
    }

    /** The interfaces on which this or an earlier agent has turned on {@code src_valid_mark}. */
    static Set<LinkIndex> validMarkLinks(NftNetlink nft) throws NetlinkException {
        return links(read(nft, NftFamily.IP, HostTable.VALID_MARK));
    }

    static Set<FieldValue> read(NftNetlink nft, NftFamily family, NftSet set) throws NetlinkException {
        return nft.elements(AgentTable.DIRECT.in(family), set).stream()
                .map(NftElement::first)
                .collect(Collectors.toSet());
    }

    /** The interfaces with which these keys begin. */
    private static Set<LinkIndex> links(Set<FieldValue> keys) {
        Set<LinkIndex> links = new HashSet<>();
        keys.forEach(key -> links.add(new LinkIndex(
                ByteBuffer.wrap(key.octets()).order(ByteOrder.nativeOrder()).getInt())));
        return links;
    }

    /** Makes all packets take the tunnel at once, instead of at the end of the lease. */
    static void stopSending(NftNetlink nft) throws NetlinkException {
        nft.commit(List.of(
                BridgeTable.TABLE.flushSet(BridgeTable.senders(IpVersion.IPV4).name()),
                BridgeTable.TABLE.flushSet(BridgeTable.senders(IpVersion.IPV6).name())));
    }
}
