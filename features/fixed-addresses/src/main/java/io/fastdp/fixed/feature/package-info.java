/** Connects the fixed range to the agent, its status, its HTTP API and other nodes' agents. */
@NullMarked
package io.fastdp.fixed.feature;

import org.jspecify.annotations.NullMarked;
