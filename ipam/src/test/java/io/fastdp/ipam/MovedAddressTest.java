package io.fastdp.ipam;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.ipam.AllocatorEffect.Unicast;
import io.fastdp.ipam.AllocatorEvent.Allocate;
import io.fastdp.ipam.AllocatorEvent.Claim;
import io.fastdp.ipam.AllocatorEvent.Delete;
import io.fastdp.ipam.AllocatorEvent.Free;
import io.fastdp.ipam.AllocatorEvent.MessageReceived;
import io.fastdp.ipam.AllocatorEvent.PeersReachable;
import io.fastdp.ipam.AllocatorReply.Failed;
import io.fastdp.ipam.SeedMode.Consensus;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.gossip.AllocationMessage.Denied;
import io.fastdp.ipam.gossip.AllocationMessage.SpaceRequest;
import io.fastdp.ipam.ring.Ring;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests addresses that are put into use while the peer that owns them cannot be asked. */
final class MovedAddressTest extends AllocatorScenario {
    private static final Cidr THEIRS = Cidr.parse("10.40.0.1/12");
    private static final Span SPAN = Span.ofAddress(Ipv4.toLong(THEIRS.address()));
    private static final Unicast REQUEST = new Unicast(OTHER, new SpaceRequest(SPAN));
    private static final PeersReachable CONNECTED = new PeersReachable(Set.of(OTHER));

    @Test
    void addressIsRequestedAgainAfterADenialAndReportedAsAConflict() {
        Allocator allocator = shared();
        attach(allocator, "moved");

        send(allocator, CONNECTED);
        send(allocator, new MessageReceived(OTHER, new Denied(SPAN)));

        assertThat(tick(allocator)).contains(REQUEST);
        assertThat(allocator.status().problems().conflicts()).hasSize(1);
    }

    @Test
    void claimSurvivesARestart() {
        Allocator allocator = shared();
        attach(allocator, "moved");

        assertThat(send(restarted(allocator), CONNECTED)).contains(REQUEST);
    }

    @Test
    void claimFromBeforeTheElectionOutlastsADenial() {
        Allocator allocator = started(new Consensus(2));
        attach(allocator, "moved");

        send(allocator, CONNECTED);
        send(allocator, update(shared().ring().heldBy(OTHER)));
        send(allocator, new MessageReceived(OTHER, new Denied(SPAN)));

        assertThat(tick(allocator)).contains(REQUEST);
    }

    @Test
    void newOwnerIsAskedAtOnceAfterATakeover() {
        Allocator allocator = shared();
        send(allocator, new PeersReachable(Set.of(THIRD)));
        attach(allocator, "moved");

        Ring taken = allocator.ring().heldBy(THIRD).transfer(OTHER, THIRD, Ring.TAKE_OVER_STEP);

        assertThat(send(allocator, update(taken))).contains(new Unicast(THIRD, new SpaceRequest(SPAN)));
    }

    @Test
    void secondContainerIsRefusedWithAndWithoutARing() {
        for (Allocator allocator : List.of(shared(), started(new Consensus(2)))) {
            attach(allocator, "moved");

            assertThat(attach(allocator, "moved")).isEqualTo(DONE);
            assertThat(attach(allocator, "second"))
                    .isEqualTo(new Failed("address 10.40.0.1/12 is already owned by moved"));
        }
    }

    @Test
    void releaseEndsTheClaimWithAndWithoutARing() {
        for (Allocator allocator : List.of(shared(), started(new Consensus(2)))) {
            for (AllocatorEvent release : List.of(new Delete(2, "moved"), new Free(2, "moved", THEIRS.address()))) {
                attach(allocator, "moved");

                assertThat(reply(send(allocator, release))).isEqualTo(DONE);
                assertThat(allocator.status().pendingClaims()).isEmpty();
                assertThat(allocator.snapshot().assignments().size()).isZero();
            }
        }
    }

    @Test
    void restartedOwnerKeepsAReleasedAddressForThePeerThatUsesIt() {
        Allocator allocator = restarted(ownerOfOneContainer());

        send(allocator, new Delete(2, "old"));
        send(allocator, CONNECTED);
        AllocatorReply next = reply(send(allocator, allocate(3, "new")));
        send(allocator, new MessageReceived(OTHER, new SpaceRequest(FIRST)));

        assertThat(next).isEqualTo(given("10.32.0.2/12"));
        assertThat(allocator.ring().ownerOf(FIRST.start())).contains(OTHER);
    }

    @Test
    void addressReleasedDuringAPartitionIsReusedOnlyAfterIt() {
        Allocator allocator = ownerOfOneContainer();
        send(allocator, new PeersReachable(Set.of()));
        send(allocator, new Delete(2, "old"));

        ticks(allocator, 20);
        AllocatorReply during = reply(send(allocator, allocate(3, "during")));
        send(allocator, CONNECTED);
        ticks(allocator, 2);

        assertThat(during).isEqualTo(given("10.32.0.2/12"));
        assertThat(reply(send(allocator, allocate(4, "after")))).isEqualTo(given("10.32.0.1/12"));
    }

    @Test
    void quarantinedAddressIsUsedIfNoOtherIsFree() {
        Allocator allocator = restarted(ownerOfOneContainer());
        send(allocator, allocate(2, "second"));
        send(allocator, new Delete(3, "old"));

        Allocate inFullSubnet = new Allocate(4, "new", Optional.of(Cidr.parse("10.32.0.0/30")), false);

        assertThat(reply(send(allocator, inFullSubnet))).isEqualTo(given("10.32.0.1/30"));
    }

    @Test
    void fullQuarantineForgetsItsOldestAddress() {
        AddressQuarantine quarantine = new AddressQuarantine();
        Span released = new Span(0, AddressQuarantine.MAX_ADDRESSES + 1);
        quarantine.onPeerUnreachable();

        for (long address = 0; address < released.end(); address++) {
            quarantine.onReleased(address);
        }

        assertThat(quarantine.subtractFrom(List.of(released))).containsExactly(Span.ofAddress(0));
    }

    private Allocator ownerOfOneContainer() {
        Allocator allocator = shared();
        send(allocator, CONNECTED);
        ticks(allocator, 2);
        send(allocator, allocate(1, "old"));
        return allocator;
    }

    private AllocatorReply attach(Allocator allocator, String identifier) {
        return reply(send(allocator, new Claim(1, identifier, THEIRS, false, true)));
    }
}
