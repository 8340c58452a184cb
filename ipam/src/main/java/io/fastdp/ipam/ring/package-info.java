/**
 * The ring, which divides the allocation range among the peers: a value, its merge ({@link
 * io.fastdp.ipam.ring.RingMerger}), and the rule that joins two rings founded apart (docs/protocol.md, allocation).
 * Pure: no clock, chance, thread or I/O.
 */
@NullMarked
package io.fastdp.ipam.ring;

import org.jspecify.annotations.NullMarked;
