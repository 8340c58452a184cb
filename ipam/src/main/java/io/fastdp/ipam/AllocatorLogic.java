package io.fastdp.ipam;

import java.time.Instant;
import java.util.List;

/**
 * The methods of {@link Allocator} that its thread calls, as an interface that tests can replace. Only that thread may
 * use it.
 */
public interface AllocatorLogic {
    /** As {@link Allocator#handle}. */
    List<AllocatorEffect> handle(AllocatorEvent event, Instant now);

    /** As {@link Allocator#status}. */
    AllocatorStatus status();

    /** As {@link Allocator#snapshot}. */
    AllocatorSnapshot snapshot();
}
