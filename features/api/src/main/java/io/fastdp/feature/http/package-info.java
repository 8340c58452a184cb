/** Requests to the agent's HTTP API, and its responses. */
@NullMarked
package io.fastdp.feature.http;

import org.jspecify.annotations.NullMarked;
