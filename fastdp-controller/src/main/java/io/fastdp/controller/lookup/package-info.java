/**
 * Translates between containers and the names that users type: begin at {@link io.fastdp.controller.lookup.Directory}.
 */
@NullMarked
package io.fastdp.controller.lookup;

import org.jspecify.annotations.NullMarked;
