/**
 * Cluster membership on Kubernetes: keeps this peer in the shared peer list, follows the cluster's nodes, and reclaims
 * the addresses of deleted nodes. Begin at {@link io.fastdp.kubernetes.PeerListReconciler}.
 */
@NullMarked
package io.fastdp.kubernetes;

import org.jspecify.annotations.NullMarked;
