/** Changes of the password, and shutting out hosts that no longer belong to the network (ADR 65). */
@NullMarked
package io.fastdp.controller.membership;

import org.jspecify.annotations.NullMarked;
