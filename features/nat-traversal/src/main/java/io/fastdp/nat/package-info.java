/** Connects nodes behind NAT through WireGuard tunnels in the kernel (ADR 62). Start at {@link io.fastdp.nat.NatTraversal}. */
@NullMarked
package io.fastdp.nat;

import org.jspecify.annotations.NullMarked;
