/**
 * Runs an agent on a Kubernetes node: peer discovery, the bridge's address and node readiness. Loaded
 * only by {@code kube-launch}. Begin at {@link io.fastdp.agent.kubernetes.KubernetesIntegration}.
 */
@NullMarked
package io.fastdp.agent.kubernetes;

import org.jspecify.annotations.NullMarked;
