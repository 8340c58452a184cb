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

/** Encodes a {@link Rule} as nftables expressions for netlink. Immutable. */
public final class RuleEncoder {

    /** How many octets of a packet are logged: enough for IPv6 and TCP headers with options. */
    private static final int SNAP_LENGTH = 128;

    private static final int LOGS_PER_SECOND = 100;
    private static final int LOG_BURST = 100;
    private static final int COMMENT_LENGTH = 16;

    /** The limits of each pod's DNS responses, and of its packets that wait for them. */
    private static final int PACKETS_PER_SECOND = 2000;

    private static final int PACKET_BURST = 1000;
    private static final int COPIED_OCTETS_PER_SECOND = 1 << 18;

    private final boolean canReset;
    private final boolean queuesByTarget;

    /** @param canReset whether the kernel can send TCP resets */
    public RuleEncoder(boolean canReset) {
        this(canReset, false);
    }

    /** @param queuesByTarget whether the kernel has only the NFQUEUE target of iptables */
    public RuleEncoder(boolean canReset, boolean queuesByTarget) {
        this.canReset = canReset;
        this.queuesByTarget = queuesByTarget;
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
        RuleAction action = rule.action();
        if (action instanceof RuleAction.Decide decide) {
            return builder.verdict(decide.verdict());
        }
        if (action instanceof RuleAction.Mark mark) {
            builder.markBits(mark.mask(), mark.value());
            return mark.verdict().equals(NftVerdict.CONTINUE) ? builder.goOn() : builder.verdict(mark.verdict());
        }
        if (action instanceof RuleAction.Copy) {
            return builder.limit(PACKETS_PER_SECOND, PACKET_BURST)
                    .limitOctets(COPIED_OCTETS_PER_SECOND)
                    .log(PacketChannel.DNS_ANSWERS.number())
                    .goOn();
        }
        if (action instanceof RuleAction.Hold) {
            return builder.limit(PACKETS_PER_SECOND, PACKET_BURST)
                    .setMark(AgentMark.HELD.bits())
                    .queue(PacketChannel.HELD_PACKETS.number(), queuesByTarget);
        }
        if (action instanceof RuleAction.Dispatch dispatch) {
            return builder.verdictFrom(dispatch.map(), fields(dispatch.key()));
        }
        if (action instanceof RuleAction.Log log) {
            return builder.limit(LOGS_PER_SECOND, LOG_BURST)
                    .log(log.group(), SNAP_LENGTH, log.reason())
                    .goOn();
        }
        if (action instanceof RuleAction.Reset reset) {
            return canReset ? builder.resetTcp(reset.destination() == Field.IPV4_DESTINATION) : builder.drop();
        }
        if (action instanceof RuleAction.Label label) {
            return (label.service() == Field.IPV6_SERVICE
                            ? builder.trafficClassBits(RuleAction.LABEL, label.set())
                            : builder.serviceBits(RuleAction.LABEL, label.set()))
                    .goOn();
        }
        return builder.count(((RuleAction.Count) action).counter()).goOn();
    }

    /** Adds a match on the IP version if the rule reads addresses, whose offsets depend on it. */
    private static void requireVersion(NftFamily family, Rule rule, NftRule.Builder builder) {
        List<Field> all = new ArrayList<>();
        for (Match match : rule.matches()) {
            if (match instanceof Match.In in) {
                all.addAll(in.key());
            } else if (match instanceof Match.Bits bits) {
                all.add(bits.field());
            } else if (match instanceof Match.Outside outside) {
                all.add(outside.field());
            } else if (match instanceof Match.NotIn notIn) {
                all.add(notIn.field());
            } else if (match instanceof Match.Address address) {
                all.add(address.field());
            } else if (match instanceof Match.Between between) {
                all.add(between.field());
            } else if (match instanceof Match.IsNot other) {
                all.add(other.field());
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
