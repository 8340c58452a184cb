package io.fastdp.direct.kernel;

import static io.fastdp.netlink.nft.PacketField.DESTINATION_MAC;
import static io.fastdp.netlink.nft.PacketField.SOURCE_MAC;

import com.google.common.collect.Maps;
import io.fastdp.direct.path.AddressPlan;
import io.fastdp.direct.path.Agreement;
import io.fastdp.direct.path.PathId;
import io.fastdp.direct.path.Segment;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.SetContent;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.nft.TableChanges;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Builds the nftables rules that take frames out of their way into the tunnel. Such a frame gets the MAC addresses of
 * the two nodes' cards, and leaves through this node's card. Stateless.
 *
 * <p>For IPv4. Depending on the {@link ExitHook}, the first chain may be {@code in-EXIT} or {@code postrouting}.
 *
 * <pre>
 * chain out-EXIT  goto divert
 * chain divert    leased, TTL below 255, from senders4 to receivers4 → address it to the peer, and goto leave4
 * chain leave4    for each card: the peer is on its segment → count, give it the card's address, and send it; drop
 * </pre>
 */
final class SendRules {
    /**
     * This TTL marks protocols that must not leave a link, and switches filter some of them. {@code fastdp verify} also
     * tests the tunnel with it.
     */
    private static final FieldValue ON_LINK_TTL = FieldValue.u8(255);

    /** The most ports that a Linux bridge can have. */
    private static final int MAX_PORTS = 1024;

    /** Exists only with {@link ExitHook#POSTROUTING}. */
    static final NftSet EXITS = NftSet.of("exits", FieldType.INTERFACE_INDEX);

    private static final String DIVERT = "divert";

    private SendRules() {}

    /** The MAC and IP addresses of the local containers that may send directly. */
    static NftSet senders(IpVersion version) {
        return Rules.pairs("senders", version);
    }

    /** The map from the MAC and IP addresses of other nodes' containers to the MAC addresses of those nodes. */
    static NftSet receivers(IpVersion version) {
        return Rules.pairs("receivers", version);
    }

    /** The name of the counter of a path. */
    static String counter(PathId path) {
        return "to" + IpVersion.of(path.ipv6()).number() + "-"
                + path.peer().toString().replace(":", "");
    }

    static void addTo(
            TableContent table, NodeSettings node, Devices devices, Map<PathId, Agreement> agreed, AddressPlan plan) {
        agreed.keySet().forEach(path -> table.counter(counter(path)));
        List<NftRule> divert = new ArrayList<>();
        for (IpVersion version : node.versions()) {
            String leave = "leave" + version.number();
            Map<PathId, Agreement> used = Maps.filterKeys(
                    agreed,
                    path -> IpVersion.of(path.ipv6()) == version
                            && plan.receivers().containsKey(path));
            Map<MacAddress, Map<InetAddress, MacAddress>> receivers = new HashMap<>();
            List<NftRule> byCard = new ArrayList<>();
            for (Segment card : devices.sendingCards(node.exitHook())) {
                // Of two peers that offer one MAC address, one keeps the tunnel.
                List<NftElement> paths = new ArrayList<>();
                used.forEach((path, to) -> {
                    if (to.segment().equals(card)
                            && receivers.putIfAbsent(to.mac(), plan.receivers().get(path)) == null) {
                        paths.add(NftElement.of(FieldValue.mac(to.mac())).toCounter(counter(path)));
                    }
                });
                byCard.add(leave(table, node.exitHook(), version, card, paths));
            }
            byCard.add(NftRule.builder().drop());
            table.chain(NftChain.of(leave), byCard);
            divert.add(
                    readdress(table, node.exitHook(), version, plan, receivers).goTo(leave));
        }
        table.chain(NftChain.of(DIVERT), divert);
        addHooks(table, node.exitHook(), devices);
    }

    private static NftRule.Builder readdress(
            TableContent table,
            ExitHook hook,
            IpVersion version,
            AddressPlan plan,
            Map<MacAddress, Map<InetAddress, MacAddress>> receivers) {
        table.fill(
                senders(version),
                () -> Rules.entries(plan.senders(), version).map(each -> Rules.pair(each.getValue(), each.getKey())));
        Rules.addMap(
                table,
                receivers(version),
                new AddressElements(
                        version,
                        receivers,
                        (peer, address, container) ->
                                Rules.pair(container, address).toValue(FieldValue.mac(peer))));
        return Rules.untaggedAndLeased(frame(hook), version)
                .isNot(PacketField.network(version.ttlOffset(), 1), ON_LINK_TTL)
                .isIn(senders(version).name(), SOURCE_MAC, PacketField.source(version))
                .writeFrom(
                        DESTINATION_MAC, receivers(version).name(), DESTINATION_MAC, PacketField.destination(version));
    }

    /** The map of counters also tells whether a frame's peer is on the segment of this card. */
    private static NftRule leave(
            TableContent table, ExitHook hook, IpVersion version, Segment card, List<NftElement> paths) {
        NftSet map = NftSet.of("paths" + version.number() + "-" + card.link().value(), FieldType.MAC_ADDRESS);
        table.set(map, TableChanges::addCounterMap).fill(map, paths::stream);
        NftRule.Builder rule =
                frame(hook).countIn(map.name(), DESTINATION_MAC).write(SOURCE_MAC, FieldValue.mac(card.mac()));
        return hook == ExitHook.POSTROUTING ? rule.accept() : rule.forwardTo(card.link());
    }

    /** The bridge's postrouting hook has no input device, and only Ethernet frames. */
    private static NftRule.Builder frame(ExitHook hook) {
        return hook == ExitHook.POSTROUTING ? NftRule.builder() : Rules.ethernet();
    }

    private static void addHooks(TableContent table, ExitHook hook, Devices devices) {
        if (hook == ExitHook.POSTROUTING) {
            table.set(EXITS, (make, set) -> make.addFixedSet(set, MAX_PORTS))
                    .fill(EXITS, SetContent.of(devices.exits().keySet(), FieldValue::link));
            table.chain(
                    HookPriority.DIRECT_EXIT.chain(NftHook.POSTROUTING),
                    List.of(NftRule.builder()
                            .isIn(EXITS.name(), PacketField.OUTGOING_LINK)
                            .goTo(DIVERT)));
        } else {
            List<NftRule> rules = List.of(NftRule.builder().goTo(DIVERT));
            HookPriority side = hook == ExitHook.EGRESS ? HookPriority.DIRECT_EGRESS : HookPriority.DIRECT_INGRESS;
            devices.exits().forEach((exit, name) -> table.chain(new DeviceChain(side, exit, name, rules)));
        }
    }
}
