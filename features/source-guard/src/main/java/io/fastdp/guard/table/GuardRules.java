package io.fastdp.guard.table;

import static io.fastdp.netlink.IpProtocols.ICMP;
import static io.fastdp.netlink.IpProtocols.ICMPV6;
import static io.fastdp.netlink.nft.PacketField.ARP_SENDER_IP;

import com.google.common.collect.ObjectArrays;
import com.google.common.collect.Range;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.guard.owner.Address;
import io.fastdp.guard.owner.Address.Kind;
import io.fastdp.guard.owner.Reservation;
import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.PacketField;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The sets and rules of the guard's tables. The sets say who owns what. Stateless.
 *
 * <p>Only the ports in the set {@code links} are checked. The kernel does not reuse an interface index, so a table that
 * an earlier release inherits does not affect the containers which that release attaches.
 *
 * <p>An address is foreign if it has an owner and the port may not use it. A refusal records, counts and drops. The table
 * of the family {@code netdev} has a chain like {@code prerouting} for each port, in place of the first two.
 *
 * <pre>
 * chain prerouting      not in links → accept; IP except ICMP, from a permitted MAC address → accept; goto check
 * chain input           from one of links to 01:80:c2:00:xx:xx → goto check
 * chain check           a reserved address without an owner → jump reserved-FIELD
 *                       a foreign source MAC address, ARP sender or source of a redirect → refuse
 *                       neighbour discovery → goto discovery; a second tag after VLAN 0 → drop
 * chain discovery       a foreign source or advertised target → refuse; a redirect to a foreign target, or a fragment → drop
 *                       a reserved address without an owner → jump reserved-FIELD
 * chain reserved-FIELD  the port may claim the address → return; refuse
 * </pre>
 */
final class GuardRules {
    static final NftSet PORTS = NftSet.of("links", FieldType.INTERFACE_INDEX);

    /** How long a refused claim stays in its set after the last frame. */
    private static final Duration REFUSAL_TIMEOUT = Duration.ofMinutes(1);

    private static final int MAX_REFUSALS = 1024;

    /** Every frame is looked up in two sets, which are faster with a fixed size. A bridge has at most 1024 ports. */
    private static final int FIXED_SIZE = 8192;

    private static final String RESERVED = "reserved-";
    private static final String CHECK = "check";
    private static final String DISCOVERY = "discovery";

    private static final int VLAN = 0x8100;
    private static final int SERVICE_VLAN = 0x88a8;
    private static final int ICMP_REDIRECT = 5;
    private static final int ROUTER_SOLICITATION = 133;
    private static final int NEIGHBOUR_ADVERTISEMENT = 136;
    private static final int REDIRECT = 137;

    private static final PacketField PORT = PacketField.INCOMING_LINK;
    private static final PacketField SOURCE_MAC = PacketField.link(6, 6);
    private static final PacketField SOURCE_MAC_AND_TYPE = PacketField.link(6, 8);
    private static final PacketField VLAN_TAG = PacketField.link(14, 2);
    private static final PacketField ARP_SENDER_MAC = PacketField.network(8, 6);
    private static final PacketField IPV4_PROTOCOL = PacketField.network(9, 1);
    private static final PacketField ICMP_TYPE = PacketField.transport(0, 1);

    /**
     * IPv6 addresses are read as two raw halves. Older versions of the program {@code nft} have no name for the target, and
     * could not load a saved ruleset in which a raw field meets a set of addresses.
     */
    private static final PacketField[] TARGET = {PacketField.transport(8, 8), PacketField.transport(16, 8)};

    private static final PacketField[] SOURCE_IPV6 = {PacketField.network(8, 8), PacketField.network(16, 8)};

    private static final Claim OF_SOURCE_MAC =
            new Claim("source-mac", GuardRules::ethernet, ClaimType.MAC, Kind.MAC, SOURCE_MAC);
    private static final Claim OF_ARP_IP =
            new Claim("arp-ip", GuardRules::arp, ClaimType.ARP, Kind.IPV4, ARP_SENDER_IP);
    private static final Claim OF_ARP_MAC =
            new Claim("arp-mac", GuardRules::arp, ClaimType.ARP, Kind.MAC, ARP_SENDER_MAC);
    private static final Claim OF_REDIRECT =
            new Claim("redirect", GuardRules::icmpRedirect, ClaimType.REDIRECT, Kind.IPV4, PacketField.IPV4_SOURCE);
    private static final Claim OF_SOURCE_IPV6 =
            new Claim("source-ipv6", NftRule::builder, ClaimType.NDP, Kind.IPV6, SOURCE_IPV6);
    private static final Claim OF_TARGET =
            new Claim("target", () -> message(NEIGHBOUR_ADVERTISEMENT), ClaimType.NDP, Kind.IPV6, TARGET);

    /** The fields in which some frames claim an address. */
    private record Claim(
            String name, Supplier<NftRule.Builder> frames, ClaimType type, Kind kind, List<PacketField> fields) {
        Claim(String name, Supplier<NftRule.Builder> frames, ClaimType type, Kind kind, PacketField... fields) {
            this(name, frames, type, kind, List.of(fields));
        }

        PacketField[] key() {
            return fields.toArray(PacketField[]::new);
        }
    }

    private GuardRules() {}

    /** The addresses that have an owner on any node. */
    static NftSet owned(Kind kind) {
        return NftSet.of(name("owned", kind), type(kind));
    }

    /** The pairs of a port and an owned address that it may use. */
    static NftSet permitted(Kind kind) {
        return NftSet.of(name("allowed", kind), FieldType.INTERFACE_INDEX, type(kind));
    }

    /** The pairs of a port and an address that it was recently refused. The rules fill this set. */
    static NftSet refused(Kind kind) {
        return NftSet.of(name("refused", kind), FieldType.INTERFACE_INDEX, type(kind));
    }

    static String counter(ClaimType type) {
        return "claims-" + type.code();
    }

    private static String name(String prefix, Kind kind) {
        return prefix + "-" + kind.name().toLowerCase(Locale.ROOT);
    }

    private static FieldType type(Kind kind) {
        return switch (kind) {
            case MAC -> FieldType.MAC_ADDRESS;
            case IPV4 -> FieldType.IPV4_ADDRESS;
            case IPV6 -> FieldType.IPV6_ADDRESS;
        };
    }

    /** The sets, the counters, and the chains that all hooks share. */
    static TableContent shared(Reservation reservation) {
        TableContent content = new TableContent();
        for (NftSet fixed : List.of(PORTS, permitted(Kind.MAC))) {
            content.set(fixed, (table, set) -> table.addFixedSet(set, FIXED_SIZE));
        }
        content.set(owned(Kind.IPV6), (table, set) -> table.addSetOfFields(set, TARGET));
        content.set(permitted(Kind.IPV6), (table, set) -> table.addSetOfFields(set, withPort(TARGET)));
        for (Kind kind : Kind.values()) {
            PacketField[] key = kind == Kind.IPV6 ? withPort(TARGET) : new PacketField[0];
            content.set(refused(kind), (table, set) -> table.addExpiringSet(set, REFUSAL_TIMEOUT, MAX_REFUSALS, key));
        }
        for (ClaimType type : ClaimType.values()) {
            content.counter(counter(type));
        }
        List<NftRule> check = new ArrayList<>();
        for (Claim claim : List.of(OF_SOURCE_MAC, OF_ARP_IP, OF_ARP_MAC)) {
            reserved(content, reservation, claim).ifPresent(check::add);
        }
        check.addAll(check());
        List<NftRule> discovery = discovery();
        for (Claim claim : List.of(OF_SOURCE_IPV6, OF_TARGET)) {
            reserved(content, reservation, claim).ifPresent(discovery::add);
        }
        return content.chain(NftChain.of(DISCOVERY), discovery).chain(NftChain.of(CHECK), check);
    }

    /** Adds a chain that refuses a claim of a reserved address without an owner, and returns the rule that jumps there. */
    private static Optional<NftRule> reserved(TableContent content, Reservation reservation, Claim claim) {
        Predicate<Range<Address>> isOfKind = range -> range.lowerEndpoint().kind() == claim.kind();
        Supplier<NftRule.Builder> frames = claim.frames();
        PacketField[] claimed = claim.key();
        return reservation.ranges().stream().filter(isOfKind).findFirst().map(range -> {
            List<NftRule> rules = new ArrayList<>();
            reservation
                    .exceptions()
                    .forEach((port, allowed) -> allowed.stream()
                            .filter(isOfKind)
                            .map(each -> within(frames.get().is(PORT, FieldValue.link(port)), each, claimed))
                            .forEach(rule -> rules.add(rule.goBack())));
            rules.add(recording(frames.get(), claim));
            rules.add(NftRule.builder().count(counter(claim.type())).drop());
            content.chain(NftChain.of(RESERVED + claim.name()), rules);
            return within(frames.get(), range, claimed)
                    .isNotIn(owned(claim.kind()).name(), claimed)
                    .jump(RESERVED + claim.name());
        });
    }

    /** Both ends of a range of IPv6 addresses have the same first half. */
    private static NftRule.Builder within(NftRule.Builder frames, Range<Address> range, PacketField... claimed) {
        byte[] first = range.lowerEndpoint().octets();
        byte[] last = range.upperEndpoint().octets();
        int skipped = claimed.length > 1 ? Long.BYTES : 0;
        if (skipped > 0) {
            frames.is(claimed[0], FieldValue.of(Arrays.copyOf(first, skipped)));
        }
        return frames.isBetween(
                claimed[claimed.length - 1],
                FieldValue.of(Arrays.copyOfRange(first, skipped, first.length)),
                FieldValue.of(Arrays.copyOfRange(last, skipped, last.length)));
    }

    /** The last rule checks the index, because newer kernels apply the chain to a later device of the same name. */
    static List<NftRule> ingress(List<Address> macs) {
        List<NftRule> rules = new ArrayList<>();
        macs.forEach(mac -> rules.add(from(mac, EtherTypes.IPV4)
                .isNot(IPV4_PROTOCOL, FieldValue.u8(ICMP))
                .accept()));
        macs.forEach(mac -> rules.add(from(mac, EtherTypes.IPV6)
                .isNot(PacketField.PROTOCOL, FieldValue.u8(ICMPV6))
                .accept()));
        rules.add(NftRule.builder().isIn(PORTS.name(), PORT).goTo(CHECK));
        return rules;
    }

    private static NftRule.Builder from(Address mac, int etherType) {
        return NftRule.builder()
                .is(SOURCE_MAC_AND_TYPE, FieldValue.adjacent(FieldValue.of(mac.octets()), FieldValue.be16(etherType)));
    }

    static List<NftRule> prerouting() {
        return List.of(
                NftRule.builder().isNotIn(PORTS.name(), PORT).accept(),
                ofType(EtherTypes.IPV4)
                        .isNot(IPV4_PROTOCOL, FieldValue.u8(ICMP))
                        .isIn(permitted(Kind.MAC).name(), PORT, SOURCE_MAC)
                        .accept(),
                ofType(EtherTypes.IPV6)
                        .isNot(PacketField.PROTOCOL, FieldValue.u8(ICMPV6))
                        .isIn(permitted(Kind.MAC).name(), PORT, SOURCE_MAC)
                        .accept(),
                NftRule.builder().goTo(CHECK));
    }

    /**
     * Frames to the reserved addresses 01:80:c2:00:00:0x skip the prerouting hook. Before Linux 5.0, a bridge has no option
     * that keeps it from learning their sources.
     */
    static List<NftRule> input() {
        return List.of(NftRule.builder()
                .is(PacketField.link(0, 4), FieldValue.of((byte) 0x01, (byte) 0x80, (byte) 0xc2, (byte) 0))
                .isIn(PORTS.name(), PORT)
                .goTo(CHECK));
    }

    private static List<NftRule> check() {
        List<NftRule> rules = refuse(OF_SOURCE_MAC, OF_ARP_IP, OF_ARP_MAC, OF_REDIRECT);
        rules.add(icmpv6().isBetween(ICMP_TYPE, FieldValue.u8(ROUTER_SOLICITATION), FieldValue.u8(REDIRECT))
                .goTo(DISCOVERY));
        // The rules see through one VLAN tag, but a receiver strips any number of tags with the VLAN id 0.
        for (int inner : List.of(VLAN, SERVICE_VLAN)) {
            rules.add(ofType(inner).hasNoBit(VLAN_TAG, FieldValue.be16(0x0fff)).drop());
        }
        return rules;
    }

    private static List<NftRule> discovery() {
        List<NftRule> rules = refuse(OF_SOURCE_IPV6, OF_TARGET);
        // A redirect can state its target's MAC address. Containers that route send honest ones, so they are not
        // counted.
        rules.add(foreign(message(REDIRECT), Kind.IPV6, TARGET).drop());
        // A later fragment could hide the target. RFC 6980 forbids fragmented neighbour discovery.
        rules.add(ofType(EtherTypes.IPV6)
                .hasAnyBit(PacketField.IPV6_FRAGMENT, FieldValue.be16(1))
                .drop());
        return rules;
    }

    /** The claim is recorded by a rule of its own, because a rule ends when its set is full. */
    private static List<NftRule> refuse(Claim... claims) {
        List<NftRule> rules = new ArrayList<>();
        for (Claim claim : claims) {
            Supplier<NftRule.Builder> refused = () -> foreign(claim.frames().get(), claim.kind(), claim.key());
            rules.add(recording(refused.get(), claim));
            rules.add(refused.get().count(counter(claim.type())).drop());
        }
        return rules;
    }

    /** Ends a rule by adding the claim to the set of refused ones. */
    private static NftRule recording(NftRule.Builder frames, Claim claim) {
        return frames.renew(refused(claim.kind()).name(), withPort(claim.key())).goOn();
    }

    private static NftRule.Builder foreign(NftRule.Builder frames, Kind kind, PacketField... claimed) {
        return frames.isIn(owned(kind).name(), claimed).isNotIn(permitted(kind).name(), withPort(claimed));
    }

    private static PacketField[] withPort(PacketField... fields) {
        return ObjectArrays.concat(PORT, fields);
    }

    private static NftRule.Builder message(int type) {
        return NftRule.builder().is(ICMP_TYPE, FieldValue.u8(type));
    }

    private static NftRule.Builder icmpRedirect() {
        return ofType(EtherTypes.IPV4)
                .is(IPV4_PROTOCOL, FieldValue.u8(ICMP))
                .is(ICMP_TYPE, FieldValue.u8(ICMP_REDIRECT));
    }

    private static NftRule.Builder arp() {
        return ofType(EtherTypes.ARP);
    }

    private static NftRule.Builder icmpv6() {
        return ofType(EtherTypes.IPV6).is(PacketField.PROTOCOL, FieldValue.u8(ICMPV6));
    }

    /** Every port matches. In the family {@code netdev}, the program {@code nft} needs this to recognise a MAC address. */
    private static NftRule.Builder ethernet() {
        return NftRule.builder().is(PacketField.INCOMING_TYPE, PacketField.ETHERNET);
    }

    private static NftRule.Builder ofType(int etherType) {
        return NftRule.builder().is(PacketField.ETHER_TYPE, FieldValue.be16(etherType));
    }
}
