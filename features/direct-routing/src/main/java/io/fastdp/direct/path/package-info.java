/**
 * The decisions of direct routing: which paths may be used, when to probe them, and which containers are reached over
 * them. This package also has the wire formats of offers and probes. It uses no clocks, threads or I/O.
 */
@NullMarked
package io.fastdp.direct.path;

import org.jspecify.annotations.NullMarked;
