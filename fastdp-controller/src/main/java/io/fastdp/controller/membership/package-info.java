/** Who belongs to the network: admission by address (ADR 77), changes of the password, and shutting out former members (ADR 65). */
@NullMarked
package io.fastdp.controller.membership;

import org.jspecify.annotations.NullMarked;
