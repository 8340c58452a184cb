package io.fastdp.controller.attach;

import io.fastdp.firewall.table.HookPriority;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps a secondary network from reaching a container's other addresses, which the primary network's policies protect.
 * Linux accepts a packet for any local address on any interface. Stateless; blocks on the kernel.
 *
 * <p>The table is in the container's network namespace, because only that knows which interface has an address now. It
 * ends with the namespace, so it is not among the host's {@code AgentTable}s. A guest behind a bridge in the container is
 * not affected, since its packets arrive from that bridge.
 *
 * <pre>
 * chain prerouting  from another interface, or to an address of the incoming one → accept
 *                   to a local address, or to the broadcast address of another interface → drop
 * </pre>
 */
public final class OtherAddressFilter {
    private static final TableName TABLE = new TableName(NftFamily.INET, "fastdp-own-addresses");
    private static final NftSet INTERFACES = NftSet.of("interfaces", FieldType.INTERFACE_INDEX);

    /** Precedes the NAT rules with which a sidecar proxy would take such a packet. */
    private static final NftChain CHAIN = HookPriority.SECONDARY_FIRST.chain(NftHook.PREROUTING);

    private static final FieldValue LOCAL = FieldValue.u32(2); // RTN_LOCAL of linux/rtnetlink.h
    private static final FieldValue BROADCAST = FieldValue.u32(3); // RTN_BROADCAST

    private static final List<NftRule> RULES = List.of(
            NftRule.builder()
                    .isNotIn(INTERFACES.name(), PacketField.INCOMING_LINK)
                    .accept(),
            // Saves IPv6 multicast the route lookups. IPv4 needs none for a group.
            NftRule.builder()
                    .is(PacketField.IP_VERSION, PacketField.IPV6)
                    .destinationIn(IpPrefix.parse("ff00::/8"))
                    .accept(),
            NftRule.builder()
                    .is(PacketField.DESTINATION_TYPE_ON_INCOMING, LOCAL)
                    .accept(),
            NftRule.builder().is(PacketField.DESTINATION_TYPE, LOCAL).drop(),
            NftRule.builder()
                    .is(PacketField.DESTINATION_TYPE, BROADCAST)
                    .isNot(PacketField.DESTINATION_TYPE_ON_INCOMING, BROADCAST)
                    .drop());

    private OtherAddressFilter() {}

    /**
     * Filters the interfaces of all containers on a bridge, including those that an earlier release has attached.
     *
     * @throws IOException if a container could not be changed; the others are
     */
    public static void ensureAll(RouteNetlink host, String bridge) throws IOException {
        List<String> failures = new ArrayList<>();
        AttachmentSearch.visitAll(host, bridge, (namespace, ports) -> {
            try {
                ensure(
                        namespace.kernel(),
                        ports.stream()
                                .flatMap(port -> port.details().peer().stream())
                                .toList());
            } catch (NetlinkException e) {
                failures.add(ports.get(0).name() + ": " + e.getMessage());
            }
        });
        if (!failures.isEmpty()) {
            throw new IOException("unable to protect the other addresses of the containers on " + failures);
        }
    }

    /** Filters these interfaces too. It only adds, so concurrent calls for one container do not undo each other. */
    static void ensure(NetlinkKernel container, List<LinkIndex> interfaces) throws NetlinkException {
        List<NftElement> elements = interfaces.stream()
                .map(link -> NftElement.of(FieldValue.link(link)))
                .toList();
        try (NftNetlink nft = NftNetlink.open(container)) {
            if (NetlinkCalls.ifPresent(() -> isIntact(nft, elements), Errno.ENOENT)
                    .orElse(false)) {
                return;
            }
            TableChanges make = new TableChanges(TABLE);
            List<NftChange> changes = new ArrayList<>(List.of(
                    make.addTable(),
                    make.addSet(INTERFACES),
                    make.addElements(INTERFACES, elements),
                    make.addChain(CHAIN),
                    make.flushChain(CHAIN.name())));
            RULES.forEach(rule -> changes.add(make.appendRule(CHAIN.name(), rule)));
            nft.commit(changes);
        }
    }

    private static boolean isIntact(NftNetlink nft, List<NftElement> elements) throws NetlinkException {
        return nft.rules(TABLE).getOrDefault(CHAIN.name(), List.of()).size() == RULES.size()
                && nft.elements(TABLE, INTERFACES).containsAll(elements);
    }
}
