package io.fastdp.direct.kernel;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.fastdp.direct.path.AddressPlan;
import io.fastdp.direct.path.Agreement;
import io.fastdp.direct.path.PathId;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.PacketCount;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftCounter;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import io.fastdp.netlink.route.LinkIndex;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the nftables tables of direct routing. The one of the family {@code bridge} exists only if it is needed, for
 * sending with {@link ExitHook#POSTROUTING} or for {@link UplinkBridgeRules}. Not thread-safe.
 */
final class DirectTables {
    static final TableName DEVICES = AgentTable.DIRECT.in(NftFamily.NETDEV);
    static final TableName BRIDGE = AgentTable.DIRECT_ON_BRIDGE.in(NftFamily.BRIDGE);

    private final NftNetlink nft;
    private final NodeSettings node;
    private final ManagedTable onDevices;
    private final ManagedTable onBridge;
    private boolean hasBridgeTable;

    private Map<String, PathId> counters = Map.of();
    private boolean isAdopted;

    /** Changes nothing yet, so that the peers of an earlier agent stay accepted. */
    DirectTables(NftNetlink nft, NodeSettings node) {
        this.nft = nft;
        this.node = node;
        this.onDevices = new ManagedTable(nft, AgentTable.DIRECT, NftFamily.NETDEV);
        this.onBridge = new ManagedTable(nft, AgentTable.DIRECT_ON_BRIDGE, NftFamily.BRIDGE);
    }

    /** Commits the differences from the last write. */
    void write(Devices devices, Map<PathId, Agreement> agreed, AddressPlan plan) throws NetlinkException {
        TableContent main = Rules.tableWithLease();
        boolean sendsOnBridge = node.exitHook() == ExitHook.POSTROUTING;
        TableContent bridge = sendsOnBridge ? Rules.tableWithLease() : new TableContent();
        ReceiveRules.addTo(main, node, devices, agreed.values(), plan);
        ProbeRules.addTo(main, node, devices);
        SendRules.addTo(sendsOnBridge ? bridge : main, node, devices, agreed, plan);
        write(onDevices, main);
        if (sendsOnBridge) {
            ProbeRules.addToBridge(bridge, node);
        }
        if (!devices.uplinkPorts().isEmpty()) {
            UplinkBridgeRules.addTo(bridge, node, devices, agreed.values(), plan);
        }
        boolean needsBridgeTable = sendsOnBridge || !devices.uplinkPorts().isEmpty();
        if (needsBridgeTable) {
            write(onBridge, bridge);
        } else if (hasBridgeTable || !isAdopted) {
            onBridge.remove();
        }
        hasBridgeTable = needsBridgeTable;
        counters = Maps.uniqueIndex(agreed.keySet(), SendRules::counter);
        isAdopted = true;
    }

    private void write(ManagedTable table, TableContent content) throws NetlinkException {
        if (!isAdopted) {
            // This write adopts the counters of an earlier session's paths, so that the next one deletes them.
            TableContent adopted = content.copy();
            table.packets().keySet().forEach(adopted::counter);
            table.write(adopted);
        }
        table.write(content);
    }

    /** Whether no other program has changed the tables. Of the other nodes' containers, only a sample is checked. */
    boolean isIntact() throws NetlinkException {
        return onDevices.isIntact() && (!hasBridgeTable || onBridge.isIntact());
    }

    /** Undoes the changes of other programs, and returns whether there were any. */
    boolean repair() throws NetlinkException {
        boolean repaired = onDevices.repair();
        return onBridge.repair() || repaired;
    }

    TrafficCounts traffic() throws NetlinkException {
        Map<PathId, PacketCount> sent = new HashMap<>();
        PacketCount received = PacketCount.ZERO;
        long refused = 0;
        for (TableName table : hasBridgeTable ? List.of(DEVICES, BRIDGE) : List.of(DEVICES)) {
            for (NftCounter counter : nft.counters(table)) {
                PacketCount count = new PacketCount(counter.packets(), counter.octets());
                PathId path = counters.get(counter.name());
                if (path != null) {
                    long headers = count.packets() * node.exitHook().headerBytes();
                    sent.put(path, new PacketCount(count.packets(), count.bytes() - headers));
                } else if (counter.name().equals(ReceiveRules.RECEIVED)) {
                    received = count;
                } else if (counter.name().equals(ReceiveRules.REFUSED)) {
                    refused = count.packets();
                }
            }
        }
        return new TrafficCounts(sent, received, refused);
    }

    /** The cards on which the packets of peers may still arrive, whether or not those peers are agreed now. */
    Set<LinkIndex> acceptingCards() throws NetlinkException {
        return nft.elements(DEVICES, ReceiveRules.ACCEPTED).stream()
                .map(each -> each.first().firstLink())
                .collect(Collectors.toSet());
    }

    /** The sources that the kernel accepts, by the MAC address of their node. */
    Map<MacAddress, ImmutableMap<InetAddress, MacAddress>> sources() throws NetlinkException {
        Map<MacAddress, ImmutableMap.Builder<InetAddress, MacAddress>> sources = new HashMap<>();
        for (IpVersion version : node.versions()) {
            for (NftElement each : nft.elements(DEVICES, ReceiveRules.sources(version))) {
                each.value()
                        .ifPresent(container -> sources.computeIfAbsent(
                                        Rules.mac(each.first()), peer -> ImmutableMap.builder())
                                .put(Rules.address(each.first()), Rules.mac(container)));
            }
        }
        return Map.copyOf(Maps.transformValues(sources, ImmutableMap.Builder::buildOrThrow));
    }

    /** Makes all packets take the tunnel at once, instead of at the end of the lease. */
    static void stopSending(NftNetlink nft) throws NetlinkException {
        Set<String> senders = Stream.of(IpVersion.values())
                .map(version -> SendRules.senders(version).name())
                .collect(Collectors.toSet());
        List<NftChange> changes = new ArrayList<>();
        for (TableName table : List.of(DEVICES, BRIDGE)) {
            nft.sets(table).stream()
                    .map(NftSet::name)
                    .filter(senders::contains)
                    .forEach(set -> changes.add(new TableChanges(table).flushSet(set)));
        }
        nft.commit(changes);
    }
}
