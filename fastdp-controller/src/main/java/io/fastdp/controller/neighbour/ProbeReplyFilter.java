package io.fastdp.controller.neighbour;

import com.google.common.collect.MapMaker;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.PortFilter;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.PacketField;
import java.util.List;
import java.util.Map;

/**
 * Drops the replies that the bridge itself gives to ARP probes and IPv6 duplicate address detection, so that only an
 * address's real owner answers (ADR 56). Since Linux 7.2, and in backports to older kernels, the bridge answers from
 * its neighbour entries. Those outlast an address that is moving, so the new owner would see a false conflict.
 *
 * <p>The replies pass no hook of the bridge, so an nftables table has an egress chain on each container's port. Kernels
 * without that hook get no filter.
 *
 * <pre>
 * chain PORT-INDEX  a frame that this host has made → goto local
 * chain local       from the bridge's own MAC address → accept
 *                   an ARP reply to 0.0.0.0, or a neighbour advertisement to a group → drop
 * </pre>
 */
public final class ProbeReplyFilter {
    /** The chain that all ports share. */
    private static final String LOCAL = "local";

    /** In linux/if_packet.h. A frame that the bridge forwards has another type, so it costs one comparison. */
    private static final int PACKET_HOST = 0;

    private static final NftRule PORT_RULE = NftRule.builder()
            .is(PacketField.PACKET_TYPE, FieldValue.u8(PACKET_HOST))
            .goTo(LOCAL);

    /** An ARP reply to the address 0.0.0.0. */
    private static final NftRule ARP_REPLY = NftRule.builder()
            .is(PacketField.ETHER_TYPE, FieldValue.be16(EtherTypes.ARP))
            .is(PacketField.network(6, 2), FieldValue.be16(2))
            .is(PacketField.network(24, 4), FieldValue.u32(0))
            .drop();

    /** A neighbour advertisement (next header 58, type 136) to a multicast address. */
    private static final NftRule ADVERTISEMENT = NftRule.builder()
            .is(PacketField.ETHER_TYPE, FieldValue.be16(EtherTypes.IPV6))
            .is(PacketField.network(6, 1), FieldValue.u8(58))
            .is(PacketField.network(24, 1), FieldValue.u8(0xff))
            .is(PacketField.network(40, 1), FieldValue.u8(136))
            .drop();

    /** The index is part of the name, because only some kernels apply a chain to a later device of the same name. */
    private record PortChain(String chainName, String device) implements TableContent.OnDevice {
        static PortChain of(Attachment port) {
            return new PortChain(port.hostLink() + "-" + port.hostIndex().value(), port.hostLink());
        }

        @Override
        public HookPriority hook() {
            return HookPriority.PROBE_REPLIES;
        }

        @Override
        public List<NftRule> rules() {
            return List.of(PORT_RULE);
        }
    }

    private ProbeReplyFilter() {}

    /**
     * Opens the filter without changing it.
     *
     * @param bridge the bridge's MAC address, with which the host defends its own addresses
     */
    public static PortFilter open(NetlinkKernel kernel, MacAddress bridge) {
        NftRule fromHost = NftRule.builder()
                .is(PacketField.SOURCE_MAC, FieldValue.mac(bridge))
                .accept();
        List<NftRule> shared = List.of(fromHost, ARP_REPLY, ADVERTISEMENT);
        // A chain that stays the same object is quick to compare. Weak keys are compared by identity.
        Map<Attachment, PortChain> chains = new MapMaker().weakKeys().makeMap();
        return new PortFilter(new ManagedTable(kernel, AgentTable.PROBES, NftFamily.NETDEV), attached -> {
            TableContent content = new TableContent().chain(NftChain.of(LOCAL), shared);
            attached.forEach(each -> content.chain(chains.computeIfAbsent(each, PortChain::of)));
            return content;
        });
    }
}
