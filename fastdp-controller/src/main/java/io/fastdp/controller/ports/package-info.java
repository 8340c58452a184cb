/**
 * Reserves the members' ports for root in a host's own network namespace (ADR 78). Start at {@link
 * io.fastdp.controller.ports.PortGuard}.
 */
@NullMarked
package io.fastdp.controller.ports;

import org.jspecify.annotations.NullMarked;
