package io.fastdp.ipam;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.ipam.AllocatorEffect.Unicast;
import io.fastdp.ipam.AllocatorEvent.Allocate;
import io.fastdp.ipam.AllocatorEvent.Claim;
import io.fastdp.ipam.AllocatorEvent.MessageReceived;
import io.fastdp.ipam.AllocatorEvent.NetworksExcluded;
import io.fastdp.ipam.AllocatorEvent.PeersReachable;
import io.fastdp.ipam.AllocatorEvent.Request;
import io.fastdp.ipam.AllocatorReply.Failed;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.gossip.AllocationMessage.SpaceRequest;
import io.fastdp.ipam.ring.Ring;
import io.fastdp.ipam.ring.RingEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests one allocator with excluded networks. It owns 10.32.0.0/13, and another peer owns 10.40.0.0/13. */
final class ExcludedNetworksTest extends AllocatorScenario {
    private final Allocator allocator = shared();

    @Test
    void fixedRangeIsOnlyForClaimsOfAddressesThatNoPodHas() {
        send(
                allocator,
                new AllocatorEvent.FixedRangeChanged(
                        Cidr.parse("10.32.0.0/24"),
                        Map.of(Cidr.parseAddress("10.32.0.9"), Optional.of("pod shop/db"))));
        exclude("10.32.1.0/24");

        assertThat(reply(send(allocator, allocate(1, "a")))).isEqualTo(given("10.32.2.0/12"));
        assertThat(reply(send(allocator, claim(2, "b", "10.32.0.8/12")))).isEqualTo(DONE);
        assertThat(reply(send(allocator, claim(3, "c", "10.32.0.9/12"))))
                .isEqualTo(new Failed("address 10.32.0.9/12 is the fixed address of pod shop/db"));

        send(
                allocator,
                new AllocatorEvent.FixedRangeChanged(
                        Cidr.parse("10.32.0.0/24"), Map.of(Cidr.parseAddress("10.32.0.9"), Optional.empty())));
        assertThat(reply(send(allocator, claim(4, "c", "10.32.0.9/12")))).isEqualTo(DONE);
    }

    @Test
    void allocationSkipsExcludedAddresses() {
        exclude("10.32.0.0/24");

        assertThat(reply(send(allocator, allocate(1, "a")))).isEqualTo(given("10.32.1.0/12"));
    }

    @Test
    void addressesAreHandedOutAgainAfterTheExclusionEnds() {
        exclude("10.32.0.0/13");
        assertThat(replies(send(allocator, allocate(1, "a")))).isEmpty();

        assertThat(reply(exclude())).isEqualTo(given("10.32.0.1/12"));
    }

    @Test
    void requestsForExcludedAddressesFailAtOnce() {
        exclude("10.43.0.0/16");

        assertThat(reply(send(allocator, new Allocate(1, "a", Optional.of(Cidr.parse("10.43.0.0/28")), false))))
                .isEqualTo(
                        new Failed(
                                "all addresses of 10.43.0.0/28 are reserved for Services by [10.43.0.0/16]; choose another subnet"));
        assertThat(reply(send(allocator, claim(2, "b", "10.43.0.9/12"))))
                .isEqualTo(new Failed(
                        "address 10.43.0.9/12 is reserved for Services by [10.43.0.0/16]; choose another address"));
    }

    @Test
    void containerKeepsAnExcludedAddressThatItHas() {
        send(allocator, allocate(1, "a"));
        exclude("10.32.0.0/24");
        send(allocator, new Claim(Request.NO_REPLY, "found", Cidr.parse("10.32.0.7/12"), false, true));

        assertThat(reply(send(allocator, allocate(2, "a")))).isEqualTo(addresses("10.32.0.1/12"));
        assertThat(reply(send(allocator, claim(3, "found", "10.32.0.7/12")))).isEqualTo(DONE);
    }

    @Test
    void hostGetsOneReplacementForAnExcludedAddress() {
        send(allocator, allocate(1, AddressAssignments.HOST));
        exclude("10.32.0.0/24");

        assertThat(reply(send(allocator, allocate(2, AddressAssignments.HOST)))).isEqualTo(given("10.32.1.0/12"));
        assertThat(reply(send(allocator, allocate(3, AddressAssignments.HOST)))).isEqualTo(addresses("10.32.1.0/12"));
    }

    @Test
    void onlyTheFreeCountOfTheRingChanges() {
        Ring before = allocator.ring();

        exclude("10.32.0.0/14", "10.33.0.0/16");

        assertThat(allocator.ring().shares()).isEqualTo(before.shares());
        assertThat(allocator.ring().entries()).extracting(RingEntry::free).containsExactly(1L << 18, 1L << 19);
    }

    @Test
    void excludedSpaceIsNotDonated() {
        exclude("10.36.0.0/14");

        send(allocator, new MessageReceived(OTHER, new SpaceRequest(UNIVERSE)));

        assertThat(allocator.ring().spansOf(OTHER)).containsExactly(span("10.34.0.0/15"), span("10.40.0.0/13"));
    }

    @Test
    void singleExcludedAddressGoesToThePeerThatAsksForIt() {
        exclude("10.32.0.0/24");

        send(allocator, new MessageReceived(OTHER, new SpaceRequest(FIRST)));

        assertThat(allocator.ring().ownerOf(FIRST.start())).contains(OTHER);
    }

    @Test
    void requestForSpaceLeavesExcludedAddressesOut() {
        send(allocator, new PeersReachable(Set.of(OTHER)));
        exclude("10.32.0.0/13", "10.42.0.0/15");

        assertThat(send(allocator, allocate(1, "a")))
                .filteredOn(Unicast.class::isInstance)
                .containsExactly(
                        new Unicast(OTHER, new SpaceRequest(span("10.40.0.0/15"))),
                        new Unicast(OTHER, new SpaceRequest(span("10.44.0.0/14"))));
    }

    private List<AllocatorEffect> exclude(String... networks) {
        return send(
                allocator,
                new NetworksExcluded(Stream.of(networks).map(Cidr::parse).toList()));
    }

    private static Span span(String network) {
        return Span.of(Cidr.parse(network));
    }
}
