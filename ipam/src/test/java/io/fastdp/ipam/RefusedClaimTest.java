package io.fastdp.ipam;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.ipam.AllocatorEffect.Unicast;
import io.fastdp.ipam.AllocatorEvent.Claim;
import io.fastdp.ipam.AllocatorEvent.Delete;
import io.fastdp.ipam.AllocatorEvent.MessageReceived;
import io.fastdp.ipam.AllocatorEvent.PeersReachable;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.gossip.AllocationMessage.Denied;
import io.fastdp.ipam.gossip.AllocationMessage.SpaceRequest;
import io.fastdp.ipam.ring.Ring;
import io.fastdp.mesh.peer.PeerName;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests that an address is kept for another peer while that peer may use it, and no longer. */
final class RefusedClaimTest extends AllocatorScenario {
    private static final String OURS = "10.32.0.1/12";
    private static final Cidr THEIRS = Cidr.parse("10.40.0.1/12");
    private static final Span THEIR_SPAN = Span.ofAddress(Ipv4.toLong(THEIRS.address()));
    private static final PeersReachable ALONE = new PeersReachable(Set.of());
    private static final int LONG = 2 * RequestedAddresses.MAX_SILENT_TICKS;

    @Test
    void refusedClaimIsWithdrawn() {
        Allocator allocator = connected(shared());
        send(allocator, claim(1, "db", THEIRS.toString()));

        assertThat(send(allocator, new MessageReceived(OTHER, new Denied(THEIR_SPAN))))
                .contains(new Unicast(OTHER, withdrawal(THEIR_SPAN)));
    }

    @Test
    void addressInUseIsWithdrawnOnlyWhenItIsReleased() {
        Allocator allocator = shared();
        send(allocator, new Claim(1, "moved", THEIRS, false, true));
        connected(allocator);
        Unicast withdrawal = new Unicast(OTHER, withdrawal(THEIR_SPAN));

        assertThat(send(allocator, new MessageReceived(OTHER, new Denied(THEIR_SPAN))))
                .doesNotContain(withdrawal);
        assertThat(send(allocator, new Delete(2, "moved"))).contains(withdrawal);
    }

    @Test
    void withdrawnRequestsLeaveTheAddressWithItsOwner() {
        Allocator allocator = ownerOfDatabase();
        for (int attempt = 0; attempt < 3; attempt++) {
            send(allocator, new MessageReceived(OTHER, new SpaceRequest(FIRST)));
            send(allocator, new MessageReceived(OTHER, withdrawal(FIRST)));
            tick(allocator);
        }
        send(allocator, ALONE);

        assertThat(allocator.status().problems().conflicts()).isEmpty();
        assertThat(ownerAfterRelease(allocator)).contains(US);
        assertThat(reply(send(allocator, claim(3, "db", OURS)))).isEqualTo(DONE);
    }

    @Test
    void withdrawalLeavesTheRequestOfAnotherPeer() {
        Allocator allocator = requestedTwice();

        send(allocator, new MessageReceived(THIRD, withdrawal(FIRST)));

        assertThat(ownerAfterRelease(allocator)).contains(OTHER);
    }

    /** Earlier releases withdraw nothing, and have saved such requests. */
    @Test
    void savedRequestExpiresIfItsPeerIsReachableAndSilent() {
        Allocator allocator = connected(restarted(requestedTwice()));

        ticks(allocator, LONG);
        send(allocator, ALONE);

        assertThat(ownerAfterRelease(restarted(allocator))).contains(US);
    }

    @Test
    void requestLastsWhileItsPeerIsUnreachable() {
        Allocator allocator = requestedTwice();

        send(allocator, ALONE);
        ticks(allocator, LONG);

        assertThat(ownerAfterRelease(allocator)).contains(OTHER);
    }

    @Test
    void requestLastsWhileItIsRepeated() {
        Allocator allocator = ownerOfDatabase();

        for (int i = 0; i < LONG; i++) {
            send(allocator, new MessageReceived(OTHER, new SpaceRequest(FIRST)));
            tick(allocator);
        }

        assertThat(ownerAfterRelease(allocator)).contains(OTHER);
    }

    @Test
    void requestAheadOfATakeoverLastsUntilTheAddressIsOurs() {
        Allocator allocator = shared();
        send(allocator, new PeersReachable(Set.of(OTHER, THIRD)));
        send(allocator, new MessageReceived(THIRD, new SpaceRequest(THEIR_SPAN)));
        ticks(allocator, LONG);

        send(allocator, update(allocator.ring().heldBy(OTHER).transfer(OTHER, US, Ring.TRANSFER_STEP)));

        assertThat(allocator.ring().ownerOf(THEIR_SPAN.start())).contains(THIRD);
    }

    private static SpaceRequest withdrawal(Span address) {
        return new SpaceRequest(new Span(address.start(), address.start()));
    }

    private Allocator connected(Allocator allocator) {
        send(allocator, new PeersReachable(Set.of(OTHER)));
        return allocator;
    }

    private Allocator ownerOfDatabase() {
        Allocator allocator = connected(shared());
        send(allocator, claim(1, "db", OURS));
        return allocator;
    }

    private Allocator requestedTwice() {
        Allocator allocator = ownerOfDatabase();
        send(allocator, new MessageReceived(OTHER, new SpaceRequest(FIRST)));
        send(allocator, new MessageReceived(OTHER, new SpaceRequest(FIRST)));
        return allocator;
    }

    private Optional<PeerName> ownerAfterRelease(Allocator allocator) {
        send(allocator, new Delete(2, "db"));
        return allocator.ring().ownerOf(FIRST.start());
    }
}
