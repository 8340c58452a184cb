/** Keeps one container from using up a resource that all containers of the node need, and names the one that tries. */
@NullMarked
package io.fastdp.controller.shares;

import org.jspecify.annotations.NullMarked;
