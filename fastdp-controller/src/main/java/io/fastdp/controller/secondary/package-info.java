/**
 * Keeps a secondary network apart from its host, and so from the primary network (ADR 54). Start at {@link
 * io.fastdp.controller.secondary.HostIsolation}.
 */
@NullMarked
package io.fastdp.controller.secondary;

import org.jspecify.annotations.NullMarked;
