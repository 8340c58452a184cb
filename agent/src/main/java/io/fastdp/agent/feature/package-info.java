/** Connects the optional features' modules to the agent. Start at {@link io.fastdp.feature.Feature}. */
@NullMarked
package io.fastdp.agent.feature;

import org.jspecify.annotations.NullMarked;
