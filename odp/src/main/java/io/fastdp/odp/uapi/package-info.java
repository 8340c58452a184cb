/** Constants of the kernel's interface to the openvswitch datapath, under their C names. */
@NullMarked
package io.fastdp.odp.uapi;

import org.jspecify.annotations.NullMarked;
