package io.fastdp.feature.http;

import java.util.regex.Pattern;

/**
 * Paths of the HTTP API that a feature serves.
 *
 * @param whenOff the response of an agent in which the feature is off
 */
public record HttpPath(Pattern pattern, Kind kind, ApiResponse whenOff) {
    /** The size limit of the body of a {@link Kind#QUERY}, in bytes. */
    public static final int MAX_QUERY_SIZE = 1 << 20;

    public enum Kind {
        /** Only reads, and is also served at the status address. */
        STATUS_PAGE,
        /** Needs the control API, and is refused to web pages. A request that makes a change needs root. */
        CONTROL,
        /** Like {@link #CONTROL}, but it only reads, although it is posted. Its body may be large. */
        QUERY
    }

    public boolean isStatusPage() {
        return kind == Kind.STATUS_PAGE;
    }
}
