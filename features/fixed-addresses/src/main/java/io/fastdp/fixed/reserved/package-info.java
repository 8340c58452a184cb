/** Addresses that belong to no node: those of guests on plain hosts, and the shared gateway (ADR 75). */
@NullMarked
package io.fastdp.fixed.reserved;

import org.jspecify.annotations.NullMarked;
