/**
 * Immutable Kubernetes objects, reduced to the fields that network policies depend on, and their JSON parsers. Start at
 * {@link io.fastdp.policy.model.NetworkPolicy}.
 */
@NullMarked
package io.fastdp.policy.model;

import org.jspecify.annotations.NullMarked;
