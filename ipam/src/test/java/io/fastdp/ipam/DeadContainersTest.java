package io.fastdp.ipam;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.ipam.AllocatorEvent.Allocate;
import io.fastdp.ipam.AllocatorEvent.Claim;
import io.fastdp.ipam.AllocatorEvent.ContainerObserved;
import io.fastdp.ipam.AllocatorEvent.ListContainers;
import io.fastdp.ipam.AllocatorEvent.ListPart;
import io.fastdp.ipam.AllocatorReply.Listing;
import io.fastdp.ipam.address.Cidr;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class DeadContainersTest extends AllocatorScenario {
    private Allocator allocator = started(new SeedMode.Consensus(1));

    @Test
    void addressIsReleasedAfterTheGracePeriod() {
        track("a", "10.32.0.1/12");
        stoppedAfter(0, "a");
        stoppedAfter(30, "a");
        assertThat(owners()).containsExactly("a");

        stoppedAfter(5, "a");
        assertThat(owners()).isEmpty();
    }

    @Test
    void timeAloneReleasesNothing() {
        track("a", "10.32.0.1/12");
        stoppedAfter(0, "a");

        ticks(allocator, 100);

        assertThat(owners()).containsExactly("a");
    }

    @Test
    void restartOrRepeatedRequestEndsTheGracePeriod() {
        track("a", "10.32.0.1/12");
        stoppedAfter(0, "a");
        for (AllocatorEvent event :
                List.of(new ContainerObserved(1, "a", true), allocate(1, "a"), claim(1, "a", "10.32.0.1/12"))) {
            send(allocator, event);
            stoppedAfter(35, "a");
            assertThat(owners()).as("after %s", event).containsExactly("a");
        }
    }

    @Test
    void untrackedAddressStaysEvenBesideATrackedOne() {
        send(allocator, allocate(1, "a"));
        track("a", "10.33.0.1/24");

        stoppedAfter(0, "a");
        stoppedAfter(35, "a");

        assertThat(owners()).containsExactly("a");
    }

    @Test
    void trackingSurvivesARestartOfTheAllocator() {
        track("a", "10.32.0.1/12");
        send(allocator, allocate(1, "pod"));

        allocator = restarted(allocator);

        assertThat(((Listing) reply(send(allocator, new ListContainers(1)))).owned())
                .containsOnlyKeys("a");
    }

    @Test
    void addressOutsideTheRangeIsTakenOnlyFromATrackedContainer() {
        track("a", "192.0.2.1/24");
        send(allocator, claim(1, "b", "192.0.2.2/24"));
        stoppedAfter(0, "a");
        stoppedAfter(0, "b");

        send(allocator, claim(1, "after-a", "192.0.2.1/24"));
        send(allocator, claim(1, "after-b", "192.0.2.2/24"));

        assertThat(owners()).containsExactlyInAnyOrder("after-a", "b");
    }

    @Test
    void onlyTrackedRequestsAreCancelled() {
        allocator = started(new SeedMode.Consensus(3));
        send(allocator, new Allocate(1, "a", Optional.empty(), true));
        send(allocator, allocate(2, "b"));

        assertThat(stoppedAfter(0, "a")).containsExactly(new AllocatorReply.Cancelled(), DONE);
        assertThat(stoppedAfter(0, "b")).containsExactly(DONE);
    }

    private void track(String identifier, String address) {
        assertThat(reply(send(allocator, new Claim(1, identifier, Cidr.parse(address), true, false))))
                .isEqualTo(DONE);
    }

    private List<AllocatorReply> stoppedAfter(int seconds, String identifier) {
        ticks(allocator, seconds / 5);
        return replies(send(allocator, new ContainerObserved(9, identifier, false)));
    }

    private Set<String> owners() {
        return ((Listing) reply(send(allocator, new ListPart(9, "")))).owned().keySet();
    }
}
