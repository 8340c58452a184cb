/**
 * The election of the peers that get the first shares of an empty ring: a single-value Paxos over gossip. Pure and
 * passive.
 */
@NullMarked
package io.fastdp.ipam.election;

import org.jspecify.annotations.NullMarked;
