package io.fastdp.direct.kernel;

import static io.fastdp.netlink.nft.PacketField.DESTINATION_MAC;
import static io.fastdp.netlink.nft.PacketField.SOURCE_MAC;

import io.fastdp.direct.path.AddressPlan;
import io.fastdp.direct.path.Agreement;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.SetContent;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.PacketField;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Builds the nftables rules for a card that is a Linux bridge, or is stacked on one. Such a bridge passes packets to
 * conntrack before {@link ReceiveRules} can take them. Conntrack would reassemble fragments into frames that exceed the
 * containers' MTU, and would apply the card's NAT rules. These rules exempt direct packets from it. The veth pair to the
 * containers' bridge clears the exemption, so the packets are tracked there like tunnelled ones. Stateless.
 *
 * <pre>
 * chain uplink  from one of uplink-peers to the card, between containers → do not track
 * </pre>
 */
final class UplinkBridgeRules {

    /** The ports of those bridges, each with the MAC address of the card above it. */
    private static final NftSet PORTS = NftSet.of("uplink-ports", FieldType.INTERFACE_INDEX, FieldType.MAC_ADDRESS);

    private static final NftSet PEERS = NftSet.of("uplink-peers", FieldType.MAC_ADDRESS);

    private UplinkBridgeRules() {}

    static void addTo(
            TableContent table, NodeSettings node, Devices devices, Collection<Agreement> agreed, AddressPlan plan) {
        Set<FieldValue> ports = devices.uplinkPorts().stream()
                .map(each -> ReceiveRules.key(each.port(), each.card()))
                .collect(Collectors.toSet());
        Set<MacAddress> peers = new HashSet<>(plan.sources().keySet());
        agreed.forEach(each -> peers.add(each.mac()));
        List<NftRule> rules = node.networks().stream()
                .map(network -> Rules.of(network.version())
                        .isIn(PORTS.name(), PacketField.INCOMING_LINK, DESTINATION_MAC)
                        .destinationIn(network.range())
                        .sourceIn(network.range())
                        .isIn(PEERS.name(), SOURCE_MAC)
                        .untracked()
                        .accept())
                .toList();
        table.fill(PORTS, SetContent.of(ports, key -> key))
                .fill(PEERS, SetContent.of(peers, FieldValue::mac))
                .chain(HookPriority.DIRECT_UPLINK.chain(NftHook.PREROUTING, "uplink"), rules);
    }
}
