/**
 * Multicast snooping: each agent learns the groups that its containers have joined, announces them, and stops the copies
 * of a frame that would reach no subscriber (ADR 55).
 */
@NullMarked
package io.fastdp.multicast;

import org.jspecify.annotations.NullMarked;
