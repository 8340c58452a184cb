package io.fastdp.guard.owner;

import static io.fastdp.guard.owner.TestAddresses.address;
import static io.fastdp.guard.owner.TestAddresses.ranked;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.route.LinkIndex;
import java.util.List;
import java.util.OptionalInt;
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

    private void remote(RankedAddresses addresses) {
        owners.setRemote(ClusterAddresses.EMPTY.with(PeerName.of(2), addresses));
    }

    private List<LinkIndex> users(Address address) {
        return Stream.of(ONE, TWO).filter(port -> owners.mayUse(port, address)).toList();
    }
}
