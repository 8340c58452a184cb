package io.fastdp.flows.count;

import io.fastdp.policy.AttemptedConnection;

/**
 * The connections with one key and outcome that the kernel has counted between two reads. Immutable.
 *
 * @param count 0 for a connection that is only known to be still open
 * @param all contains the beginnings of all of them
 * @param last contains the beginning of the last one
 */
public record Observation(AttemptedConnection connection, boolean isBlocked, long count, Interval all, Interval last) {}
