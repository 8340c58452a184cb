package io.fastdp.policy.table;

import io.fastdp.firewall.table.AgentMark;
import io.fastdp.firewall.table.PacketChannel;
import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.netlink.nft.PacketField;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes a {@link Rule} as nftables expressions for netlink. Immutable.
 *
 * @param canReset whether the kernel can send TCP resets
 * @param queuesByTarget whether the kernel has only the NFQUEUE target of iptables
 */
public record RuleEncoder(boolean canReset, boolean queuesByTarget) {

    /** How many octets of a packet are logged: enough for IPv6 and TCP headers with options. */
    private static final int SNAP_LENGTH = 128;

    private static final int LOGS_PER_SECOND = 100;
    private static final int LOG_BURST = 100;
    private static final int COMMENT_LENGTH = 16;

    /** The limits of each pod's DNS responses, and of its packets that wait for them. */
    private static final int PACKETS_PER_SECOND = 2000;

    private static final int PACKET_BURST = 1000;
    private static final int COPIED_OCTETS_PER_SECOND = 1 << 18;

    public RuleEncoder(boolean canReset) {
        this(canReset, false);
    }

    /** A comment that identifies the rule when it is read back. */
    public static String comment(Rule rule) {
        return ContentHash.of(List.of(rule.toString())).substring(0, COMMENT_LENGTH);
    }

    public NftRule encode(NftFamily family, Rule rule) {
        NftRule.Builder builder = NftRule.builder().comment(comment(rule));
        requireVersion(family, rule, builder);
        for (Match match : rule.matches()) {
            add(match, builder);
        }
        return switch (rule.action()) {
            case RuleAction.Decide decide -> builder.verdict(decide.verdict());
            case RuleAction.Mark mark -> {
                builder.markBits(mark.mask(), mark.value());
                yield mark.verdict().equals(NftVerdict.CONTINUE) ? builder.goOn() : builder.verdict(mark.verdict());
            }
            case RuleAction.Copy _ ->
                builder.limit(PACKETS_PER_SECOND, PACKET_BURST)
                        .limitOctets(COPIED_OCTETS_PER_SECOND)
                        .log(PacketChannel.DNS_ANSWERS.number())
                        .goOn();
            case RuleAction.Hold _ ->
                builder.limit(PACKETS_PER_SECOND, PACKET_BURST)
                        .setMark(AgentMark.HELD.bits())
                        .queue(PacketChannel.HELD_PACKETS.number(), queuesByTarget);
            case RuleAction.Dispatch dispatch -> builder.verdictFrom(dispatch.map(), fields(dispatch.key()));
            case RuleAction.Log log ->
                builder.limit(LOGS_PER_SECOND, LOG_BURST)
                        .log(log.group(), SNAP_LENGTH, log.reason())
                        .goOn();
            case RuleAction.Reset reset ->
                canReset ? builder.resetTcp(reset.destination() == Field.IPV4_DESTINATION) : builder.drop();
            case RuleAction.Label label
            when label.service() == Field.IPV6_SERVICE ->
                builder.trafficClassBits(RuleAction.LABEL, label.set()).goOn();
            case RuleAction.Label label ->
                builder.serviceBits(RuleAction.LABEL, label.set()).goOn();
            case RuleAction.Count count -> builder.count(count.counter()).goOn();
        };
    }

    /** Adds a match on the IP version if the rule reads addresses, whose offsets depend on it. */
    private static void requireVersion(NftFamily family, Rule rule, NftRule.Builder builder) {
        List<Field> all = new ArrayList<>();
        for (Match match : rule.matches()) {
            switch (match) {
                case Match.In in -> all.addAll(in.key());
                case Match.Bits bits -> all.add(bits.field());
                case Match.Outside outside -> all.add(outside.field());
                case Match.NotIn notIn -> all.add(notIn.field());
                case Match.Address address -> all.add(address.field());
                case Match.Between between -> all.add(between.field());
                case Match.IsNot other -> all.add(other.field());
                default -> {}
            }
        }
        if (rule.action() instanceof RuleAction.Dispatch dispatch) {
            all.addAll(dispatch.key());
        } else if (rule.action() instanceof RuleAction.Reset reset) {
            all.add(reset.destination());
        }
        boolean ipv4 = all.contains(Field.IPV4_SOURCE)
                || all.contains(Field.IPV4_DESTINATION)
                || all.contains(Field.IPV4_ORIGINAL_DESTINATION)
                || all.contains(Field.IPV4_SERVICE);
        boolean ipv6 = all.contains(Field.IPV6_SOURCE)
                || all.contains(Field.IPV6_DESTINATION)
                || all.contains(Field.IPV6_ORIGINAL_DESTINATION)
                || all.contains(Field.HOP_LIMIT)
                || all.contains(Field.IPV6_SERVICE);
        if (!ipv4 && !ipv6) {
            return;
        }
        if (family == NftFamily.BRIDGE) {
            builder.is(PacketField.ETHER_TYPE, FieldValue.be16(ipv4 ? EtherTypes.IPV4 : EtherTypes.IPV6));
        } else {
            builder.is(PacketField.IP_VERSION, ipv4 ? PacketField.IPV4 : PacketField.IPV6);
        }
    }

    private static void add(Match match, NftRule.Builder builder) {
        switch (match) {
            case Match.In in -> builder.isIn(in.set(), fields(in.key()));
            case Match.NotIn notIn -> builder.isNotIn(notIn.set(), notIn.field().field());
            case Match.Address address -> builder.is(address.field().field(), FieldValue.address(address.address()));
            case Match.IncomingPrefix link -> builder.incomingWithPrefix(link.prefix());
            case Match.Masked masked -> {
                Field field = masked.field();
                builder.masked(field.field(), field.value(masked.mask()), field.value(masked.value()));
            }
            case Match.Between between -> {
                Field field = between.field();
                FieldValue first = field.value(between.first());
                if (between.first() == between.last()) {
                    builder.is(field.field(), first);
                } else {
                    builder.isBetween(field.field(), first, field.value(between.last()));
                }
            }
            case Match.IsNot other ->
                builder.isNot(other.field().field(), other.field().value(other.number()));
            case Match.Outside outside
            when outside.field() == Field.IPV4_SOURCE -> builder.sourceNotIn(outside.network());
            case Match.Outside outside
            when outside.field() == Field.IPV4_DESTINATION -> builder.destinationNotIn(outside.network());
            case Match.Bits bits ->
                builder.anyBit(bits.field().field(), bits.field().value(bits.mask()), bits.any());
            default -> throw new IllegalArgumentException("unknown case: " + match);
        }
    }

    private static PacketField[] fields(List<Field> fields) {
        return fields.stream().map(Field::field).toArray(PacketField[]::new);
    }
}
