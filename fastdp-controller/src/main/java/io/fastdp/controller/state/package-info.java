/**
 * The file {@code state.json} and its changes, with which a restarted agent plans the same flows: {@link
 * io.fastdp.controller.state.SavedState}. Addresses are saved by {@link io.fastdp.ipam.journal}.
 */
@NullMarked
package io.fastdp.controller.state;

import org.jspecify.annotations.NullMarked;
