/**
 * Implements {@code fastdp trace} for a multicast group. The command sends a probe to the group, and asks every node
 * which of its containers have joined the group and whether the probe reached them. {@code fastdp verify} uses the same
 * probes. Begin at {@link io.fastdp.multicast.trace.GroupTracer}.
 */
@NullMarked
package io.fastdp.multicast.trace;

import org.jspecify.annotations.NullMarked;
