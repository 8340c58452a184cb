/**
 * The common peer list of a cluster, with the node of each peer, and the rules for taking over the addresses of a
 * deleted node. Pure; the format is that of Weave Net, whose peers may be in the same cluster.
 */
@NullMarked
package io.fastdp.kubernetes.peers;

import org.jspecify.annotations.NullMarked;
