/**
 * A client of Kubernetes' API server, over the JDK's HTTP client: nodes, one ConfigMap, one node condition, events.
 * Blocking, except for answers that are read while they arrive; retries nothing.
 */
@NullMarked
package io.fastdp.kubernetes.api;

import org.jspecify.annotations.NullMarked;
