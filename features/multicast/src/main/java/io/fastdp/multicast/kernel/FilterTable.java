package io.fastdp.multicast.kernel;

import static io.fastdp.netlink.nft.FieldType.IPV4_ADDRESS;
import static io.fastdp.netlink.nft.FieldType.IPV6_ADDRESS;
import static io.fastdp.netlink.nft.FieldType.MAC_ADDRESS;
import static io.fastdp.netlink.nft.FieldType.PORT;
import static io.fastdp.netlink.nft.PacketField.DESTINATION_PORT;
import static io.fastdp.netlink.nft.PacketField.IPV4_DESTINATION;
import static io.fastdp.netlink.nft.PacketField.IPV6_DESTINATION;
import static io.fastdp.netlink.nft.PacketField.PROTOCOL;

import com.google.common.collect.Sets;
import com.google.common.primitives.Longs;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.SetContent;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.multicast.group.CopyCounts;
import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftCounter;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.nft.TableName;
import java.net.Inet6Address;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The sets, counters and rules of the nftables table {@code inet fastdp-multicast}. The rules read the VXLAN header (RFC
 * 7348) and the inner Ethernet header at fixed offsets from the outer UDP header. They depend on no address, port or
 * group, so all later changes are changes of set elements. Stateless.
 *
 * <p>A neighbour is identified by the outer destination address and port together with the destination's short id in the
 * tunnel id. While a path or an id changes, the two disagree, and the packet is sent.
 *
 * <p>For an IPv4 underlay:
 *
 * <pre>
 * chain output         VXLAN with a multicast or broadcast frame → goto group-address
 * chain group-address  to a group that may be filtered → goto filterable; a renewal → renew the lease and drop
 * chain filterable     not untagged IP → accept; on a path in paths4 → goto to-neighbour4
 * chain to-neighbour4  leased, to a filtered neighbour that does not want the group → count and drop; count
 * </pre>
 */
final class FilterTable {
    static final TableName NAME = AgentTable.MULTICAST.in(NftFamily.INET);

    /** Has one element while the agent keeps the filter up. */
    static final NftSet LEASE = NftSet.of("lease", FieldType.PROTOCOL);

    /** The short ids of the neighbours that are sent only the groups in {@link #WANTED}. */
    static final NftSet FILTERED = NftSet.of("filtered", PORT);

    /** Pairs of a neighbour's short id and the MAC address of a group. */
    static final NftSet WANTED = NftSet.of("wanted", PORT, MAC_ADDRESS);

    private static final Underlay IPV4 = new Underlay("4", PacketField.IPV4, IPV4_ADDRESS, IPV4_DESTINATION, 20 + 16);
    private static final Underlay IPV6 = new Underlay("6", PacketField.IPV6, IPV6_ADDRESS, IPV6_DESTINATION, 40 + 16);
    private static final List<Underlay> UNDERLAYS = List.of(IPV4, IPV6);

    private static final FieldValue UDP = FieldValue.u8(17);

    /** The key of the one element of {@link #LEASE}. */
    static final FieldValue LEASE_KEY = UDP;

    /** Expired elements count towards a set's size until the kernel collects them. */
    private static final int LEASE_SIZE = 64;

    private static final NftChain OUTPUT = HookPriority.MULTICAST.chain(NftHook.OUTPUT);

    private static final NftChain GROUP = NftChain.of("group-address");
    private static final NftChain FILTERABLE = NftChain.of("filterable");

    private static final PacketField VXLAN_FLAGS = PacketField.transport(8, 4);
    private static final FieldValue VALID_VNI = FieldValue.of(new byte[] {8, 0, 0, 0});

    /** The upper 12 bits of the tunnel id. */
    private static final PacketField SHORT_ID = PacketField.transport(12, 2).and(FieldValue.be16(0xfff0));

    private static final PacketField FIRST_OCTET = PacketField.transport(16, 1);
    private static final PacketField DESTINATION_MAC = PacketField.transport(16, MacAddress.BYTES);
    private static final PacketField ETHER_TYPE = PacketField.transport(28, 2);

    /** In a renewal, the secret takes the place of the inner frame. */
    private static final PacketField SECRET = PacketField.transport(16, Long.BYTES);

    /**
     * The parts that exist once for each IP version of the outer header.
     *
     * @param overhead the bytes of the outer IP, UDP and VXLAN headers
     */
    private record Underlay(
            String suffix, FieldValue version, FieldType address, PacketField destination, int overhead) {
        /** Has the address, port and short id of each neighbour. */
        NftSet paths() {
            return NftSet.of("paths" + suffix, address, PORT, PORT);
        }

        NftChain chain() {
            return NftChain.of("to-neighbour" + suffix);
        }

        String sent() {
            return "sent" + suffix;
        }

        String suppressed() {
            return "suppressed" + suffix;
        }
    }

    private FilterTable() {}

    /**
     * The content of a new table, in which nothing is filtered yet.
     *
     * @param lease how long the filter stays in force after a renewal
     */
    static TableContent content(long secret, Duration lease) {
        TableContent content = new TableContent()
                .set(LEASE, (table, set) -> table.addExpiringSet(set, lease, LEASE_SIZE))
                .fill(LEASE, SetContent.of(Set.of(LEASE_KEY), key -> key))
                .set(FILTERED, (table, set) -> table.addSetOfFields(set, SHORT_ID))
                .set(WANTED, (table, set) -> table.addSetOfFields(set, SHORT_ID, DESTINATION_MAC))
                .chain(OUTPUT, outputRules())
                .chain(GROUP, groupRules(FieldValue.of(token(secret))))
                .chain(FILTERABLE, filterableRules());
        for (Underlay underlay : UNDERLAYS) {
            PacketField[] key = {underlay.destination(), DESTINATION_PORT, SHORT_ID};
            content.counter(underlay.sent()).counter(underlay.suppressed());
            content.set(underlay.paths(), (table, set) -> table.addSetOfFields(set, key));
            content.chain(underlay.chain(), neighbourRules(underlay));
        }
        return content;
    }

    /** Every packet of the host passes this rule. The first comparison ends it for all but VXLAN, the second for unicast. */
    private static List<NftRule> outputRules() {
        return List.of(NftRule.builder()
                .is(VXLAN_FLAGS, VALID_VNI)
                .hasAnyBit(FIRST_OCTET, FieldValue.u8(1))
                .is(PROTOCOL, UDP)
                .comment("VXLAN with a multicast or broadcast frame")
                .goTo(GROUP.name()));
    }

    /** The ranges are those of {@link io.fastdp.multicast.group.Group#isFilterable}. */
    private static List<NftRule> groupRules(FieldValue token) {
        return List.of(
                range("01:00:5e:00:01:00", "01:00:5e:7f:ff:ff", "IPv4 groups"),
                range("33:33:00:00:01:00", "33:33:fe:ff:ff:ff", "IPv6 groups"),
                NftRule.builder()
                        .is(SECRET, token)
                        .isIn(LEASE.name(), PROTOCOL)
                        .renew(LEASE.name(), PROTOCOL)
                        .comment("the agent renews the lease, unless it has expired")
                        .goOn(),
                NftRule.builder().is(SECRET, token).drop());
    }

    private static NftRule range(String first, String last, String comment) {
        return NftRule.builder()
                .isBetween(
                        DESTINATION_MAC,
                        FieldValue.mac(MacAddress.parse(first)),
                        FieldValue.mac(MacAddress.parse(last)))
                .comment(comment)
                .goTo(FILTERABLE.name());
    }

    private static List<NftRule> filterableRules() {
        return List.of(
                NftRule.builder()
                        .isNot(ETHER_TYPE, FieldValue.be16(EtherTypes.IPV4))
                        .isNot(ETHER_TYPE, FieldValue.be16(EtherTypes.IPV6))
                        .comment("not untagged IP")
                        .accept(),
                path(IPV4),
                path(IPV6));
    }

    private static NftRule path(Underlay underlay) {
        return NftRule.builder()
                .is(PacketField.IP_VERSION, underlay.version())
                .isIn(underlay.paths().name(), underlay.destination(), DESTINATION_PORT, SHORT_ID)
                .goTo(underlay.chain().name());
    }

    /**
     * A commit can take effect between two lookups (ADR 40). One that starts or ends the filtering of a neighbour also
     * adds or deletes all of its groups, so {@link #FILTERED} must have the neighbour both before and after the lookup
     * of the group.
     */
    private static List<NftRule> neighbourRules(Underlay underlay) {
        return List.of(
                NftRule.builder()
                        .isIn(FILTERED.name(), SHORT_ID)
                        .isNotIn(WANTED.name(), SHORT_ID, DESTINATION_MAC)
                        .isIn(FILTERED.name(), SHORT_ID)
                        .isIn(LEASE.name(), PROTOCOL)
                        .count(underlay.suppressed())
                        .comment("no subscriber on or behind the neighbour")
                        .drop(),
                NftRule.builder().count(underlay.sent()).goOn());
    }

    /** The payload of a UDP datagram that renews the lease. It looks like VXLAN, so that it needs no rule in the base chain. */
    static ByteBuffer renewal(long secret) {
        return ByteBuffer.allocate(2 * Long.BYTES).put(0, VALID_VNI.octets()).put(Long.BYTES, token(secret));
    }

    private static byte[] token(long secret) {
        byte[] token = Longs.toByteArray(secret);
        token[0] = 3; // a locally administered group address, which is not filterable
        return token;
    }

    /** Sums up the table's counters. The bytes are those of the inner Ethernet frames, as sleeve counts them. */
    static CopyCounts copies(List<NftCounter> counters) {
        CopyCounts sum = CopyCounts.ZERO;
        for (NftCounter counter : counters) {
            for (Underlay underlay : UNDERLAYS) {
                long bytes = counter.octets() - counter.packets() * underlay.overhead();
                if (counter.name().equals(underlay.sent())) {
                    sum = sum.plus(new CopyCounts(counter.packets(), bytes, 0, 0));
                } else if (counter.name().equals(underlay.suppressed())) {
                    sum = sum.plus(new CopyCounts(0, 0, counter.packets(), bytes));
                }
            }
        }
        return sum;
    }

    /** Returns a copy of a table's content with the elements of a filter. */
    static TableContent filled(TableContent empty, FilterSets sets) {
        Set<NeighbourPath> overIpv6 = Sets.filter(sets.paths(), path -> path.address() instanceof Inet6Address);
        return empty.copy()
                .fill(WANTED, sets)
                .fill(FILTERED, SetContent.of(sets.wanted().keySet(), FilterTable::key))
                .fill(IPV4.paths(), SetContent.of(Sets.difference(sets.paths(), overIpv6), FilterTable::key))
                .fill(IPV6.paths(), SetContent.of(overIpv6, FilterTable::key));
    }

    static FieldValue key(NeighbourPath path) {
        return FieldValue.joined(
                FieldValue.address(path.address()), FieldValue.be16(path.udpPort()), key(path.shortId()));
    }

    static FieldValue key(ShortId neighbour) {
        return FieldValue.be16(neighbour.value() << 4);
    }

    static FieldValue key(ShortId neighbour, MacAddress group) {
        return FieldValue.joined(key(neighbour), FieldValue.mac(group));
    }
}
