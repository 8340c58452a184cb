package io.fastdp.direct.kernel;

import io.fastdp.direct.path.DirectPaths;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.nft.TableChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Builds the nftables table, one for each IP version, that handles direct packets on their way through the host. It
 * accepts packets between containers from the underlay only if they come from an agreed peer. It also decides which
 * connections with NAT are routed directly: those to a Service are, and masqueraded ones are not. Stateless.
 */
final class HostTable {
    /** The interfaces and MAC addresses of the agreed peers. */
    static final NftSet PEERS = onLink("peers");

    /** The peers that have lately sent a probe, and so may be sending. It outlasts an agreement and the agent. */
    static final NftSet ACCEPTED = onLink("accepted");

    /** This host's interfaces towards peers, with their own MAC addresses. */
    static final NftSet LINKS = onLink("links");

    /** The interfaces on which the agent has turned on {@code src_valid_mark}, and its old value. No rule uses it. */
    static final NftSet VALID_MARK = NftSet.of("src-valid-mark", FieldType.INTERFACE_INDEX, FieldType.MARK);

    /** The chain that exists only if conntrack sees direct packets. */
    static final String OUTBOUND = "outbound";

    static final String RECEIVED = "received";
    static final String REFUSED = "refused";

    /** Room for the most peers that a mesh can have, and for their earlier MAC addresses. */
    private static final int ACCEPTED_SIZE = 8192;

    /** Before the raw table (-300), conntrack (-200) and the reverse path filters of firewalls. */
    private static final int INBOUND_PRIORITY = -310;
    /** After DNAT (-100). */
    private static final int OUTBOUND_PRIORITY = -90;

    private static final int BEFORE_SOURCE_NAT = NftChain.SOURCE_NAT - 20;

    /** Bits of {@code enum ip_conntrack_status}. */
    private static final int CONFIRMED = 8;

    private static final int SNAT = 16;
    private static final int DNAT = 32;

    private static final PacketField SOURCE_MAC = PacketField.link(MacAddress.BYTES, MacAddress.BYTES);

    private HostTable() {}

    private static NftSet onLink(String name) {
        return NftSet.of(name, FieldType.INTERFACE_INDEX, FieldType.MAC_ADDRESS);
    }

    /** The map from the addresses of containers on direct paths to the counters of those paths. */
    static NftSet receivers(IpVersion version) {
        return NftSet.of("receivers", FieldType.address(version));
    }

    static TableContent layout(NodeSettings node, NodeSettings.Network network) {
        TableContent table = new TableContent()
                .fill(PEERS, Stream::empty)
                .set(ACCEPTED, (make, set) -> make.addExpiringSet(set, DirectPaths.ACCEPT_LEASE, ACCEPTED_SIZE))
                .set(LINKS, TableChanges::addSet)
                .set(VALID_MARK, TableChanges::addSet)
                .set(receivers(network.version()), TableChanges::addCounterMap)
                .counter(RECEIVED)
                .counter(REFUSED);
        addInbound(table, node, network);
        if (network.tracked()) {
            addNat(table, node, network.version());
        }
        return table;
    }

    private static void addInbound(TableContent table, NodeSettings node, NodeSettings.Network network) {
        NftChain probes = NftChain.of("probes");
        NftChain underlay = NftChain.of("from-underlay");
        List<NftRule> inbound = new ArrayList<>(List.of(
                NftRule.builder()
                        .equal(
                                PacketField.destination(network.version()),
                                FieldValue.address(network.probeAddress()),
                                true)
                        .goTo(probes.name()),
                fromBridge(node, false)
                        .source(network.range(), true)
                        .destination(network.range(), true)
                        .goTo(underlay.name())));
        if (!network.tracked()) {
            inbound.add(marked(PacketMarks.SEND).untracked().accept());
        }
        table.chain(NftChain.at(NftHook.PREROUTING, INBOUND_PRIORITY, false, "inbound"), inbound);
        table.chain(
                probes,
                List.of(
                        receive(from(PEERS).renew(ACCEPTED.name(), PacketField.INCOMING_INDEX, SOURCE_MAC), network),
                        NftRule.builder().drop()));
        table.chain(
                underlay,
                List.of(
                        receive(from(ACCEPTED).count(RECEIVED), network),
                        // If the interface is a bridge itself, frames between other machines pass this hook, too.
                        fromEthernet()
                                .in(LINKS.name(), true, PacketField.INCOMING_INDEX, BridgeTable.DESTINATION_MAC)
                                .count(REFUSED)
                                .drop()));
    }

    private static NftRule.Builder from(NftSet peers) {
        return fromEthernet().in(peers.name(), true, PacketField.INCOMING_INDEX, SOURCE_MAC);
    }

    /** Without this comparison, the nft program prints MAC addresses in a form that it cannot load again. */
    private static NftRule.Builder fromEthernet() {
        return NftRule.builder().equal(PacketField.INCOMING_TYPE, PacketField.ETHERNET, true);
    }

    private static NftRule receive(NftRule.Builder rule, NodeSettings.Network network) {
        rule.markBits(PacketMarks.MASK, PacketMarks.RECEIVED);
        return (network.tracked() ? rule : rule.untracked()).accept();
    }

    private static void addNat(TableContent table, NodeSettings node, IpVersion version) {
        NftChain translated = NftChain.of("translated");
        table.chain(
                NftChain.at(NftHook.PREROUTING, OUTBOUND_PRIORITY, false, OUTBOUND),
                List.of(fromBridge(node, true)
                        .anyBit(PacketField.CONNECTION_STATUS, FieldValue.u32(SNAT | DNAT), true)
                        .goTo(translated.name())));
        table.chain(
                translated,
                List.of(
                        // NAT will give this packet a source that is not its container's.
                        marked(PacketMarks.SEND).markBits(PacketMarks.MASK, 0).accept(),
                        // Whether a connection is masqueraded is known only once its first packet has left.
                        marked(PacketMarks.TO_HOST)
                                .masked(
                                        PacketField.CONNECTION_STATUS,
                                        FieldValue.u32(CONFIRMED | SNAT | DNAT),
                                        FieldValue.u32(CONFIRMED | DNAT))
                                .equal(PacketField.CONNECTION_DIRECTION, FieldValue.u8(0), true)
                                .countIn(receivers(version).name(), PacketField.destination(version))
                                .markBits(PacketMarks.MASK, PacketMarks.SEND)
                                .accept()));
        // Other programs masquerade what leaves through the uplink, which the tunnel's inner packets never do.
        table.natChain(
                NftChain.at(NftHook.POSTROUTING, BEFORE_SOURCE_NAT, false, "keep-source"),
                List.of(marked(PacketMarks.SEND).keepSource(version == IpVersion.IPV6)));
    }

    private static NftRule.Builder fromBridge(NodeSettings node, boolean is) {
        return NftRule.builder()
                .equal(PacketField.INCOMING_INDEX, FieldValue.u32(node.bridge().value()), is);
    }

    private static NftRule.Builder marked(int mark) {
        return NftRule.builder().masked(PacketField.MARK, FieldValue.u32(PacketMarks.MASK), FieldValue.u32(mark));
    }
}
