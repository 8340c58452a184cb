package io.fastdp.controller;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BrokenAllocatorTest {
    @Test
    void theAgentBeginsAgainOnlyAfterAFault() {
        AtomicBoolean broken = new AtomicBoolean();
        AtomicInteger restarts = new AtomicInteger();
        Upkeep.BrokenAllocator allocator = new Upkeep.BrokenAllocator(broken::get, restarts::incrementAndGet);

        allocator.look();
        assertThat(restarts).hasValue(0);
        broken.set(true);
        allocator.look();

        assertThat(restarts).hasValue(1);
    }
}
