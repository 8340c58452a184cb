/**
 * The messages of the allocation channel and their encoding ({@link io.fastdp.ipam.gossip.AllocationCodec}); also the
 * values in Weave Net's data file, which are encoded alike. Decoders of foreign octets throw only {@link
 * io.fastdp.ipam.gossip.AllocationCodec.MalformedAllocationException}.
 */
@NullMarked
package io.fastdp.ipam.gossip;

import org.jspecify.annotations.NullMarked;
