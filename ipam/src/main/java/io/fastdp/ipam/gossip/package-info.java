/**
 * Defines the messages of the IP allocation gossip channel and their encoding
 * ({@link io.fastdp.ipam.gossip.AllocationCodec}), and the values in Weave Net's data file, which use the same
 * encoding. Decoders throw only {@link io.fastdp.mesh.wire.ProtocolException}.
 */
@NullMarked
package io.fastdp.ipam.gossip;

import org.jspecify.annotations.NullMarked;
