/** Addresses that pods keep wherever they run (ADR 63). Start at {@link io.fastdp.fixed.FixedAddresses}. */
@NullMarked
package io.fastdp.fixed;

import org.jspecify.annotations.NullMarked;
