/**
 * The composition root. {@link io.fastdp.agent.AgentLifecycle} starts, restarts and stops an agent, and {@link
 * io.fastdp.agent.AgentStartup} builds it from its parts.
 */
@NullMarked
package io.fastdp.agent;

import org.jspecify.annotations.NullMarked;
