package io.fastdp.flows.count;

import static io.fastdp.netlink.nft.FieldValue.u8;
import static io.fastdp.netlink.nft.PacketField.DESTINATION_PORT;
import static io.fastdp.netlink.nft.PacketField.PROTOCOL;

import io.fastdp.controller.device.DeviceNames;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.IpProtocols;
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
 * chain postrouting     from this host to the bridge → goto host; then the rules of passed. It is a NAT chain, so it sees
 *                       only first packets.
 * chain input           a first packet → goto both; a second chain at this hook would slow every tunnel packet
 * chain both            jump tried; goto passed
 * chain tried           a probe of fastdp trace, or TCP other than SYN → accept; multicast → goto to-group; goto tried-ZONE
 * chain tried-ZONE      a new key → jump admit-ZONE; count it in the set tried-ZONE; if that is full, count a miss
 * chain admit-ZONE      UDP to an ephemeral port → jump reply-ZONE for each zone; the source is within its quota and its
 *                       rate → return; count a miss and accept
 * chain reply-ZONE      the destination has sent to the source port, and not to the destination port → accept
 * chain passed          like tried, with goto passed-ZONE, and without multicast
 * chain passed-ZONE     a key that was not admitted → accept; count it in the set passed-ZONE
 * chain to-group        neither IGMP nor ICMPv6 → jump tried-ZONE; goto passed-ZONE
 * chain host            count it in both sets
 * </pre>
 *
 * <p>The keys of this host's own connections have the unspecified address as their source. They have the protocol {@link
 * #POSSIBLE_PROBE} if the kubelet may have opened the connection.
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

    /** Replaces TCP in the key of a connection that root has opened on this host, without passing a Service. */
    static final int POSSIBLE_PROBE = 0;

    static final String MISSED = "missed";
    static final String TRIED = "tried";
    static final String PASSED = "passed";
    private static final String BOTH = "both";
    private static final String GROUP = "to-group";
    static final String HOST = "host";
    private static final String ADMIT = "admit";
    private static final String RATES = "rates";
    private static final String OVER_QUOTA = "over-quota";
    private static final int IGMP = 2;
    private static final int RTN_LOCAL = 2;
    private static final int NEW_KEYS_PER_SECOND = 10;
    private static final PacketField NO_PORT = DESTINATION_PORT.and(FieldValue.be16(0));

    /**
     * The table of the family {@code inet}, for packets that conntrack sees. IPVS forwards packets through the output
     * hook, so a host with IPVS services gets a chain there too.
     */
    TableContent tracked(boolean hasIpvs) {
        List<NftRule> postrouting = new ArrayList<>(selectZone(PASSED));
        postrouting.addFirst(NftRule.builder()
                .outgoingIs(bridge)
                .is(PacketField.SOURCE_TYPE, FieldValue.u32(RTN_LOCAL))
                .goTo(HOST));
        TableContent table = counting(List.of(Zone.values()), NftFamily.INET)
                .chain(NftChain.of(GROUP), groupRules())
                .chain(NftChain.of(TRIED), selectZone(TRIED))
                .chain(NftChain.of(PASSED), selectZone(PASSED))
                .chain(
                        HookPriority.FLOWS_TRIED.chain(NftHook.FORWARD),
                        List.of(firstPacketBeforeNat().goTo(TRIED)))
                .natChain(HookPriority.FLOWS_PASSED.chain(NftHook.POSTROUTING), postrouting)
                .chain(
                        HookPriority.FLOWS_TO_NODE.chain(NftHook.INPUT),
                        List.of(firstPacket().incomingIs(bridge).goTo(BOTH)));
        addHostChains(table);
        Exclusions.addReplyChains(table);
        if (hasIpvs) {
            table.chain(
                    HookPriority.FLOWS_TRIED.chain(NftHook.OUTPUT),
                    List.of(firstPacketBeforeNat().sourceIsNotLocal().goTo(TRIED)));
        }
        return table;
    }

    /** The source address alone selects the zone, because the hooks output and postrouting may lack an incoming device. */
    private List<NftRule> selectZone(String stage) {
        List<NftRule> rules = new ArrayList<>(List.of(Exclusions.skipProbe(IpProtocols.TCP)));
        // A TCP connection from a container is the commonest case, so it skips the exclusions and one chain.
        networks.forEach(each ->
                rules.add(Exclusions.opensTcp(Zone.of(each).rule(NftFamily.INET).sourceIn(each))
                        .goTo(Zone.of(each).withPort(stage))));
        if (stage.equals(TRIED)) {
            rules.add(Exclusions.toGroup().goTo(GROUP));
        }
        rules.addAll(Exclusions.others());
        networks.forEach(each -> rules.add(Zone.of(each)
                .rule(NftFamily.INET)
                .sourceIn(each)
                .goTo(Zone.of(each).named(stage))));
        for (Zone zone : List.of(Zone.OUTER4, Zone.OUTER6)) {
            if (stage.equals(TRIED)) {
                rules.add(zone.rule(NftFamily.INET).incomingIs(bridge).goTo(zone.named(stage)));
                rules.add(zone.rule(NftFamily.INET).outgoingIs(bridge).goTo(zone.named(stage)));
            } else {
                rules.add(zone.rule(NftFamily.INET).goTo(zone.named(stage)));
            }
        }
        return rules;
    }

    /** The bridge makes a copy for each port, so a datagram for a group has no single outcome. It counts as passed. */
    private List<NftRule> groupRules() {
        List<NftRule> rules = new ArrayList<>();
        for (int protocol : List.of(IGMP, IpProtocols.ICMPV6)) {
            rules.add(NftRule.builder().is(PROTOCOL, u8(protocol)).accept());
        }
        for (IpPrefix each : networks) {
            Zone zone = Zone.of(each);
            rules.add(zone.rule(NftFamily.INET).sourceIn(each).jump(zone.named(TRIED)));
            rules.add(zone.rule(NftFamily.INET).sourceIn(each).goTo(zone.named(PASSED)));
        }
        return rules;
    }

    /** No policy filters this host's connections to its own containers, so one rule counts them in both sets. */
    private static void addHostChains(TableContent table) {
        List<NftRule> host = new ArrayList<>(List.of(Exclusions.skipProbe(IpProtocols.TCP)));
        host.addAll(Exclusions.others());
        for (Zone zone : List.of(Zone.INNER4, Zone.INNER6)) {
            String name = zone.named(HOST);
            host.add(zone.rule(NftFamily.INET).goTo(name));
            List<NftRule> rules = new ArrayList<>(List.of(Exclusions.tcp(NftRule.builder())
                    .is(PacketField.SOCKET_USER, FieldValue.u32(0))
                    .hasNoBit(PacketField.CONNECTION_STATUS, FieldValue.u32(TrackedConnection.DESTINATION_NAT))
                    .goTo(name + "-root")));
            rules.addAll(selectPorts(zone.withPort(HOST)));
            rules.addAll(countOfHost(zone, PROTOCOL, NO_PORT));
            table.chain(NftChain.of(name), rules)
                    .chain(NftChain.of(zone.withPort(HOST)), countOfHost(zone, PROTOCOL, DESTINATION_PORT))
                    .chain(
                            NftChain.of(name + "-root"),
                            countOfHost(zone, PROTOCOL.and(u8(POSSIBLE_PROBE)), DESTINATION_PORT))
                    .chain(
                            NftChain.of(zone.named(ADMIT + "-" + HOST)),
                            admission(zone, NftFamily.INET, zone.zeroed(zone.source())));
        }
        table.chain(NftChain.of(HOST), host);
    }

    private static List<NftRule> countOfHost(Zone zone, PacketField protocol, PacketField port) {
        PacketField[] key = {zone.zeroed(zone.source()), zone.destination(), protocol, port};
        return List.of(
                zone.rule(NftFamily.INET).isNotIn(zone.tried().name(), key).jump(zone.named(ADMIT + "-" + HOST)),
                zone.rule(NftFamily.INET)
                        .renewAndCount(zone.named(TRIED), key)
                        .renewAndCount(zone.named(PASSED), key)
                        .accept(),
                NftRule.builder().count(MISSED).accept());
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
                            .map(zone -> zone.rule(NftFamily.BRIDGE).goTo(zone.named(stage)))
                            .toList());
        }
        NftRule opens = Exclusions.opensRealTcp()
                .incomingWithPrefix(DeviceNames.PORT_PREFIX)
                .goTo(BOTH);
        return table.chain(HookPriority.FLOWS_ON_BRIDGE.chain(NftHook.FORWARD), List.of(opens));
    }

    private static List<NftRule> selectPorts(String chain) {
        return Stream.of(Protocol.values())
                .map(each -> NftRule.builder().is(PROTOCOL, u8(each.number())).goTo(chain))
                .toList();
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
                List<NftRule> rules = new ArrayList<>(selectPorts(withPort));
                rules.addAll(count(stage, zone, family, NO_PORT));
                table.chain(NftChain.of(withPort), count(stage, zone, family, DESTINATION_PORT))
                        .chain(NftChain.of(zone.named(stage)), rules);
            }
        }
        return table;
    }

    private void addAdmission(Zone zone, NftFamily family, TableContent table) {
        NftSet rates = NftSet.of(zone.named(RATES), FieldType.address(zone.version));
        NftSet refused = NftSet.of(zone.named(OVER_QUOTA), FieldType.address(zone.version));
        table.set(rates, (to, set) -> to.addExpiringSet(set, TIMEOUT, zone.size()))
                .fill(
                        refused,
                        () -> overQuota.stream()
                                .filter(each -> IpVersion.of(each) == zone.version)
                                .map(each -> NftElement.of(FieldValue.address(each))))
                .chain(NftChain.of(zone.named(ADMIT)), admission(zone, family, zone.source()));
    }

    private static List<NftRule> admission(Zone zone, NftFamily family, PacketField source) {
        List<NftRule> rules = new ArrayList<>();
        if (family == NftFamily.INET) {
            rules.addAll(Exclusions.replyChecks(zone));
        }
        rules.add(zone.rule(family)
                .isNotIn(zone.named(OVER_QUOTA), source)
                .limitEach(zone.named(RATES), source, NEW_KEYS_PER_SECOND, zone.quota() / 2)
                .goBack());
        rules.add(NftRule.builder().count(MISSED).accept());
        return rules;
    }

    private static List<NftRule> count(String stage, Zone zone, NftFamily family, PacketField port) {
        PacketField[] key = {zone.source(), zone.destination(), PROTOCOL, port};
        NftRule.Builder isNew = zone.rule(family).isNotIn(zone.tried().name(), key);
        return List.of(
                stage.equals(TRIED) ? isNew.jump(zone.named(ADMIT)) : isNew.accept(),
                zone.rule(family).renewAndCount(zone.named(stage), key).goBack(),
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
}
