package io.fastdp.direct.kernel;

import static io.fastdp.netlink.nft.PacketField.SOURCE_MAC;

import io.fastdp.controller.device.DirectRoutingResources;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.route.LinkIndex;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the nftables rules for the agent's own frames, which enter the port of direct routing together with the peers'
 * packets. They are probes, and frames that renew the lease. Their source is a group address, which no peer can have. It
 * holds the index of the probe's card, or 0 for a renewal. Stateless.
 *
 * <p>With {@link ExitHook#EGRESS}, the rules for the cards are in the chain {@code out-PORT} instead. The second chain is in
 * the family {@code bridge}.
 *
 * <pre>
 * chain from-agent  a renewal → renew the lease; a card's probe → give it the card's address, and send it there; drop
 * chain prerouting  a renewal from the port → renew the lease and drop
 * </pre>
 */
final class ProbeRules {
    private static final long GROUP = 0x0100_0000_0000L;
    private static final FieldValue GROUP_BIT = FieldValue.mac(MacAddress.of(GROUP));
    private static final FieldValue AGENT = FieldValue.mac(DirectRoutingResources.PROBE_MAC);

    private static final String OWN = "from-agent";

    private ProbeRules() {}

    /** The source of the agent's frames for a card, or for {@link LinkIndex#NONE}. */
    static MacAddress source(LinkIndex card) {
        return MacAddress.of(GROUP | card.value());
    }

    static NftRule divertOwnFrames() {
        return NftRule.builder().masked(SOURCE_MAC, GROUP_BIT, GROUP_BIT).goTo(OWN);
    }

    /** Probes leave from the same kind of hook as the containers' packets, because some kernels garble them there. */
    static void addTo(TableContent table, NodeSettings node, Devices devices) {
        List<NftRule> toCards = devices.cards().stream()
                .map(card -> from(card.link())
                        .write(SOURCE_MAC, FieldValue.mac(card.mac()))
                        .forwardTo(card.link()))
                .toList();
        NftRule.Builder renewal = from(LinkIndex.NONE).renew(Rules.LEASE.name(), PacketField.ETHER_TYPE);
        List<NftRule> own = new ArrayList<>();
        own.add(
                node.exitHook() == ExitHook.POSTROUTING
                        ? renewal.write(SOURCE_MAC, AGENT).accept()
                        : renewal.drop());
        if (node.exitHook() == ExitHook.EGRESS) {
            own.add(NftRule.builder().forwardTo(node.port().index()));
            table.chain(new DeviceChain(
                    HookPriority.DIRECT_EGRESS, node.port().index(), node.port().name(), toCards));
        } else {
            own.addAll(toCards);
            own.add(NftRule.builder().drop());
        }
        table.chain(NftChain.of(OWN), own);
    }

    /** Lets the renewals, which then go on to the bridge, also renew the lease of its table. */
    static void addToBridge(TableContent table, NodeSettings node) {
        NftRule renewal = NftRule.builder()
                .is(SOURCE_MAC, AGENT)
                .is(PacketField.INCOMING_LINK, FieldValue.link(node.port().index()))
                .renew(Rules.LEASE.name(), PacketField.ETHER_TYPE)
                .drop();
        table.chain(HookPriority.DIRECT_RENEWALS.chain(NftHook.PREROUTING), List.of(renewal));
    }

    private static NftRule.Builder from(LinkIndex card) {
        return Rules.ethernet().is(SOURCE_MAC, FieldValue.mac(source(card)));
    }
}
