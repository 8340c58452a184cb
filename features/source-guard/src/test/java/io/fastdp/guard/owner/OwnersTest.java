package io.fastdp.guard.owner;

import static io.fastdp.guard.owner.TestAddresses.address;
import static io.fastdp.guard.owner.TestAddresses.ranked;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.route.LinkIndex;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OwnersTest {
    private static final LinkIndex ONE = new LinkIndex(11);
    private static final LinkIndex TWO = new LinkIndex(12);
    private static final Address IP = address("10.32.0.5");
    private static final Address MAC = address("02:42:ac:11:00:99");

    private final Owners owners = new Owners(List.of());

    @BeforeEach
    void attachTwoContainers() {
        owners.allocate(ONE, "one", List.of(IP), 1000);
        owners.allocate(TWO, "two", List.of(), 1000);
    }

    @Test
    void anAllocatedAddressIsItsContainersAloneAndAnyOtherIsFree() {
        assertThat(users(IP)).containsExactly(ONE);
        assertThat(users(address("10.32.0.6"))).containsExactly(ONE, TWO);
    }

    @Test
    void aLaterAttachmentElsewhereOwnsTheAddressWhileItLasts() {
        remote(ranked(2000, "10.32.0.5"));
        assertThat(users(IP)).isEmpty();

        remote(RankedAddresses.EMPTY);
        assertThat(users(IP)).containsExactly(ONE);
    }

    @Test
    void anAttachmentWinsAgainstANodeWhoseClockIsAhead() {
        remote(ranked(9000, "10.32.0.5"));

        owners.allocate(TWO, "two", List.of(IP), 1500);

        assertThat(users(IP)).containsExactly(TWO);
    }

    @Test
    void aFoundMacBelongsToTheFirstInterfaceForAsLongAsThatHasIt() {
        owners.observe(TWO, Set.of(MAC), Set.of(MAC));
        owners.observe(ONE, Set.of(MAC), Set.of(MAC));
        assertThat(users(MAC)).containsExactly(TWO);

        owners.observe(TWO, Set.of(), Set.of());
        assertThat(users(MAC)).containsExactly(ONE, TWO);
    }

    @Test
    void aFoundMacLosesToEveryAllocation() {
        owners.observe(TWO, Set.of(MAC), Set.of(MAC));

        remote(ranked(RankedAddresses.UNDATED, MAC.toString()));

        assertThat(users(MAC)).isEmpty();
    }

    @Test
    void anAddressThatWasPassedToAGuestStaysOwned() {
        owners.observe(ONE, Set.of(MAC), Set.of(MAC));

        assertThat(users(IP)).containsExactly(ONE);
    }

    @Test
    void theInterfacesOfOneContainerShareTheirIpAddressesOnly() {
        owners.allocate(ONE, "one", List.of(MAC), 1000);

        owners.putPort(ONE, "one", OptionalInt.of(3));
        owners.putPort(TWO, "two", OptionalInt.of(3));

        assertThat(owners.permitted(TWO)).containsExactly(IP);
        assertThat(owners.permitted(ONE)).containsExactlyInAnyOrder(IP, MAC, address("fe80::42:acff:fe11:99"));
    }

    @Test
    void anotherDeviceWithTheSameIndexInheritsNothing() {
        owners.putPort(ONE, "other", OptionalInt.empty());

        assertThat(owners.local()).isEqualTo(RankedAddresses.EMPTY);
    }

    @Test
    void cachedPermissionsEqualFreshOnesAfterEveryChange() {
        Random random = new Random(1);
        Map<LinkIndex, OptionalInt> namespaces = new HashMap<>();
        Owners cached = new Owners(List.of());
        for (int step = 1; step < 1000; step++) {
            LinkIndex port = new LinkIndex(1 + random.nextInt(4));
            Address address = address("10.32.0." + random.nextInt(8));
            switch (random.nextInt(6)) {
                case 0 -> cached.allocate(port, "port", List.of(address), step);
                case 1 -> cached.release(port, address::equals);
                case 2 -> cached.observe(port, Set.of(address), Set.of(address));
                case 3 ->
                    cached.setRemote(ClusterAddresses.EMPTY.with(PeerName.of(2), ranked(step, address.toString())));
                case 4 -> {
                    namespaces.put(port, OptionalInt.of(random.nextInt(2)));
                    cached.putPort(port, "port", namespaces.get(port));
                }
                default -> {
                    namespaces.remove(port);
                    cached.removePort(port);
                }
            }

            Owners fresh = new Owners(cached.allocations());
            fresh.setRemote(cached.remote());
            namespaces.forEach((each, namespace) -> fresh.putPort(each, "port", namespace));
            assertThat(cached.local()).as("step %d", step).isEqualTo(fresh.local());
            assertThat(cached.permittedByPort()).as("step %d", step).containsAllEntriesOf(fresh.permittedByPort());
            for (LinkIndex each : cached.ports()) {
                assertThat(cached.permitted(each)).as("step %d", step).isEqualTo(fresh.permitted(each));
            }
        }
    }

    @Test
    void aNewOrRemovedPortLeavesTheSetsOfOthersUntouched() {
        Set<Address> before = owners.permitted(ONE);

        owners.allocate(TWO, "two", List.of(MAC), 2000);
        owners.removePort(TWO);

        assertThat(owners.permittedByPort()).containsOnlyKeys(ONE);
        assertThat(owners.permitted(ONE)).isSameAs(before);
        assertThat(owners.local().addresses()).containsExactly(IP);
    }

    private void remote(RankedAddresses addresses) {
        owners.setRemote(ClusterAddresses.EMPTY.with(PeerName.of(2), addresses));
    }

    private List<LinkIndex> users(Address address) {
        return Stream.of(ONE, TWO).filter(port -> owners.mayUse(port, address)).toList();
    }

    @Test
    void aSharedAddressOutranksNeitherItsOwnerNorALaterOne() {
        remote(ranked(2000, "10.32.0.5"));

        owners.share(TWO, "two", List.of(IP), 3000);

        assertThat(users(IP)).containsExactly(TWO);
        assertThat(owners.local().rankOf(IP)).isEqualTo(2000);
        remote(ranked(2001, "10.32.0.5"));
        assertThat(users(IP)).isEmpty();
    }
}
