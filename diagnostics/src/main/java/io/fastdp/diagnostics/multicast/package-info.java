/**
 * Implements {@code fastdp trace} for a multicast group. The command sends a probe to the group, and asks every node
 * which of its containers have joined the group and whether the probe reached them. {@code fastdp verify} uses the same
 * probes. Begin at {@link io.fastdp.diagnostics.multicast.GroupTracer}.
 */
@NullMarked
package io.fastdp.diagnostics.multicast;

import org.jspecify.annotations.NullMarked;
