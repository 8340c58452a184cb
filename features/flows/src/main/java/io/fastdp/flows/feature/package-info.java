/** Connects the flow history to the agent. */
@NullMarked
package io.fastdp.flows.feature;

import org.jspecify.annotations.NullMarked;
