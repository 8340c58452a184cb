package io.fastdp.controller.subnets;

import static io.fastdp.netlink.IpProtocols.ICMPV6;
import static io.fastdp.netlink.IpProtocols.IGMP;
import static io.fastdp.netlink.nft.PacketField.DESTINATION_MAC;
import static io.fastdp.netlink.nft.PacketField.INCOMING_LINK;
import static io.fastdp.netlink.nft.PacketField.OUTGOING_LINK;
import static io.fastdp.netlink.nft.PacketField.SOURCE_MAC;

import com.google.common.collect.ImmutableSetMultimap;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.SetContent;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.route.LinkIndex;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The bridge's table for isolated networks. A frame's source MAC address names its network. The sender's node checks that
 * against the port by which it enters, and the receiver's node against the port by which it leaves. Stateless.
 *
 * <pre>
 * chain prerouting   from another node → accept
 *                    from a network's address and port, to that network or to a group → accept
 *                    from or to an isolated address, or from a member's port → drop
 * chain postrouting  to another node → accept; from a network's address to one of its ports → accept
 *                    from an isolated address, or to a member's port → drop
 * chain input        from an isolated address → goto to-host; from a member's port → drop
 * chain to-host      unicast → drop; ARP, IGMP, MLD or neighbour discovery → accept; drop
 * </pre>
 */
final class SubnetRules {
    private static final NftSet MEMBERS = NftSet.of("member-links", FieldType.INTERFACE_INDEX);
    private static final String TO_HOST = "to-host";

    /** Sets of a fixed size are faster. A bridge has at most 1024 ports, and deleted ones stay for a moment. */
    private static final int SET_SIZE = 4096;

    /** The ports towards other nodes, and only those, have names that begin like this. */
    private static final FieldValue PEER_PORTS =
            FieldValue.of((DeviceNames.PREFIX + "-").getBytes(StandardCharsets.UTF_8));

    /** Selects the first octet of a MAC address, and the bits of the second that no prefix length has. */
    private static final long ANY_PREFIX_LENGTH = 0xffe0_0000_0000L;

    private static final PacketField FIRST_OCTET = PacketField.link(0, 1);
    private static final FieldValue GROUP_BIT = FieldValue.u8(1);
    private static final int ARP = 0x0806;

    /** MLD's reports and done message, and neighbour solicitations and advertisements. */
    private static final List<Integer> ANNOUNCEMENTS = List.of(131, 132, 143, 135, 136);

    private SubnetRules() {}

    static TableContent of(Cidr range, ImmutableSetMultimap<Cidr, LinkIndex> members) {
        TableContent table = new TableContent();
        fill(table, MEMBERS, Set.copyOf(members.values()));
        List<NftRule> enter = new ArrayList<>();
        List<NftRule> leave = new ArrayList<>();
        // The node at the other end checks its own port. Members' frames are accepted first, which takes the fewest
        // steps.
        enter.add(NftRule.builder().is(PacketField.INCOMING_NAME, PEER_PORTS).accept());
        leave.add(NftRule.builder().is(PacketField.OUTGOING_NAME, PEER_PORTS).accept());
        for (Cidr network : members.keySet()) {
            String ports = "links-" + network.toString().replaceAll("[./]", "-");
            fill(table, NftSet.of(ports, FieldType.INTERFACE_INDEX), members.get(network));
            enter.add(within(from(network), DESTINATION_MAC, network)
                    .isIn(ports, INCOMING_LINK)
                    .accept());
            enter.add(from(network)
                    .hasAnyBit(FIRST_OCTET, GROUP_BIT)
                    .isIn(ports, INCOMING_LINK)
                    .accept());
            leave.add(from(network).isIn(ports, OUTGOING_LINK).accept());
        }
        enter.add(isolated(SOURCE_MAC, range).drop());
        enter.add(onMemberPort(INCOMING_LINK).drop());
        enter.add(isolated(DESTINATION_MAC, range).drop());
        leave.add(isolated(SOURCE_MAC, range).drop());
        leave.add(onMemberPort(OUTGOING_LINK).drop());
        return table.chain(NftChain.of(TO_HOST), toHost())
                .chain(HookPriority.SUBNETS.chain(NftHook.PREROUTING), enter)
                .chain(HookPriority.SUBNETS.chain(NftHook.POSTROUTING), leave)
                // Frames for the reserved addresses of IEEE 802.1D come here without passing prerouting.
                .chain(
                        HookPriority.SUBNETS.chain(NftHook.INPUT),
                        List.of(
                                isolated(SOURCE_MAC, range).goTo(TO_HOST),
                                onMemberPort(INCOMING_LINK).drop()));
    }

    /** The agent must hear which groups a member joins, and which addresses it announces. */
    private static List<NftRule> toHost() {
        List<NftRule> rules = new ArrayList<>();
        rules.add(NftRule.builder().hasNoBit(FIRST_OCTET, GROUP_BIT).drop());
        rules.add(NftRule.builder()
                .is(PacketField.ETHER_TYPE, FieldValue.be16(ARP))
                .accept());
        rules.add(
                NftRule.builder().is(PacketField.PROTOCOL, FieldValue.u8(IGMP)).accept());
        for (int type : ANNOUNCEMENTS) {
            rules.add(NftRule.builder()
                    .is(PacketField.PROTOCOL, FieldValue.u8(ICMPV6))
                    .is(PacketField.transport(0, 1), FieldValue.u8(type))
                    .accept());
        }
        rules.add(NftRule.builder().drop());
        return rules;
    }

    private static void fill(TableContent table, NftSet set, Set<LinkIndex> ports) {
        table.set(set, (make, it) -> make.addFixedSet(it, SET_SIZE)).fill(set, SetContent.of(ports, FieldValue::link));
    }

    private static NftRule.Builder onMemberPort(PacketField port) {
        return NftRule.builder().isIn(MEMBERS.name(), port);
    }

    private static NftRule.Builder from(Cidr network) {
        return within(NftRule.builder(), SOURCE_MAC, network);
    }

    private static NftRule.Builder within(NftRule.Builder rule, PacketField field, Cidr network) {
        long first = IsolatedSubnets.memberMac(network).toLong();
        return rule.isBetween(field, mac(first), mac(first + network.size() - 1));
    }

    /** Matches the MAC addresses of all networks, also of those without a member on this node. */
    private static NftRule.Builder isolated(PacketField field, Cidr range) {
        long mask = ANY_PREFIX_LENGTH | ((1L << Integer.SIZE) - range.size());
        return NftRule.builder()
                .masked(field, mac(mask), mac(IsolatedSubnets.memberMac(range).toLong() & mask));
    }

    private static FieldValue mac(long value) {
        return FieldValue.mac(MacAddress.of(value));
    }
}
