package io.fastdp.controller.config;

import io.fastdp.ipam.address.Cidr;
import java.util.Optional;

/**
 * The part of the address range that is never allocated automatically. Immutable.
 *
 * @param range empty if there is none
 * @param isRouted whether its packets leave the cluster unmasqueraded
 */
public record FixedRange(Optional<Cidr> range, boolean isRouted) {}
