package io.fastdp.ipam.journal;

import io.fastdp.ipam.AddressAssignments;
import io.fastdp.ipam.AllocatorChange.AssignmentChanged;
import io.fastdp.ipam.AllocatorChange.AssignmentsCleared;
import io.fastdp.ipam.AllocatorChange.MetadataChanged;
import io.fastdp.ipam.AllocatorChange.RingChanged;
import io.fastdp.ipam.AllocatorMetadata;
import io.fastdp.ipam.AllocatorSnapshot;
import io.fastdp.ipam.journal.SavedChange.Allocation;
import io.fastdp.ipam.journal.SavedChange.TargetsChanged;
import io.fastdp.ipam.journal.SavedChange.WeaveNetDataImported;
import io.fastdp.ipam.ring.Ring;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Accumulates the IP allocator's state while the changes in its journal are replayed. If changes are missing, an
 * address may appear assigned to two identifiers, such as container ids. The later assignment wins, since the address
 * must have been freed in between.
 */
final class ReplayedState {
    private final AddressAssignments assignments = new AddressAssignments();
    private Optional<Ring> ring = Optional.empty();
    private AllocatorMetadata metadata = AllocatorMetadata.NONE;
    private List<String> targets = List.of();
    private OptionalLong weaveNetTransaction = OptionalLong.empty();

    void apply(SavedChange change) {
        switch (change) {
            case Allocation(AssignmentChanged changed) -> assignments.put(changed.identifier(), changed.assignment());
            case Allocation(AssignmentsCleared _) -> assignments.clear();
            case Allocation(RingChanged changed) -> ring = Optional.of(changed.ring());
            case Allocation(MetadataChanged changed) -> metadata = changed.metadata();
            case TargetsChanged changed -> targets = changed.targets();
            case WeaveNetDataImported read -> weaveNetTransaction = OptionalLong.of(read.transaction());
        }
    }

    SavedAllocations result() {
        return new SavedAllocations(
                ring.map(kept -> new AllocatorSnapshot(kept, assignments, metadata)), targets, weaveNetTransaction);
    }
}
