/**
 * The list-and-watch client for Kubernetes objects, like client-go's informer: lists them, watches their changes, and
 * recovers from failures. Begin at {@link ClusterWatch}.
 */
@NullMarked
package io.fastdp.kubernetes.watch;

import org.jspecify.annotations.NullMarked;
