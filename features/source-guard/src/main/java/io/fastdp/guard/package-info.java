/** Keeps containers from claiming the IP and MAC addresses of other containers and of the nodes' bridges (ADR 57). */
@NullMarked
package io.fastdp.guard;

import org.jspecify.annotations.NullMarked;
