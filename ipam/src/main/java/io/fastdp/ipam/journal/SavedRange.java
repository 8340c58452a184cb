package io.fastdp.ipam.journal;

import io.fastdp.ipam.AddressAssignments;
import io.fastdp.ipam.AllocatorSnapshot;
import io.fastdp.ipam.address.Cidr;
import java.util.List;
import java.util.Optional;

/**
 * The allocation range of a node's saved ring. Immutable.
 *
 * @param isWeaveNets whether it is in Weave Net's database, which no agent has imported yet
 * @param holders the identifiers that hold addresses, except for those of the host itself
 */
public record SavedRange(Cidr range, boolean isWeaveNets, List<String> holders) {
    static Optional<SavedRange> of(AllocatorSnapshot snapshot, boolean isWeaveNets) {
        if (snapshot.ring().isEmpty()) {
            return Optional.empty();
        }
        List<String> holders = snapshot.assignments().asMap().keySet().stream()
                .filter(each -> !each.equals(AddressAssignments.HOST) && !each.equals(AddressAssignments.PROBE))
                .toList();
        return snapshot.ring().universe().asCidr().map(range -> new SavedRange(range, isWeaveNets, holders));
    }
}
