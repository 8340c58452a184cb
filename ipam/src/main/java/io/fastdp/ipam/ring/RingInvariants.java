package io.fastdp.ipam.ring;

import io.fastdp.ipam.address.Ipv4;
import java.util.List;
import java.util.Optional;

/**
 * Checks that an address ring (the map of which peer owns which IP range) is valid. The start addresses of its ranges,
 * called tokens, must be sorted, unique and within the allocation range. No range may report more free addresses than
 * it contains. Stateless.
 */
final class RingInvariants {
    private RingInvariants() {}

    static Optional<String> check(Ring ring) {
        return order(ring.entries())
                .or(() -> ring.entries().stream()
                        .filter(entry -> !ring.universe().contains(entry.token()))
                        .findFirst()
                        .map(entry -> "Token is out of range"))
                .or(() -> freeCounts(ring));
    }

    private static Optional<String> order(List<RingEntry> entries) {
        boolean repeated = false;
        for (int i = 1; i < entries.size(); i++) {
            long step = entries.get(i).token() - entries.get(i - 1).token();
            if (step < 0) {
                return Optional.of("Ring not sorted");
            }
            repeated |= step == 0;
        }
        return repeated ? Optional.of("Token appears twice in ring") : Optional.empty();
    }

    private static Optional<String> freeCounts(Ring ring) {
        List<RingEntry> entries = ring.entries();
        for (int i = 0; i < entries.size(); i++) {
            RingEntry entry = entries.get(i);
            long next = entries.get((i + 1) % entries.size()).token();
            long size = ring.distance(entry.token(), next);
            if (entry.free() > size) {
                return Optional.of("Entry " + Ipv4.format(entry.token()) + "-" + Ipv4.format(next)
                        + " reporting too much free space: " + entry.free() + " > " + size);
            }
        }
        return Optional.empty();
    }
}
