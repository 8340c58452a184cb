/** Follows virtual machines that migrate between nodes (ADR 75). Start at {@link io.fastdp.guests.GuestPorts}. */
@NullMarked
package io.fastdp.guests;

import org.jspecify.annotations.NullMarked;
