/** Identity of peers: names, run ids, short ids. Plain immutable values. */
@NullMarked
package io.fastdp.mesh.peer;

import org.jspecify.annotations.NullMarked;
