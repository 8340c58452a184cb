/**
 * The HTTP pages: rendering is pure, serving is netty. {@link io.fastdp.controller.http.ApiRouter} finds the page,
 * which reads snapshots and asks through {@link io.fastdp.controller.agent.AgentControl}.
 */
@NullMarked
package io.fastdp.controller.http;

import org.jspecify.annotations.NullMarked;
