/** Virtual machines that migrate: real ones in QEMU, network namespaces that imitate them, and their launcher pods. */
@NullMarked
package io.fastdp.tests.lab.guest;

import org.jspecify.annotations.NullMarked;
