package io.fastdp.nat.kernel;

import static io.fastdp.controller.device.DeviceNames.WIREGUARD;
import static io.fastdp.netlink.IpProtocols.TCP;
import static io.fastdp.netlink.IpProtocols.UDP;
import static io.fastdp.netlink.nft.FieldValue.be16;
import static io.fastdp.netlink.nft.FieldValue.u8;
import static io.fastdp.netlink.nft.PacketField.TCP_FLAGS;

import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.route.IpPrefix;
import java.util.List;

/**
 * The table {@code ip fastdp-wireguard}. From the tunnel, it admits only packets for the agent's own ports. From other
 * devices, it admits no packet with an address of the tunnel range. That also covers kernels before Linux 5.18, which can
 * apply the tunnel's exemption from IPsec policies to packets from another device. Pure.
 *
 * <pre>
 * chain prerouting   from the range, through vethwe-wg → goto from-tunnel
 *                    from or to the range, through another device than lo → count and drop
 * chain from-tunnel  not to the range → drop; to the agent's ports, or a reply from the mesh port → accept; count and drop
 * </pre>
 */
final class TunnelRules {

    private static final NftChain PREROUTING = HookPriority.WIREGUARD.chain(NftHook.PREROUTING);

    private static final String FROM_TUNNEL = "from-tunnel";
    private static final int ACK = 0x10;

    private TunnelRules() {}

    static TableContent of(IpPrefix range, int meshPort) {
        List<NftRule> fromTunnel = List.of(
                NftRule.builder().destinationNotIn(range).drop(),
                NftRule.builder().destinationPort(UDP, meshPort + 1).accept(),
                NftRule.builder().destinationPort(UDP, meshPort).accept(),
                NftRule.builder().destinationPort(TCP, meshPort).accept(),
                // These are the replies to this node's connections. Without the flag, a packet could open one.
                NftRule.builder()
                        .is(PacketField.PROTOCOL, u8(TCP))
                        .is(PacketField.SOURCE_PORT, be16(meshPort))
                        .hasAnyBit(TCP_FLAGS, u8(ACK))
                        .accept(),
                NftRule.builder().count().drop());
        List<NftRule> all = List.of(
                NftRule.builder().sourceIn(range).incomingIs(WIREGUARD).goTo(FROM_TUNNEL),
                NftRule.builder().sourceIn(range).incomingIsNot("lo").count().drop(),
                NftRule.builder()
                        .destinationIn(range)
                        .incomingIsNot("lo")
                        .count()
                        .drop());
        return new TableContent().chain(NftChain.of(FROM_TUNNEL), fromTunnel).chain(PREROUTING, all);
    }
}
