/**
 * The pure compiler and evaluator of Kubernetes network policies for one node: API server events in, nftables tables
 * out. Start at {@link io.fastdp.policy.PolicyState}.
 */
@NullMarked
package io.fastdp.policy;

import org.jspecify.annotations.NullMarked;
