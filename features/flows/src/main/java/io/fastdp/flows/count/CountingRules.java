package io.fastdp.flows.count;

import static io.fastdp.netlink.nft.FieldValue.u8;
import static io.fastdp.netlink.nft.PacketField.DESTINATION_PORT;
import static io.fastdp.netlink.nft.PacketField.PROTOCOL;
import static io.fastdp.netlink.nft.PacketField.TCP_FLAGS;

import com.google.common.base.Ascii;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.conntrack.TrackedConnection;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.model.Protocol;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The rules of the tables {@code fastdp-flows}, which count the first packet of each connection and drop nothing. Pure.
 *
 * <p>A connection is counted in a set <i>tried</i> before the packet filters, and in a set <i>passed</i> after them. The
 * sets' key consists of source, destination, protocol and port. Each {@link Zone} has its own pair of sets.
 *
 * <pre>
 * chain forward         a connection's first packet → goto tried; this chain precedes the filters
 * chain postrouting     the same rules as passed; it is a NAT chain, so it sees only first packets
 * chain input           a first packet → goto both; a second chain at this hook would slow every tunnel packet
 * chain both            jump tried; goto passed
 * chain tried           multicast, or TCP other than SYN → accept; goto tried-ZONE
 * chain tried-ZONE      a new key → jump admit-ZONE; count it in the set tried-ZONE; if that is full, count a miss
 * chain admit-ZONE      the source is within its quota and its rate → return; count a miss and accept
 * chain passed          like tried, with goto passed-ZONE
 * chain passed-ZONE     a key that was not admitted → accept; count it in the set passed-ZONE
 * </pre>
 *
 * <p>Only negated lookups are used, because a successful lookup would increment the element's counter.
 *
 * @param overQuota the sources that may add no further keys
 */
record CountingRules(String bridge, List<IpPrefix> networks, Set<InetAddress> overQuota) {
    /**
     * How long an element stays after its last packet. An element that expires and is added again between two reads may
     * be undercounted, so this value avoids the usual periods of scheduled jobs.
     */
    static final Duration TIMEOUT = Duration.ofMinutes(11);

    static final String MISSED = "missed";
    private static final String TRIED = "tried";
    private static final String PASSED = "passed";
    private static final String BOTH = "both";
    private static final int NEW_KEYS_PER_SECOND = 10;
    private static final int SYN = 2;
    private static final int ACK = 16;

    /**
     * A class of source addresses: inside or outside the containers' ranges, and IPv4 or IPv6. Each has its own sets,
     * so that outside sources cannot fill those of the containers.
     */
    enum Zone {
        INNER4(IpVersion.IPV4, true),
        INNER6(IpVersion.IPV6, true),
        OUTER4(IpVersion.IPV4, false),
        OUTER6(IpVersion.IPV6, false);

        final IpVersion version;
        private final boolean isInner;

        Zone(IpVersion version, boolean isInner) {
            this.version = version;
            this.isInner = isInner;
        }

        private static Zone of(IpPrefix network) {
            return network.isIpv6() ? INNER6 : INNER4;
        }

        int size() {
            return isInner ? 16_384 : 4096;
        }

        /** A source with this many keys may add no further ones. */
        int quota() {
            return size() / 4;
        }

        NftSet tried() {
            return keys(TRIED);
        }

        NftSet passed() {
            return keys(PASSED);
        }

        private NftSet keys(String stage) {
            FieldType address = FieldType.address(version);
            return NftSet.of(named(stage), address, address, FieldType.PROTOCOL, FieldType.PORT);
        }

        private String withPort(String stage) {
            return named(stage) + "-port";
        }

        private String named(String prefix) {
            return prefix + "-" + Ascii.toLowerCase(name());
        }
    }

    /**
     * The table of the family {@code inet}, for packets that conntrack sees. IPVS forwards packets through the output
     * hook, so a host with IPVS services gets a chain there too.
     */
    TableContent tracked(boolean hasIpvs) {
        TableContent table = counting(List.of(Zone.values()), NftFamily.INET)
                .chain(NftChain.of(TRIED), selectZone(TRIED))
                .chain(NftChain.of(PASSED), selectZone(PASSED))
                .chain(
                        HookPriority.FLOWS_TRIED.chain(NftHook.FORWARD),
                        List.of(firstPacketBeforeNat().goTo(TRIED)))
                .natChain(HookPriority.FLOWS_PASSED.chain(NftHook.POSTROUTING), selectZone(PASSED))
                .chain(
                        HookPriority.FLOWS_TO_NODE.chain(NftHook.INPUT),
                        List.of(firstPacket().incomingIs(bridge).goTo(BOTH)));
        if (hasIpvs) {
            table.chain(
                    HookPriority.FLOWS_TRIED.chain(NftHook.OUTPUT),
                    List.of(firstPacketBeforeNat().sourceIsNotLocal().goTo(TRIED)));
        }
        return table;
    }

    /** The source address alone selects the zone, because the hooks output and postrouting may lack an incoming device. */
    private List<NftRule> selectZone(String stage) {
        List<NftRule> rules = new ArrayList<>();
        // A TCP connection from a container is the commonest case, so it skips the exclusions and one chain.
        networks.forEach(each ->
                rules.add(opensTcp(of(Zone.of(each), NftFamily.INET).sourceIn(each))
                        .goTo(Zone.of(each).withPort(stage))));
        rules.addAll(exclusions());
        networks.forEach(each -> rules.add(of(Zone.of(each), NftFamily.INET)
                .sourceIn(each)
                .goTo(Zone.of(each).named(stage))));
        for (Zone zone : List.of(Zone.OUTER4, Zone.OUTER6)) {
            if (stage.equals(TRIED)) {
                rules.add(of(zone, NftFamily.INET).incomingIs(bridge).goTo(zone.named(stage)));
                rules.add(of(zone, NftFamily.INET).outgoingIs(bridge).goTo(zone.named(stage)));
            } else {
                rules.add(of(zone, NftFamily.INET).goTo(zone.named(stage)));
            }
        }
        return rules;
    }

    /**
     * The table of the family {@code bridge}, for packets that bypass conntrack. It counts only TCP, whose first packet
     * can be recognized without conntrack.
     */
    TableContent untracked(Set<IpVersion> versions) {
        List<Zone> zones = List.of(Zone.INNER4, Zone.INNER6);
        TableContent table = counting(zones, NftFamily.BRIDGE);
        for (String stage : List.of(TRIED, PASSED)) {
            table.chain(
                    NftChain.of(stage),
                    zones.stream()
                            .filter(zone -> versions.contains(zone.version))
                            .map(zone -> of(zone, NftFamily.BRIDGE).goTo(zone.named(stage)))
                            .toList());
        }
        NftRule opens = opensTcp(NftRule.builder())
                .incomingWithPrefix(DeviceNames.PORT_PREFIX)
                .goTo(BOTH);
        return table.chain(HookPriority.FLOWS_ON_BRIDGE.chain(NftHook.FORWARD), List.of(opens));
    }

    /**
     * Skips broadcast, multicast, and TCP packets other than SYN. Conntrack also creates entries for TCP connections
     * that it first sees in mid-stream, and their direction may be reversed.
     */
    private static List<NftRule> exclusions() {
        return List.of(
                NftRule.builder()
                        .isBetween(PacketField.PACKET_TYPE, u8(1), u8(2))
                        .accept(),
                tcp(NftRule.builder())
                        .isNot(TCP_FLAGS.and(u8(SYN | ACK)), u8(SYN))
                        .accept());
    }

    private TableContent counting(List<Zone> zones, NftFamily family) {
        TableContent table = new TableContent()
                .counter(MISSED)
                .chain(
                        NftChain.of(BOTH),
                        List.of(NftRule.builder().jump(TRIED), NftRule.builder().goTo(PASSED)));
        for (Zone zone : zones) {
            // The set of passed connections is larger, because a key that did not fit into it would appear to be
            // blocked.
            table.set(zone.tried(), (to, set) -> to.addExpiringSet(set, TIMEOUT, zone.size()))
                    .set(zone.passed(), (to, set) -> to.addExpiringSet(set, TIMEOUT, 2 * zone.size()));
            addAdmission(zone, family, table);
            for (String stage : List.of(TRIED, PASSED)) {
                String withPort = zone.withPort(stage);
                List<NftRule> rules = new ArrayList<>();
                Stream.of(Protocol.values())
                        .forEach(each -> rules.add(NftRule.builder()
                                .is(PROTOCOL, u8(each.number()))
                                .goTo(withPort)));
                rules.addAll(count(stage, zone, family, DESTINATION_PORT.and(FieldValue.be16(0))));
                table.chain(NftChain.of(withPort), count(stage, zone, family, DESTINATION_PORT))
                        .chain(NftChain.of(zone.named(stage)), rules);
            }
        }
        return table;
    }

    private void addAdmission(Zone zone, NftFamily family, TableContent table) {
        NftSet rates = NftSet.of(zone.named("rates"), FieldType.address(zone.version));
        NftSet refused = NftSet.of(zone.named("over-quota"), FieldType.address(zone.version));
        PacketField source = PacketField.source(zone.version);
        NftRule admits = of(zone, family)
                .isNotIn(refused.name(), source)
                .limitEach(rates.name(), source, NEW_KEYS_PER_SECOND, zone.quota() / 2)
                .goBack();
        table.set(rates, (to, set) -> to.addExpiringSet(set, TIMEOUT, zone.size()))
                .fill(
                        refused,
                        () -> overQuota.stream()
                                .filter(each -> IpVersion.of(each) == zone.version)
                                .map(each -> NftElement.of(FieldValue.address(each))))
                .chain(
                        NftChain.of(zone.named("admit")),
                        List.of(admits, NftRule.builder().count(MISSED).accept()));
    }

    private static List<NftRule> count(String stage, Zone zone, NftFamily family, PacketField port) {
        PacketField[] key = {PacketField.source(zone.version), PacketField.destination(zone.version), PROTOCOL, port};
        NftRule.Builder isNew = of(zone, family).isNotIn(zone.tried().name(), key);
        return List.of(
                stage.equals(TRIED) ? isNew.jump(zone.named("admit")) : isNew.accept(),
                of(zone, family).renewAndCount(zone.named(stage), key).goBack(),
                NftRule.builder().count(MISSED).accept());
    }

    /**
     * Matches the first packet of a connection. {@code ct state new} would also match every further datagram until a
     * reply comes.
     */
    private static NftRule.Builder firstPacket() {
        return NftRule.builder().hasNoBit(PacketField.CONNECTION_STATUS, FieldValue.u32(TrackedConnection.CONFIRMED));
    }

    /**
     * Like {@link #firstPacket}, but without the connections that a conntrack helper has translated. These skip the NAT
     * chain that counts passed connections, so they would appear to be blocked.
     */
    private static NftRule.Builder firstPacketBeforeNat() {
        return NftRule.builder()
                .hasNoBit(
                        PacketField.CONNECTION_STATUS,
                        FieldValue.u32(TrackedConnection.CONFIRMED | TrackedConnection.SOURCE_NAT_DONE));
    }

    private static NftRule.Builder opensTcp(NftRule.Builder rule) {
        return tcp(rule).masked(TCP_FLAGS, u8(SYN | ACK), u8(SYN));
    }

    private static NftRule.Builder tcp(NftRule.Builder rule) {
        return rule.is(PROTOCOL, u8(Protocol.TCP.number()));
    }

    private static NftRule.Builder of(Zone zone, NftFamily family) {
        return family == NftFamily.BRIDGE
                ? NftRule.builder().is(PacketField.ETHER_TYPE, FieldValue.be16(zone.version.etherType()))
                : NftRule.builder().is(PacketField.IP_VERSION, PacketField.valueOf(zone.version));
    }
}
