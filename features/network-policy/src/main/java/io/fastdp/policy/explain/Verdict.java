package io.fastdp.policy.explain;

import java.util.Locale;

/** Whether network policies allow or block a connection, as the first word of a {@code fastdp policy} report. */
public enum Verdict {
    ALLOWED,
    BLOCKED,
    /** Policies forbid the connection, but may not be enforced on this node. */
    UNKNOWN;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
