/**
 * Fake kernels for tests, which exchange real bytes: scripted ones, recording ones, and the base of those with state.
 * Needs no test library.
 */
@NullMarked
package io.fastdp.netlink.testing;

import org.jspecify.annotations.NullMarked;
