/** An agent on made-up kernels; used by the build. */
@NullMarked
package io.fastdp.controller.testing;

import org.jspecify.annotations.NullMarked;
