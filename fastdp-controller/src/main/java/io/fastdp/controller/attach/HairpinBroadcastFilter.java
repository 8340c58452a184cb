package io.fastdp.controller.attach;

import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.firewall.table.SetContent;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.route.LinkIndex;
import java.util.List;

/**
 * Keeps the bridge from reflecting a container's own broadcasts back to it, as hairpin mode would. The reflection harms
 * a container that runs a virtual machine behind a bridge of its own: that inner bridge would learn the machine's MAC
 * address on the wrong port. The filter is an nftables table, and has no effect if the kernel does not support it.
 *
 * <pre>
 * chain forward  to a group address, in and out through the same container's port → drop
 * </pre>
 */
public final class HairpinBroadcastFilter {
    /** Pairs of ingress and egress port in which both are the same. */
    private static final NftSet PORTS = NftSet.of("ports", FieldType.INTERFACE_INDEX, FieldType.INTERFACE_INDEX);

    private static final NftChain CHAIN = HookPriority.REFLECTED.chain(NftHook.FORWARD);
    /** In linux/if_packet.h: a unicast frame for another host. */
    private static final int PACKET_OTHERHOST = 3;

    private static final NftRule RULE = NftRule.builder()
            // Every bridged frame passes this rule. Its type is cheaper to read than its header.
            .isNot(PacketField.PACKET_TYPE, FieldValue.u8(PACKET_OTHERHOST))
            // The lowest bit of the first octet is set for multicast and broadcast.
            .hasAnyBit(PacketField.link(0, 1), FieldValue.u8(1))
            .isIn(PORTS.name(), PacketField.INCOMING_LINK, PacketField.OUTGOING_LINK)
            .drop();

    private HairpinBroadcastFilter() {}

    /** Opens the filter without changing it. */
    public static PortFilter open(NetlinkKernel kernel) {
        return new PortFilter(
                new ManagedTable(kernel, AgentTable.REFLECTED, NftFamily.BRIDGE),
                attached -> new TableContent()
                        .fill(PORTS, SetContent.of(PortFilter.ports(attached), HairpinBroadcastFilter::key))
                        .chain(CHAIN, List.of(RULE)));
    }

    private static FieldValue key(LinkIndex port) {
        return FieldValue.joined(FieldValue.link(port), FieldValue.link(port));
    }
}
