package io.fastdp.diagnostics.drops;

import com.google.common.collect.Iterables;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.conntrack.TrackedConnection;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftTrace;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import io.fastdp.netlink.packet.ProbePacket;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Builds a temporary nftables table that flags a sample of the watched packets for the trace. It drops nothing, and the kernel
 * deletes it with the socket that has committed it. Each instance builds one table.
 */
final class SamplingTable {
    /** The counter of the container's packets that exceeded the rate limit. */
    private static final String SKIPPED = "skipped";

    /** Each flagged packet causes dozens of messages. */
    private static final int PER_SECOND = 10;

    private static final int BURST = 20;

    /** Before all usual chains, including reassembly (-400). */
    private static final int PRIORITY = -1000;

    private static final String SAMPLE = "sample";
    private static final String PORTS = "ports";
    private static final PacketField TCP_FLAGS = PacketField.transport(13, 1);
    private static final int SYN = 2;
    private static final FieldValue TRANSLATED =
            FieldValue.u32(TrackedConnection.SOURCE_NAT | TrackedConnection.DESTINATION_NAT);

    private final WatchedTraffic traffic;
    private final NftFamily family;
    private final TableChanges table;
    private final List<NftChange> changes = new ArrayList<>();

    SamplingTable(TableName name, WatchedTraffic traffic) {
        this.traffic = traffic;
        this.family = name.family();
        this.table = new TableChanges(name);
        changes.add(table.addTemporaryTable());
        changes.add(table.addCounter(SKIPPED));
        // Separate limits keep a bulk transfer from crowding new connections and datagrams out of the sample.
        add(
                NftChain.of(SAMPLE),
                List.of(
                        flag(protocol(ProbePacket.TCP, false)),
                        flag(protocol(ProbePacket.TCP, true).anyBit(TCP_FLAGS, FieldValue.u8(SYN), true)),
                        flag(protocol(ProbePacket.TCP, true)),
                        NftRule.builder().count(SKIPPED).goOn()));
        if (traffic.protocol() != 0) {
            add(
                    NftChain.of(PORTS),
                    Stream.of(PacketField.DESTINATION_PORT, PacketField.SOURCE_PORT)
                            .map(field -> protocol(traffic.protocol(), true)
                                    .equal(field, FieldValue.be16(traffic.port()), true)
                                    .goTo(SAMPLE))
                            .toList());
        }
    }

    /** For the family {@code netdev}: flags what the container sends, whichever source address it uses. */
    List<NftChange> atPorts() {
        List<NftRule> rules = List.of(
                flag(ofType(NftRule.builder(), EtherTypes.ARP)),
                sample(traffic.other()
                        .map(other -> with(ofVersion(NftRule.builder(), other), PacketField::destination, other))
                        .orElseGet(NftRule::builder)));
        for (ContainerDevice each : traffic.interfaces()) {
            changes.add(table.addIngressChain(each.port(), each.port(), PRIORITY));
            rules.forEach(rule -> changes.add(table.appendRule(each.port(), rule)));
        }
        return changes;
    }

    /** For the family {@code bridge}: flags what the container is sent, and optionally what it sends. */
    List<NftChange> onBridge(boolean includesSent) {
        add(NftHook.PREROUTING, includesSent ? bothWays(NftRule::builder) : received(NftRule::builder));
        return changes;
    }

    /** For an IP family in the container. */
    List<NftChange> inContainer() {
        add(NftHook.PREROUTING, received(NftRule::builder));
        add(NftHook.OUTPUT, sent(NftRule::builder));
        return changes;
    }

    /**
     * For an IP family on the node. A rate limit is the most expensive part of a rule, so packets that another table has
     * sampled are left out.
     *
     * @param sampledBridge the bridge, if its packets have been sampled
     * @param mayTranslate whether conntrack is in use; a rule that refers to it would otherwise turn it on
     */
    List<NftChange> onNode(Optional<String> sampledBridge, boolean mayTranslate) {
        add(
                NftHook.PREROUTING,
                Iterables.concat(
                        sampledBridge
                                .map(bridge -> received(() -> NftRule.builder().incoming(bridge, false)))
                                .orElseGet(() -> bothWays(NftRule::builder)),
                        tunnel(PacketField::source)));
        // Only here does a packet of a Service or a masqueraded reply have the addresses of both ends.
        add(
                NftHook.FORWARD,
                mayTranslate
                        ? bothWays(() -> NftRule.builder().anyBit(PacketField.CONNECTION_STATUS, TRANSLATED, true))
                        : List.of());
        add(NftHook.OUTPUT, Iterables.concat(bothWays(NftRule::builder), tunnel(PacketField::destination)));
        return changes;
    }

    /** A packet loses its flag when it is encapsulated. */
    private List<NftRule> tunnel(Function<IpVersion, PacketField> peerField) {
        List<InetAddress> peers = traffic.peers().stream()
                .filter(peer -> NftFamily.of(IpVersion.of(peer)) == family)
                .toList();
        return peers.isEmpty()
                ? List.of()
                : Stream.of(
                                protocol(PacketFlow.ESP, true),
                                protocol(ProbePacket.UDP, true)
                                        .between(
                                                PacketField.DESTINATION_PORT,
                                                FieldValue.be16(traffic.meshPort()),
                                                FieldValue.be16(traffic.meshPort() + 1),
                                                true))
                        .map(rule -> flag(peers.size() == 1 ? with(rule, peerField, peers.get(0)) : rule))
                        .toList();
    }

    private List<NftRule> received(Supplier<NftRule.Builder> packets) {
        return between(packets, PacketField::destination, PacketField::source);
    }

    private List<NftRule> sent(Supplier<NftRule.Builder> packets) {
        return between(packets, PacketField::source, PacketField::destination);
    }

    private List<NftRule> bothWays(Supplier<NftRule.Builder> packets) {
        return Stream.concat(received(packets).stream(), sent(packets).stream()).toList();
    }

    private List<NftRule> between(
            Supplier<NftRule.Builder> packets,
            Function<IpVersion, PacketField> ownField,
            Function<IpVersion, PacketField> otherField) {
        List<NftRule> rules = new ArrayList<>();
        for (InetAddress own : traffic.addresses()) {
            IpVersion version = IpVersion.of(own);
            if ((seesFrames() || family == NftFamily.of(version))
                    && IpVersion.of(traffic.other().orElse(own)) == version) {
                NftRule.Builder rule = with(ofVersion(packets.get(), own), ownField, own);
                rules.add(sample(traffic.other()
                        .map(other -> with(rule, otherField, other))
                        .orElse(rule)));
            }
        }
        return rules;
    }

    private boolean seesFrames() {
        return family == NftFamily.BRIDGE || family == NftFamily.NETDEV;
    }

    private NftRule.Builder ofVersion(NftRule.Builder rule, InetAddress address) {
        return seesFrames() ? ofType(rule, IpVersion.of(address).etherType()) : rule;
    }

    private static NftRule.Builder with(
            NftRule.Builder rule, Function<IpVersion, PacketField> field, InetAddress address) {
        return rule.equal(field.apply(IpVersion.of(address)), FieldValue.address(address), true);
    }

    private static NftRule.Builder ofType(NftRule.Builder rule, int etherType) {
        return rule.equal(PacketField.ETHER_TYPE, FieldValue.be16(etherType), true);
    }

    private static NftRule.Builder protocol(int number, boolean is) {
        return NftRule.builder().equal(PacketField.PROTOCOL, FieldValue.u8(number), is);
    }

    private NftRule sample(NftRule.Builder packets) {
        return packets.goTo(traffic.protocol() == 0 ? SAMPLE : PORTS);
    }

    private static NftRule flag(NftRule.Builder packets) {
        return packets.limit(PER_SECOND, BURST).trace().accept();
    }

    private void add(NftHook hook, Iterable<NftRule> rules) {
        add(NftChain.at(hook, PRIORITY, false, hook.name()), rules);
    }

    private void add(NftChain chain, Iterable<NftRule> rules) {
        changes.add(table.addChain(chain));
        rules.forEach(rule -> changes.add(table.appendRule(chain.name(), rule)));
    }

    /** Whether an event of such a table shows that the container has sent or received a watched packet. */
    static boolean showsTraffic(NftTrace.Event event) {
        return event.chain().equals(SAMPLE);
    }
}
