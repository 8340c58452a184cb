/**
 * The Docker integration: the network plugin, DNS names of containers, and attachment by {@code WEAVE_CIDR}. Start
 * reading at {@code ContainerLifecycle}.
 */
@NullMarked
package io.fastdp.docker;

import org.jspecify.annotations.NullMarked;
