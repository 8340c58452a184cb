/** Removes an agent's kernel state from a node. */
@NullMarked
package io.fastdp.agent.teardown;

import org.jspecify.annotations.NullMarked;
