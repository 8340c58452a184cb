package io.fastdp.policy.table;

import io.fastdp.netlink.nft.NftVerdict;
import java.util.List;

/** The action of a rule on packets that match its conditions. Immutable. */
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
     * Drops a segment of TCP, and resets the connection at its sender; only drops it if the kernel cannot do that.
     *
     * @param destination the field with the address that it is for; other packets go on to the next rule
     */
    record Reset(Field destination) implements RuleAction {}

    /** Sets or clears {@link #LABEL} in a field, the packet's type of service or traffic class, and goes on to the next rule. */
    record Label(Field service, boolean set) implements RuleAction {

        /** The bit as it lies in such a field. */
        public static int bit(Field service) {
            return service == Field.IPV6_SERVICE ? LABEL << 4 : LABEL;
        }
    }

    /**
     * The lowest bit of the code point in the type of service (RFC 2474), which no standard service with priority over
     * others has.
     */
    int LABEL = 4;

    /** Counts in a counter of the table, and goes on to the next rule. */
    record Count(String counter) implements RuleAction {}
}
