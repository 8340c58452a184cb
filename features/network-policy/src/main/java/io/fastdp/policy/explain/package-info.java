/**
 * The reports of the {@code fastdp policy} commands, computed from the agent's view of the cluster. Start at {@link
 * io.fastdp.policy.explain.PolicyQueries}.
 */
@NullMarked
package io.fastdp.policy.explain;

import org.jspecify.annotations.NullMarked;
