/**
 * The peer list that all agents of a Kubernetes cluster share, which maps peers to nodes, and the protocol for
 * reclaiming the addresses of a deleted node. Does no I/O. The format is Weave Net's, whose peers may run in the same
 * cluster.
 */
@NullMarked
package io.fastdp.kubernetes.peers;

import org.jspecify.annotations.NullMarked;
