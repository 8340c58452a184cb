/** The table of all members that {@code fastdp nodes}, the doctor and the web page show. Start at {@link io.fastdp.agent.nodes.NodeSurvey}. */
@NullMarked
package io.fastdp.agent.nodes;

import org.jspecify.annotations.NullMarked;
