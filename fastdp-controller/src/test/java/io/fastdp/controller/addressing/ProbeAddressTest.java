package io.fastdp.controller.addressing;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.ipam.AddressAssignments;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.AllocatorReply;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.service.AddressControl;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.route.IpPrefix;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

class ProbeAddressTest {
    private static final Cidr RANGE = Cidr.parse("10.32.0.0/12");
    private static final Cidr ADDRESS = Cidr.parse("10.32.0.2/12");
    private static final AllocatorEvent.Request ALLOCATE =
            new AllocatorEvent.Allocate(1, AddressAssignments.PROBE, Optional.empty(), false);

    private final List<AllocatorEvent.Request> requests = new ArrayList<>();
    private final List<IpPrefix> services = new ArrayList<>();
    private final List<AllocatorStatus.Entry> ring = new ArrayList<>(List.of(
            new AllocatorStatus.Entry("10.32.0.0", RANGE.size(), PeerName.parse("02:00:00:00:00:01"), "a", true, 1)));
    private CompletableFuture<AllocatorReply> reply = new CompletableFuture<>();
    private Duration now = Duration.ZERO;
    private final ProbeAddress probe = new ProbeAddress(new ManualAllocator(), () -> services, () -> now);

    @Test
    void nothingIsRequestedBeforeTheRingExists() {
        ring.clear();

        assertThat(probe.poll()).isEmpty();
        assertThat(requests).isEmpty();
    }

    @Test
    void aPendingRequestIsNotRepeated() {
        probe.poll();
        now = ProbeAddress.REQUEST_INTERVAL;
        probe.poll();
        reply.complete(new AllocatorReply.Addresses(List.of(ADDRESS)));

        assertThat(probe.poll()).contains(ADDRESS.address());
        assertThat(requests).containsExactly(ALLOCATE);
    }

    @Test
    void aFailedRequestIsRepeatedAfterTheInterval() {
        probe.poll();
        reply.complete(new AllocatorReply.Failed("the disk is full"));
        probe.poll();
        probe.poll();
        assertThat(requests).hasSize(1);

        now = ProbeAddress.REQUEST_INTERVAL;

        assertThat(probe.poll()).isEmpty();
        assertThat(requests).containsExactly(ALLOCATE, ALLOCATE);
    }

    @Test
    void anAddressInAServiceRangeIsReleased() {
        probe.poll();
        reply.complete(new AllocatorReply.Addresses(List.of(ADDRESS)));
        probe.poll();

        services.add(IpPrefix.parse("10.32.0.0/16"));

        assertThat(probe.poll()).isEmpty();
        assertThat(requests).containsExactly(ALLOCATE, new AllocatorEvent.Delete(1, AddressAssignments.PROBE));
    }

    /** Records the requests, and leaves the replies to the test. */
    private final class ManualAllocator implements AddressControl {
        @Override
        public AllocatorStatus status() {
            return new AllocatorStatus(
                    "ready",
                    Optional.empty(),
                    RANGE,
                    RANGE,
                    RANGE.size(),
                    0,
                    ring,
                    List.of(),
                    List.of(),
                    AllocatorStatus.Problems.NONE);
        }

        @Override
        public CompletableFuture<AllocatorReply> ask(LongFunction<AllocatorEvent.Request> request) {
            requests.add(request.apply(1));
            reply = new CompletableFuture<>();
            return reply;
        }

        @Override
        public void withdraw(long request) {}
    }
}
