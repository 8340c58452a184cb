/** The WireGuard device, with the routes and rules that confine it. */
@NullMarked
package io.fastdp.nat.kernel;

import org.jspecify.annotations.NullMarked;
