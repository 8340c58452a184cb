package io.fastdp.flows.count;

import static io.fastdp.netlink.nft.FieldValue.u8;
import static io.fastdp.netlink.nft.PacketField.DESTINATION_PORT;
import static io.fastdp.netlink.nft.PacketField.PROTOCOL;
import static io.fastdp.netlink.nft.PacketField.TCP_FLAGS;

import com.google.common.primitives.Ints;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.HeaderLengths;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.packet.ProbePacket;
import io.fastdp.policy.model.Protocol;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The parts of the {@link CountingRules} that tell the first packet of a connection from packets that only resemble one. Stateless. */
final class Exclusions {
    private static final int SYN = 2;
    private static final int ACK = 16;
    private static final String REPLY = "reply";
    private static final int FIRST_EPHEMERAL_PORT = 32_768;

    private Exclusions() {}

    /**
     * Skips broadcast, multicast, a trace's other probes and lookups, and TCP packets other than SYN. Conntrack also creates entries for TCP connections
     * that it first sees in mid-stream, and their direction may be reversed.
     */
    static List<NftRule> others() {
        return List.of(
                toGroup().accept(),
                skipProbe(IpProtocols.UDP),
                skipProbe(IpProtocols.ICMP),
                skipProbe(IpProtocols.ICMPV6),
                NftRule.builder()
                        .is(
                                PacketField.transport(HeaderLengths.UDP_HEADER, Integer.BYTES),
                                FieldValue.of(Ints.toByteArray(ProbePacket.LOOKUP_HEADER)))
                        .is(PROTOCOL, u8(IpProtocols.UDP))
                        .isBetween(
                                PacketField.SOURCE_PORT,
                                FieldValue.be16(ProbePacket.FIRST_PORT),
                                FieldValue.be16(ProbePacket.FIRST_PORT + ProbePacket.PORTS))
                        .accept(),
                tcp(NftRule.builder())
                        .isNot(TCP_FLAGS.and(u8(SYN | ACK)), u8(SYN))
                        .accept());
    }

    static NftRule.Builder toGroup() {
        return NftRule.builder().isBetween(PacketField.PACKET_TYPE, u8(1), u8(2));
    }

    /** The probes of {@code fastdp trace} are no connections of a workload. */
    static NftRule skipProbe(int protocol) {
        return NftRule.builder()
                .is(signatureField(protocol), FieldValue.of(ProbePacket.signature(protocol)))
                .is(PROTOCOL, u8(protocol))
                .accept();
    }

    private static PacketField signatureField(int protocol) {
        return PacketField.transport(ProbePacket.SIGNATURE_OFFSET, ProbePacket.signature(protocol).length);
    }

    /**
     * A UDP reply that comes after conntrack's timeout looks like a new connection. These chains recognise it by the key
     * of its request. Peers that use the same port at both ends are not affected, because either may send first.
     */
    static void addReplyChains(TableContent table) {
        for (Zone zone : Zone.values()) {
            table.chain(NftChain.of(zone.named(REPLY)), skipReply(zone, zone.destination()));
            if (zone.isInner) {
                table.chain(
                        NftChain.of(zone.named(REPLY + "-" + CountingRules.HOST)),
                        skipReply(zone, zone.zeroed(zone.destination())));
            }
        }
    }

    private static List<NftRule> skipReply(Zone zone, PacketField client) {
        String requests = zone.tried().name();
        return List.of(
                zone.rule(NftFamily.INET)
                        .isNotIn(requests, client, zone.source(), PROTOCOL, PacketField.SOURCE_PORT)
                        .goBack(),
                zone.rule(NftFamily.INET)
                        .isNotIn(requests, client, zone.source(), PROTOCOL, DESTINATION_PORT)
                        .accept());
    }

    static NftRule.Builder opensTcp(NftRule.Builder rule) {
        return tcp(rule).masked(TCP_FLAGS, u8(SYN | ACK), u8(SYN));
    }

    static NftRule.Builder tcp(NftRule.Builder rule) {
        return rule.is(PROTOCOL, u8(Protocol.TCP.number()));
    }

    /** The rules that send a new key of a zone through those chains. */
    static List<NftRule> replyChecks(Zone zone) {
        List<NftRule> rules = new ArrayList<>();
        Stream<String> ofZones = Stream.of(Zone.values())
                .filter(each -> each.version == zone.version)
                .map(each -> each.named(REPLY));
        Stream.concat(ofZones, Stream.of(Zone.inner(zone.version).named(REPLY + "-" + CountingRules.HOST)))
                .forEach(chain -> rules.add(NftRule.builder()
                        .is(PROTOCOL, u8(IpProtocols.UDP))
                        .isBetween(DESTINATION_PORT, FieldValue.be16(FIRST_EPHEMERAL_PORT), FieldValue.be16(0xffff))
                        .jump(chain)));
        return rules;
    }

    /** Matches the first packet of a TCP connection that is no probe. */
    static NftRule.Builder opensRealTcp() {
        return opensTcp(NftRule.builder())
                .isNot(signatureField(IpProtocols.TCP), FieldValue.of(ProbePacket.signature(IpProtocols.TCP)));
    }
}
