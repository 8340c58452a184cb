package io.fastdp.firewall.backend;

import io.fastdp.firewall.table.PacketChannel;
import java.util.List;

/**
 * A firewall rule, independent of the backend: a verdict for the packets that meet all its conditions. Immutable.
 *
 * @param matches the conditions
 * @param verdict what happens to matching packets
 * @param comment the rule's comment; blank if it has none
 */
public record FilterRule(List<FilterMatch> matches, Verdict verdict, String comment) {
    public FilterRule {
        matches = List.copyOf(matches);
    }

    public static FilterRule of(Verdict verdict, FilterMatch... matches) {
        return new FilterRule(List.of(matches), verdict, "");
    }

    public FilterRule withComment(String text) {
        return new FilterRule(matches, verdict, text);
    }

    /**
     * Returns whether the rule matches a negated output device, as that for traffic leaving the container network does.
     */
    public boolean matchesOutbound() {
        return matches.stream()
                .anyMatch(match -> match instanceof FilterMatch.Device device && !device.incoming() && !device.is());
    }

    /**
     * What a rule does with a matching packet. Immutable.
     *
     * @param kind the kind of verdict
     * @param chain the target of {@link Kind#JUMP}; otherwise blank
     */
    public record Verdict(Kind kind, String chain) {
        public static final Verdict ACCEPT = new Verdict(Kind.ACCEPT, "");
        public static final Verdict DROP = new Verdict(Kind.DROP, "");
        public static final Verdict RETURN = new Verdict(Kind.RETURN, "");
        public static final Verdict MASQUERADE = new Verdict(Kind.MASQUERADE, "");
        public static final Verdict LOG = new Verdict(Kind.LOG, "");

        public static Verdict jump(String chain) {
            return new Verdict(Kind.JUMP, chain);
        }

        /** The kinds of verdicts. */
        public enum Kind {
            ACCEPT,
            DROP,
            /** Continues after the jump to this chain. */
            RETURN,
            MASQUERADE,
            /** Logs the packet for the policy controller, in {@link PacketChannel#BLOCKED_CONNECTIONS}, and continues. */
            LOG,
            JUMP
        }
    }
}
