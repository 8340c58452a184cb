package io.fastdp.direct.path;

import io.fastdp.mesh.peer.PeerName;

/**
 * A part of the IPv4 address range that the allocator's ring assigns to one peer. Immutable.
 *
 * @param first the first address, as an unsigned number
 * @param last the last address, which is not below the first
 */
public record OwnedRange(long first, long last, PeerName peer) {}
