/** Loads the kernel's ESP offload, and keeps the packets that it decrypts from the host's guests. */
@NullMarked
package io.fastdp.controller.offload;

import org.jspecify.annotations.NullMarked;
