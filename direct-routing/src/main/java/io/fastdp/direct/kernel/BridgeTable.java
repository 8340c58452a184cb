package io.fastdp.direct.kernel;

import io.fastdp.direct.path.DirectPaths;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.nft.TableChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Builds the nftables table that diverts frames from the bridge to the host's routing. A frame is diverted only if it
 * comes from the port of a local container, is addressed to a known container on a direct path, and the lease has not
 * expired. The agent's probes renew that lease as they enter the bridge. Stateless.
 */
final class BridgeTable {
    static final TableChanges TABLE = new TableChanges(AgentTable.DIRECT.in(NftFamily.BRIDGE));

    static final PacketField DESTINATION_MAC = PacketField.link(0, MacAddress.BYTES);

    /** The IP versions that may be sent directly. */
    static final NftSet LEASE = NftSet.of("lease", FieldType.ETHER_TYPE);

    private static final int LEASE_SIZE = 16;

    /** After the network policies' source guard (-300), and before br_netfilter (0). */
    private static final int PRIORITY = -250;

    /** Unlike {@link PacketField#ETHER_TYPE}, this shows a VLAN tag, which routing would strip. */
    private static final PacketField OUTER_TYPE = PacketField.link(12, 2);

    private static final PacketField VERSION_AND_LENGTH = PacketField.network(0, 1);
    private static final FieldValue IPV4_WITHOUT_OPTIONS = FieldValue.u8(0x45);

    private static final PacketField NEXT_HEADER = PacketField.network(6, 1);
    /**
     * br_netfilter reassembles fragments, and the host then cuts them to the MTU of the underlay. The receiving host
     * may not cut IPv6 fragments further, so they would not fit its bridge.
     */
    private static final FieldValue IPV6_FRAGMENT = FieldValue.u8(44);

    /** Both hosts decrement the TTL. */
    private static final FieldValue MIN_TTL = FieldValue.u8(3);
    /** Receivers take a TTL of 255 as proof that the sender is on their link. */
    private static final FieldValue MAX_TTL = FieldValue.u8(254);

    private static final String PROBES = "probes";

    private BridgeTable() {}

    /** The bridge ports and addresses of local containers. */
    static NftSet senders(IpVersion version) {
        return NftSet.of("senders" + version.number(), FieldType.INTERFACE_INDEX, FieldType.address(version));
    }

    /** The map from the MAC and IP addresses of containers on direct paths to the counters of those paths. */
    static NftSet receivers(IpVersion version) {
        return NftSet.of("receivers" + version.number(), FieldType.MAC_ADDRESS, FieldType.address(version));
    }

    static TableContent layout(NodeSettings node) {
        TableContent table = new TableContent();
        table.set(LEASE, (make, set) -> make.addExpiringSet(set, DirectPaths.SEND_LEASE, LEASE_SIZE));
        for (IpVersion version : IpVersion.values()) {
            table.fill(senders(version), Stream::empty).set(receivers(version), TableChanges::addCounterMap);
        }
        List<NftRule> prerouting = new ArrayList<>();
        for (NodeSettings.Network network : node.networks()) {
            String chain = "divert" + network.version().number();
            prerouting.add(fromContainer(network.version()).goTo(chain));
            table.chain(NftChain.of(chain), divert(node, network));
        }
        prerouting.add(NftRule.builder()
                .equal(
                        PacketField.INCOMING_INDEX,
                        FieldValue.u32(node.probePort().value()),
                        true)
                .goTo(PROBES));
        table.chain(NftChain.at(NftHook.PREROUTING, PRIORITY, false, "prerouting"), prerouting);
        table.chain(
                NftChain.of(PROBES),
                List.of(
                        toBridge(node)
                                .renew(LEASE.name(), PacketField.ETHER_TYPE)
                                .markBits(PacketMarks.MASK, PacketMarks.SEND)
                                .accept(),
                        NftRule.builder().drop()));
        return table;
    }

    private static NftRule.Builder fromContainer(IpVersion version) {
        NftRule.Builder rule = NftRule.builder().equal(OUTER_TYPE, FieldValue.be16(version.etherType()), true);
        if (version == IpVersion.IPV4) {
            rule.equal(VERSION_AND_LENGTH, IPV4_WITHOUT_OPTIONS, true);
        } else {
            rule.equal(NEXT_HEADER, IPV6_FRAGMENT, false);
        }
        return rule.between(PacketField.network(version.ttlOffset(), 1), MIN_TTL, MAX_TTL, true)
                .in(senders(version).name(), true, PacketField.INCOMING_INDEX, PacketField.source(version))
                .in(LEASE.name(), true, PacketField.ETHER_TYPE);
    }

    private static List<NftRule> divert(NodeSettings node, NodeSettings.Network network) {
        IpVersion version = network.version();
        NftRule toReceiver = NftRule.builder()
                // The nft program needs this comparison to print the address by name.
                .equal(PacketField.ETHER_TYPE, FieldValue.be16(version.etherType()), true)
                .countIn(receivers(version).name(), DESTINATION_MAC, PacketField.destination(version))
                .toHost(node.bridgeMac())
                .markBits(PacketMarks.MASK, PacketMarks.SEND)
                .accept();
        return network.tracked()
                ? List.of(
                        toReceiver,
                        toBridge(node)
                                .markBits(PacketMarks.MASK, PacketMarks.TO_HOST)
                                .accept())
                : List.of(toReceiver);
    }

    private static NftRule.Builder toBridge(NodeSettings node) {
        return NftRule.builder().equal(DESTINATION_MAC, FieldValue.mac(node.bridgeMac()), true);
    }
}
