/**
 * The allocator of module {@code ipam} as a part of the agent: tells it of peers and of addresses in use, and takes
 * addresses from the bridge that it must not have. Begin at {@link io.fastdp.controller.addressing.Addressing}.
 */
@NullMarked
package io.fastdp.controller.addressing;

import org.jspecify.annotations.NullMarked;
