/**
 * A small client for the Kubernetes API server, built on the JDK's HTTP client: nodes, the peer list's ConfigMap, a
 * node condition and events. Calls block, except for streamed responses, and are never retried here.
 */
@NullMarked
package io.fastdp.kubernetes.api;

import org.jspecify.annotations.NullMarked;
