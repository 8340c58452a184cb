/** The commands' client for the agent's HTTP API. */
@NullMarked
package io.fastdp.feature.client;

import org.jspecify.annotations.NullMarked;
