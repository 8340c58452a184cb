/**
 * A network that exists only in memory and a virtual clock, to test meshes and what stands on them without sockets,
 * threads or waiting; and random octets, to test parsers with.
 */
@NullMarked
package io.fastdp.mesh.testing;

import org.jspecify.annotations.NullMarked;
