/**
 * A fake openvswitch datapath for tests of this and other modules. It uses the same interface and message format as the
 * kernel.
 */
@NullMarked
package io.fastdp.odp.testing;

import org.jspecify.annotations.NullMarked;
