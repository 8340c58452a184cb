/** Decides which tunnels a node needs, and negotiates them with its peers. Pure. */
@NullMarked
package io.fastdp.nat.tunnel;

import org.jspecify.annotations.NullMarked;
