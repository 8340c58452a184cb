package io.fastdp.ipam.journal;

import io.fastdp.ipam.AllocatorChange;
import io.fastdp.ipam.AllocatorChange.HoldingChanged;
import io.fastdp.ipam.AllocatorChange.HoldingsForgotten;
import io.fastdp.ipam.AllocatorChange.MemoryChanged;
import io.fastdp.ipam.AllocatorChange.RingChanged;
import io.fastdp.ipam.AllocatorMemory;
import io.fastdp.ipam.AllocatorSnapshot;
import io.fastdp.ipam.Holdings;
import io.fastdp.ipam.journal.SavedChange.Allocation;
import io.fastdp.ipam.journal.SavedChange.OriginalRead;
import io.fastdp.ipam.journal.SavedChange.TargetsChanged;
import io.fastdp.ipam.ring.Ring;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The state that results from the changes applied so far. If changes are missing, an address may get a second owner:
 * the later one keeps it, since the address must have been freed in between.
 */
final class ReplayedState {
    private final Holdings holdings = new Holdings();
    private Optional<Ring> ring = Optional.empty();
    private AllocatorMemory memory = AllocatorMemory.NONE;
    private List<String> targets = List.of();
    private OptionalLong originalTransaction = OptionalLong.empty();

    void apply(SavedChange change) {
        if (change instanceof Allocation allocation) {
            apply(allocation.change());
        } else if (change instanceof TargetsChanged changed) {
            targets = changed.targets();
        } else if (change instanceof OriginalRead read) {
            originalTransaction = OptionalLong.of(read.transaction());
        } else {
            throw new IllegalArgumentException("unknown case: " + change);
        }
    }

    private void apply(AllocatorChange change) {
        if (change instanceof HoldingChanged changed) {
            holdings.put(changed.identifier(), changed.holding());
        } else if (change instanceof HoldingsForgotten) {
            holdings.clear();
        } else if (change instanceof RingChanged changed) {
            ring = Optional.of(changed.ring());
        } else if (change instanceof MemoryChanged changed) {
            memory = changed.memory();
        } else {
            throw new IllegalArgumentException("unknown case: " + change);
        }
    }

    SavedAllocations result() {
        return new SavedAllocations(
                ring.map(kept -> new AllocatorSnapshot(kept, holdings, memory)), targets, originalTransaction);
    }
}
