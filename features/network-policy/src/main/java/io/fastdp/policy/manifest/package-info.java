/**
 * Reads network policies from Kubernetes manifests for {@code fastdp policy}. Begin at {@link
 * io.fastdp.policy.manifest.PolicyFile}.
 */
@NullMarked
package io.fastdp.policy.manifest;

import org.jspecify.annotations.NullMarked;
