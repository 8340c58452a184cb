package io.fastdp.ipam;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.ipam.AllocatorEvent.Allocate;
import io.fastdp.ipam.AllocatorEvent.Delete;
import io.fastdp.ipam.address.Cidr;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ReuseDelayTest extends AllocatorScenario {
    private final Allocator allocator = started(new SeedMode.Seeds(List.of(US)));

    private AllocatorReply allocateOneOfTwo(String identifier) {
        return reply(send(allocator, new Allocate(1, identifier, Optional.of(Cidr.parse("10.32.0.0/30")), false)));
    }

    private void releaseTheFirstAddress() {
        send(allocator, new AllocatorEvent.ReuseDelayed(Duration.ofSeconds(1)));
        allocateOneOfTwo("a");
        send(allocator, new Delete(2, "a"));
    }

    @Test
    void releasedAddressIsAllocatedOnlyIfThereIsNoOther() {
        releaseTheFirstAddress();

        assertThat(allocateOneOfTwo("b")).isEqualTo(given("10.32.0.2/30"));
        assertThat(allocateOneOfTwo("c")).isEqualTo(given("10.32.0.1/30"));
    }

    @Test
    void releasedAddressComesFirstAfterTheDelay() {
        releaseTheFirstAddress();
        now = now.plusSeconds(1);

        assertThat(allocateOneOfTwo("b")).isEqualTo(given("10.32.0.1/30"));
    }
}
