/**
 * Announces this node's multicast subscription to the other agents, and keeps track of theirs. Start at {@link
 * io.fastdp.multicast.gossip.SubscriptionGossip}.
 */
@NullMarked
package io.fastdp.multicast.gossip;

import org.jspecify.annotations.NullMarked;
