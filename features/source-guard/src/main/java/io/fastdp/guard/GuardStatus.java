package io.fastdp.guard;

import io.fastdp.guard.table.ClaimType;
import java.util.Locale;
import java.util.Map;

/**
 * The state of the source guard, for the status pages. Immutable.
 *
 * @param refused the number of frames that the kernel's table has refused since it was created
 */
public record GuardStatus(State state, Map<ClaimType, Long> refused) {
    /** Whether this node's containers are checked. The report has these names in lower case. */
    public enum State {
        ON("on"),
        OFF("off (--source-guard=false)"),
        NO_BRIDGE("off (--no-bridged-fastdp has no Linux bridge)"),
        UNAVAILABLE("not in force (the kernel refuses its table)");

        private final String text;

        State(String text) {
            this.text = text;
        }

        /** The description for the operator. */
        public String text() {
            return text;
        }

        /** The name in the report. */
        public String code() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public long refused(ClaimType type) {
        return refused.getOrDefault(type, 0L);
    }
}
