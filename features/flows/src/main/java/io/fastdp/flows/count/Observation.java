package io.fastdp.flows.count;

import io.fastdp.policy.AttemptedConnection;

/**
 * The connections with the same addresses, port and outcome that the kernel has counted between two reads. Immutable.
 *
 * @param count the number of connections; 0 reports that an older connection is still open
 * @param all an interval within which all of these connections began
 * @param last an interval within which the last of them began
 */
public record Observation(AttemptedConnection connection, boolean isBlocked, long count, Interval all, Interval last) {}
