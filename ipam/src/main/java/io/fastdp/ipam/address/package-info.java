/** IPv4 address arithmetic: networks and ranges as values. Pure. */
@NullMarked
package io.fastdp.ipam.address;

import org.jspecify.annotations.NullMarked;
