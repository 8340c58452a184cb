package io.fastdp.policy.table;

import io.fastdp.firewall.table.PacketChannel;
import io.fastdp.netlink.nft.NftVerdict;
import java.util.List;

/** What an nftables rule of network policies does with a matching packet. Immutable. */
public sealed interface RuleAction {
    /** Ends the rule with a verdict. */
    record Decide(NftVerdict verdict) implements RuleAction {}

    /** Looks up the verdict for these fields in a map; goes on to the next rule if there is none. */
    record Dispatch(List<Field> key, String map) implements RuleAction {
        public Dispatch {
            key = List.copyOf(key);
        }
    }

    /**
     * Logs the packet to a group of nfnetlink_log, at a limited rate, and goes on to the next rule.
     *
     * @param reason the prefix of the log message
     */
    record Log(int group, String reason) implements RuleAction {}

    /**
     * Drops a TCP segment and sends a reset to its sender. If the kernel cannot send resets, the segment is only
     * dropped.
     *
     * @param destination the destination field of the IP family to which the rule applies; other packets go on to the
     *     next rule
     */
    record Reset(Field destination) implements RuleAction {}

    /**
     * Sets or clears {@link #LABEL} in a field, the packet's type of service or traffic class, and goes on to the next
     * rule.
     */
    record Label(Field service, boolean set) implements RuleAction {

        public static Label setIn(Field service) {
            return new Label(service, true);
        }

        public static Label clearIn(Field service) {
            return new Label(service, false);
        }

        /** The label's mask within such a field. */
        public static int bit(Field service) {
            return service == Field.IPV6_SERVICE ? LABEL << 4 : LABEL;
        }
    }

    /**
     * The label that marks a node's own traffic: the lowest DSCP bit (RFC 2474), which no standard high-priority class
     * uses.
     */
    int LABEL = 4;

    /** Counts in a counter of the table, and goes on to the next rule. */
    record Count(String counter) implements RuleAction {}

    /** Replaces the bits of the packet mark that the mask selects, and then gives a verdict. */
    record Mark(int mask, int value, NftVerdict verdict) implements RuleAction {}

    /** Copies the whole packet to {@link PacketChannel#DNS_ANSWERS}, at a limited rate, and goes on to the next rule. */
    record Copy() implements RuleAction {}

    /** Marks the packet and sends it to {@link PacketChannel#HELD_PACKETS}, at a limited rate. Other packets go on to the next rule. */
    record Hold() implements RuleAction {}
}
