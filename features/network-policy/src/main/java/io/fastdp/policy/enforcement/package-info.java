/**
 * Enforces Kubernetes network policies on this node: one thread receives changes of the cluster's objects and of
 * attached containers, and writes nftables tables. Loaded by {@code kube-launch} only. Start at {@link
 * io.fastdp.policy.enforcement.PolicyAgent}.
 */
@NullMarked
package io.fastdp.policy.enforcement;

import org.jspecify.annotations.NullMarked;
