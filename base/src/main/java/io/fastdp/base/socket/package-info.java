/** Unix domain sockets for calls from other processes on the same host, and the kernel's tables of IP sockets. */
@NullMarked
package io.fastdp.base.socket;

import org.jspecify.annotations.NullMarked;
