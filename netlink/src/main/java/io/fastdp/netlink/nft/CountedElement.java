package io.fastdp.netlink.nft;

import java.time.Duration;

/**
 * An element that {@link NftRule.Builder#renewAndCount} has added to a set. Immutable.
 *
 * @param expiresIn what remains of the set's timeout, which each counted packet restarts
 */
public record CountedElement(FieldValue key, long packets, Duration expiresIn) {}
