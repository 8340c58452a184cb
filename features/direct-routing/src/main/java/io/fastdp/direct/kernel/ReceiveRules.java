package io.fastdp.direct.kernel;

import static io.fastdp.netlink.nft.PacketField.DESTINATION_MAC;
import static io.fastdp.netlink.nft.PacketField.SOURCE_MAC;

import io.fastdp.direct.path.AddressPlan;
import io.fastdp.direct.path.Agreement;
import io.fastdp.direct.path.DirectPaths;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.SetContent;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.route.LinkIndex;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Builds the nftables rules that take direct packets from the network cards before the host's IP stack sees them. A
 * card's chain sends the packets of accepted peers through a veth pair. The chain of the bridge's end restores the
 * containers' MAC addresses, and so checks that the peer has announced the source. Stateless.
 *
 * <p>For IPv4:
 *
 * <pre>
 * chain in-CARD     an untagged packet between containers, for this host → goto from-card4
 * chain from-card4  to the probe address → goto probes; from an accepted peer → send it to the port
 *                   leased → count and drop
 * chain probes      leased, from an agreed peer → accept that peer, and send the probe to the agent
 *                   leased → drop
 * chain in-PORT     the agent's own frame → goto from-agent
 *                   both addresses are known → restore the MAC addresses and accept; otherwise → count and drop
 * </pre>
 */
final class ReceiveRules {
    /** The cards and MAC addresses of the peers that have lately sent a probe. It outlasts an agreement and the agent. */
    static final NftSet ACCEPTED = onCard("accepted");

    static final String RECEIVED = "received";
    static final String REFUSED = "refused";

    /** The cards and MAC addresses of the agreed peers. */
    private static final NftSet PEERS = onCard("peers");

    /** Room for the most peers that a mesh can have, and for their earlier MAC addresses. */
    private static final int ACCEPTED_SIZE = 8192;

    private static final FieldValue TO_THIS_HOST = FieldValue.u8(0);
    private static final long LOCALLY_ADMINISTERED = 0x0200_0000_0000L;
    private static final int WORD = 0xffff;

    private static final String PROBES = "probes";

    private ReceiveRules() {}

    private static NftSet onCard(String name) {
        return NftSet.of(name, FieldType.INTERFACE_INDEX, FieldType.MAC_ADDRESS);
    }

    static FieldValue key(LinkIndex card, MacAddress peer) {
        return FieldValue.joined(FieldValue.link(card), FieldValue.mac(peer));
    }

    /** The map from a peer's MAC address and an address that it announces to the MAC address of that container. */
    static NftSet sources(IpVersion version) {
        return Rules.pairs("sources", version);
    }

    static void addTo(
            TableContent table, NodeSettings node, Devices devices, Collection<Agreement> agreed, AddressPlan plan) {
        Set<FieldValue> peers = agreed.stream()
                .map(each -> key(each.segment().link(), each.mac()))
                .collect(Collectors.toSet());
        table.fill(PEERS, SetContent.of(peers, key -> key))
                .set(ACCEPTED, (make, set) -> make.addExpiringSet(set, DirectPaths.ACCEPT_LEASE, ACCEPTED_SIZE))
                .counter(RECEIVED)
                .counter(REFUSED);
        table.chain(
                NftChain.of(PROBES),
                List.of(
                        Rules.leased(from(PEERS))
                                .renew(ACCEPTED.name(), PacketField.INCOMING_LINK, SOURCE_MAC)
                                .forwardTo(node.port().index()),
                        Rules.leased(NftRule.builder()).drop()));
        List<NftRule> onCard = new ArrayList<>();
        List<NftRule> onPort = new ArrayList<>(List.of(ProbeRules.divertOwnFrames()));
        for (NodeSettings.Network network : node.networks()) {
            IpVersion version = network.version();
            String chain = "from-card" + version.number();
            NftRule.Builder betweenContainers =
                    Rules.of(version).destinationIn(network.range()).sourceIn(network.range());
            onCard.add(Rules.untagged(betweenContainers, version)
                    .is(PacketField.PACKET_TYPE, TO_THIS_HOST)
                    .goTo(chain));
            table.chain(NftChain.of(chain), fromCard(table, node, network, plan));
            onPort.addAll(restore(table, version, plan));
        }
        devices.cards()
                .forEach(card ->
                        table.chain(new DeviceChain(HookPriority.DIRECT_INGRESS, card.link(), card.name(), onCard)));
        table.chain(new DeviceChain(
                HookPriority.DIRECT_INGRESS, node.port().index(), node.port().name(), onPort));
    }

    private static NftRule.Builder from(NftSet peers) {
        return Rules.ethernet().isIn(peers.name(), PacketField.INCOMING_LINK, SOURCE_MAC);
    }

    private static List<NftRule> fromCard(
            TableContent table, NodeSettings node, NodeSettings.Network network, AddressPlan plan) {
        IpVersion version = network.version();
        NftSet fillers = NftSet.of("fillers" + version.number(), FieldType.MAC_ADDRESS);
        Rules.addMap(
                table,
                fillers,
                () -> plan.sources().keySet().stream()
                        .map(peer ->
                                NftElement.of(FieldValue.mac(peer)).toValue(FieldValue.mac(filler(peer, version)))));
        return List.of(
                Rules.of(version)
                        .is(PacketField.destination(version), FieldValue.address(network.probeAddress()))
                        .goTo(PROBES),
                from(ACCEPTED)
                        .writeFrom(DESTINATION_MAC, fillers.name(), SOURCE_MAC)
                        .forwardTo(node.inlet().index()),
                Rules.leased(NftRule.builder()).count(REFUSED).drop());
    }

    /**
     * The destination with which the Ethernet header's Internet checksum is zero. Some cards sum up each packet for the
     * kernel. A veth pair subtracts the header from that sum, although nftables has not added it, and any other header
     * would make the kernel log a "hw csum failure".
     */
    static MacAddress filler(MacAddress source, IpVersion version) {
        // 2^16 is 1 modulo 0xffff, so the remainder of a number is the one's complement sum of its words.
        long sum = (LOCALLY_ADMINISTERED + source.toLong() + version.etherType()) % WORD;
        return MacAddress.of(LOCALLY_ADMINISTERED | (WORD - sum));
    }

    private static List<NftRule> restore(TableContent table, IpVersion version, AddressPlan plan) {
        NftSet locals = NftSet.of("locals" + version.number(), FieldType.address(version));
        Rules.addMap(
                table,
                locals,
                () -> Rules.entries(plan.locals(), version)
                        .map(each -> NftElement.of(FieldValue.address(each.getKey()))
                                .toValue(FieldValue.mac(each.getValue()))));
        Rules.addMap(
                table,
                sources(version),
                new AddressElements(
                        version,
                        plan.sources(),
                        (peer, address, container) -> Rules.pair(peer, address).toValue(FieldValue.mac(container))));
        return List.of(
                Rules.untagged(Rules.ethernet(), version)
                        .writeFrom(SOURCE_MAC, sources(version).name(), SOURCE_MAC, PacketField.source(version))
                        .writeFrom(DESTINATION_MAC, locals.name(), PacketField.destination(version))
                        .count(RECEIVED)
                        .accept(),
                Rules.of(version).count(REFUSED).drop());
    }
}
