package io.fastdp.nat.kernel;

import static io.fastdp.controller.device.DeviceNames.WIREGUARD;
import static io.fastdp.netlink.nft.FieldValue.be16;
import static io.fastdp.netlink.nft.FieldValue.u8;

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
 */
final class TunnelRules {

    private static final NftChain PREROUTING = HookPriority.WIREGUARD.chain(NftHook.PREROUTING);

    private static final String FROM_TUNNEL = "from-tunnel";
    private static final int TCP = 6;
    private static final int UDP = 17;
    private static final PacketField TCP_FLAGS = PacketField.transport(13, 1);
    private static final int ACK = 0x10;

    private TunnelRules() {}

    static TableContent of(IpPrefix range, int meshPort) {
        List<NftRule> fromTunnel = List.of(
                NftRule.builder().destination(range, false).drop(),
                NftRule.builder().destinationPort(UDP, meshPort + 1).accept(),
                NftRule.builder().destinationPort(UDP, meshPort).accept(),
                NftRule.builder().destinationPort(TCP, meshPort).accept(),
                // These are the replies to this node's connections. Without the flag, a packet could open one.
                NftRule.builder()
                        .equal(PacketField.PROTOCOL, u8(TCP), true)
                        .equal(PacketField.SOURCE_PORT, be16(meshPort), true)
                        .anyBit(TCP_FLAGS, u8(ACK), true)
                        .accept(),
                NftRule.builder().count().drop());
        List<NftRule> all = List.of(
                NftRule.builder().source(range, true).incoming(WIREGUARD, true).goTo(FROM_TUNNEL),
                NftRule.builder()
                        .source(range, true)
                        .incoming("lo", false)
                        .count()
                        .drop(),
                NftRule.builder()
                        .destination(range, true)
                        .incoming("lo", false)
                        .count()
                        .drop());
        return new TableContent().chain(NftChain.of(FROM_TUNNEL), fromTunnel).chain(PREROUTING, all);
    }
}
