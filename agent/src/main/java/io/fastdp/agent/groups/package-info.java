/**
 * The list of multicast groups and their subscribers, as {@code fastdp status multicast} shows it. The agent builds the
 * list and serves it as text or JSON. The command reads the JSON, and adds the container names that only Docker knows.
 */
@NullMarked
package io.fastdp.agent.groups;

import org.jspecify.annotations.NullMarked;
