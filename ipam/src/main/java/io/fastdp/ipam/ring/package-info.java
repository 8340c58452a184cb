/**
 * Implements the address ring, which divides the allocation range among the peers: the data structure, its merge
 * ({@link io.fastdp.ipam.ring.RingMerger}), and split-brain resolution (docs/develop/protocol.md, allocation). The package uses
 * no clock, randomness, thread or I/O.
 */
@NullMarked
package io.fastdp.ipam.ring;

import org.jspecify.annotations.NullMarked;
