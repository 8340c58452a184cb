/** Sockets, messages and attributes of Linux netlink: the base that the family packages build on. */
@NullMarked
package io.fastdp.netlink;

import org.jspecify.annotations.NullMarked;
