package io.fastdp.guard.table;

import static io.fastdp.guard.owner.TestAddresses.address;
import static io.fastdp.guard.owner.TestAddresses.ranked;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.guard.owner.Address;
import io.fastdp.guard.owner.ClusterAddresses;
import io.fastdp.guard.owner.RankedAddresses;
import io.fastdp.guard.owner.Reservation;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.KernelAccess;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Writes the table on the real kernel. The end-to-end tests send frames through it. */
class GuardTableKernelTest {
    private static final TableName NAME = new TableName(NftFamily.BRIDGE, "fastdp-sources");
    private static final TableChanges TABLE = new TableChanges(NAME);
    private static final NftSet OWNED = GuardRules.owned(Address.Kind.IPV4);

    private NetworkNamespace namespace;
    private NftNetlink nft;
    private GuardTable table;

    @BeforeEach
    void open() throws IOException {
        KernelAccess.requireRoot();
        namespace = NetworkNamespace.create();
        nft = NftNetlink.open(namespace.kernel());
        table = new GuardTable(namespace.kernel(), NftFamily.BRIDGE);
    }

    @AfterEach
    void close() {
        if (table != null) {
            table.close();
            nft.close();
            namespace.close();
        }
    }

    @Test
    void anAddressStaysOwnedWhileAnyNodeHoldsIt() throws IOException {
        table.write(
                content(ranked(1, "10.32.0.1", "10.32.0.2"), ranked(2, "10.32.0.1")), Set.of(Hook.Bridge.PREROUTING));

        table.write(content(RankedAddresses.EMPTY, ranked(2, "10.32.0.1")), Set.of(Hook.Bridge.PREROUTING));

        assertThat(owned()).containsExactly(address("10.32.0.1"));
        assertThat(table.repair()).isFalse();
    }

    @Test
    void theNextAgentReconcilesALargeTable() throws IOException {
        table.write(content(range(0, 5000), RankedAddresses.EMPTY), Set.of(Hook.Bridge.PREROUTING));

        try (GuardTable next = new GuardTable(namespace.kernel(), NftFamily.BRIDGE)) {
            next.write(content(range(2500, 7500), RankedAddresses.EMPTY), Set.of(Hook.Bridge.PREROUTING));
        }

        assertThat(RankedAddresses.of(owned(), 1)).isEqualTo(range(2500, 7500));
    }

    @Test
    void aTableWithSetsOfOtherTypesIsReplaced() throws IOException {
        nft.commit(List.of(TABLE.addTable(), TABLE.addSet(NftSet.of(OWNED.name(), FieldType.IPV6_ADDRESS))));

        table.write(content(ranked(1, "10.32.0.1"), RankedAddresses.EMPTY), Set.of(Hook.Bridge.PREROUTING));

        assertThat(owned()).containsExactly(address("10.32.0.1"));
    }

    @Test
    void aFlushedChainIsRestored() throws IOException {
        table.write(content(RankedAddresses.EMPTY, RankedAddresses.EMPTY), Set.of(Hook.Bridge.PREROUTING));
        Object rules = nft.rules(NAME);
        nft.commit(List.of(TABLE.flushChain("check")));

        assertThat(table.repair()).isTrue();

        assertThat(nft.rules(NAME)).isEqualTo(rules);
    }

    @Test
    void theChainsOfAReservationComeAndGo() throws IOException {
        GuardTable.Content plain = content(RankedAddresses.EMPTY, RankedAddresses.EMPTY);
        Reservation reservation = Reservation.of(
                Cidr.parse("10.47.0.0/16"),
                Map.of(new LinkIndex(7), List.of(Cidr.parse("10.47.0.8/29"))),
                Optional.of(new Ipv6Range(IpPrefix.parse("fd00::/96"), false, true)));

        table.write(new GuardTable.Content(Map.of(), plain.owned(), reservation), Set.of(Hook.Bridge.PREROUTING));
        assertThat(nft.rules(NAME).keySet())
                .filteredOn(chain -> chain.startsWith("reserved-"))
                .hasSize(5);
        assertThat(table.repair()).isFalse();

        table.write(plain, Set.of(Hook.Bridge.PREROUTING));
        assertThat(nft.rules(NAME).keySet()).noneMatch(chain -> chain.startsWith("reserved-"));
    }

    @Test
    void permittedAddressesFollowNewChangedAndRemovedPorts() throws IOException {
        LinkIndex one = new LinkIndex(7);
        LinkIndex other = new LinkIndex(8);
        for (Map<LinkIndex, Set<Address>> permitted : List.of(
                Map.of(one, range(0, 2).addresses()),
                Map.of(one, range(1, 3).addresses(), other, range(3, 4).addresses()),
                Map.of(other, range(3, 4).addresses()))) {
            table.write(new GuardTable.Content(permitted, ClusterAddresses.EMPTY, Reservation.NONE), Set.of());

            assertThat(nft.elements(NAME, GuardRules.permitted(Address.Kind.IPV4)))
                    .map(each -> PortAddress.of(each.first(), Address.Kind.IPV4))
                    .containsExactlyInAnyOrderElementsOf(permitted.entrySet().stream()
                            .flatMap(port -> port.getValue().stream().map(each -> new PortAddress(port.getKey(), each)))
                            .toList());
        }
    }

    private List<Address> owned() throws IOException {
        return nft.elements(NAME, OWNED).stream()
                .map(each -> Address.of(each.first().octets()))
                .toList();
    }

    private static RankedAddresses range(int first, int end) {
        return RankedAddresses.of(
                IntStream.range(first, end)
                        .mapToObj(i -> Address.of(InetAddresses.fromInteger(0x0a200000 + i)))
                        .toList(),
                1);
    }

    private static GuardTable.Content content(RankedAddresses one, RankedAddresses other) {
        return new GuardTable.Content(
                Map.of(),
                ClusterAddresses.EMPTY.with(PeerName.of(1), one).with(PeerName.of(2), other),
                Reservation.NONE);
    }
}
