package io.fastdp.direct.path;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.endpoints.EndpointClaim;
import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.controller.forwarding.EndpointTable;
import io.fastdp.controller.forwarding.LocalEndpoint;
import io.fastdp.direct.path.DestinationPlanner.Changes;
import io.fastdp.direct.path.DestinationPlanner.PeerRoute;
import io.fastdp.direct.path.DestinationPlanner.Receiver;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.IpPrefix;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DestinationPlannerTest {
    private static final PeerName A = PeerName.of(0xa);
    private static final PeerName B = PeerName.of(0xb);
    private static final PeerName C = PeerName.of(0xc);
    private static final PathId TO_A = new PathId(A, false);
    private static final PathId TO_B = new PathId(B, false);
    private static final PathId TO_A_IPV6 = new PathId(A, true);
    /** The address 10.32.0.0. */
    private static final long START = 0x0a200000L;

    private final DestinationPlanner planner = new DestinationPlanner(SimulatedSegment.RANGES);
    /** The receivers after all changes so far, as the kernel would have them. */
    private final Set<Receiver> receivers = new HashSet<>();

    private EndpointTable table = EndpointTable.EMPTY;
    private List<OwnedRange> ring =
            List.of(new OwnedRange(START, START + 255, A), new OwnedRange(START + 256, START + 1023, B));
    private Set<PathId> agreed = Set.of(TO_A, TO_B, TO_A_IPV6);
    private Set<PathId> direct = agreed;
    private long version;

    private static ImmutableSet<InetAddress> addresses(String... texts) {
        return Arrays.stream(texts).map(InetAddresses::forString).collect(ImmutableSet.toImmutableSet());
    }

    private static Receiver receiver(PathId path, long mac, String address) {
        return new Receiver(path, MacAddress.of(mac), InetAddresses.forString(address));
    }

    private static PeerRoute route(PathId path, String prefix) {
        return new PeerRoute(path, IpPrefix.parse(prefix));
    }

    /** Claims a MAC address for a peer, or withdraws the claim if there are no IP addresses. */
    private void claim(PeerName peer, long number, String... addresses) {
        MacAddress mac = MacAddress.of(number);
        EndpointClaims claims = table.claims()
                .merge(List.of(new EndpointClaim(peer, mac, ++version, addresses.length > 0, addresses(addresses))))
                .claims();
        table = new EndpointTable(
                claims,
                table.remote()
                        .with(
                                Set.of(mac),
                                key -> Optional.ofNullable(
                                        claims.endpoints(Set.of(key)).get(key))),
                table.announcing(),
                table.departed(),
                table.local(),
                table.yielded());
    }

    private void attachLocally(String... addresses) {
        table = new EndpointTable(
                table.claims(),
                table.remote(),
                table.announcing(),
                table.departed(),
                ImmutableMap.of(
                        MacAddress.of(999), new LocalEndpoint(addresses(addresses), LocalEndpoint.Origin.ATTACHED)),
                table.yielded());
    }

    private Changes update() {
        Changes changes = planner.update(table, ring, agreed, direct);
        changes.removed()
                .forEach(each -> assertThat(receivers.remove(each))
                        .as("%s was present", each)
                        .isTrue());
        changes.added()
                .forEach(each -> assertThat(receivers.add(each))
                        .as("%s was absent", each)
                        .isTrue());
        return changes;
    }

    @Test
    void containersInTheRangeOfTheirNodeShareARoute() {
        claim(A, 101, "10.32.0.1");
        update();

        claim(A, 102, "10.32.0.200");

        assertThat(update()).isEqualTo(new Changes(List.of(), List.of(receiver(TO_A, 102, "10.32.0.200")), false));
        assertThat(planner.routes()).containsExactly(route(TO_A, "10.32.0.0/24"));
    }

    @Test
    void unalignedRangeIsRoutedByItsLargestBlocks() {
        claim(B, 101, "10.32.1.1", "10.32.3.1");

        update();

        assertThat(planner.routes()).containsOnly(route(TO_B, "10.32.1.0/24"), route(TO_B, "10.32.2.0/23"));
    }

    @Test
    void routeEndsWithItsLastContainer() {
        claim(A, 101, "10.32.0.1");
        claim(A, 102, "10.32.0.2");
        update();

        claim(A, 101);
        assertThat(update().routesChanged()).isFalse();

        claim(A, 102);
        assertThat(update().routesChanged()).isTrue();
        assertThat(planner.routes()).isEmpty();
    }

    @Test
    void movedContainerGetsAHostRoute() {
        claim(A, 101, "10.32.0.1");
        update();

        claim(B, 101, "10.32.0.1");

        assertThat(update())
                .isEqualTo(new Changes(
                        List.of(receiver(TO_A, 101, "10.32.0.1")), List.of(receiver(TO_B, 101, "10.32.0.1")), true));
        assertThat(planner.routes()).containsExactly(route(TO_B, "10.32.0.1/32"));
    }

    @Test
    void changeOfTheRingChangesOnlyRoutes() {
        claim(A, 101, "10.32.0.1");
        update();

        ring = List.of();

        assertThat(update()).isEqualTo(new Changes(List.of(), List.of(), true));
        assertThat(planner.routes()).containsExactly(route(TO_A, "10.32.0.1/32"));
    }

    @Test
    void duplicateAddressKeepsTheTunnelUntilOneClaimEnds() {
        claim(A, 101, "10.32.0.1");
        claim(B, 102, "10.32.0.1");
        update();
        assertThat(receivers).isEmpty();

        claim(A, 101);
        update();
        assertThat(receivers).containsExactly(receiver(TO_B, 102, "10.32.0.1"));
    }

    @Test
    void addressThatIsAlsoLocalKeepsTheTunnel() {
        claim(A, 101, "10.32.0.1");
        update();

        attachLocally("10.32.0.1");
        update();

        assertThat(receivers).isEmpty();
    }

    @Test
    void bridgesForeignAddressesAndPeersWithoutAgreementKeepTheTunnel() {
        claim(A, A.value(), "10.32.0.1");
        claim(A, 101, "192.168.0.1", "fd01::a20:2", "fd00::c0a8:1", "fe80::1");
        claim(C, 102, "10.32.0.3");

        update();

        assertThat(receivers).isEmpty();
        assertThat(planner.routes()).isEmpty();
    }

    @Test
    void failedPathLosesItsReceiversAndKeepsItsRoutes() {
        claim(A, 101, "10.32.0.1");
        update();

        direct = Set.of();

        assertThat(update()).isEqualTo(new Changes(List.of(receiver(TO_A, 101, "10.32.0.1")), List.of(), false));
    }

    @Test
    void ipv6HasItsOwnPathAndTheDerivedPrefix() {
        claim(A, 101, "10.32.0.1", "fd00::a20:1");
        direct = Set.of(TO_A_IPV6);

        update();

        assertThat(receivers).containsExactly(receiver(TO_A_IPV6, 101, "fd00::a20:1"));
        assertThat(planner.routes()).containsOnly(route(TO_A, "10.32.0.0/24"), route(TO_A_IPV6, "fd00::a20:0/120"));
    }

    @Test
    void incrementalPlanEqualsAFreshOneAndRoutesEachReceiverToItsPeer() {
        Random random = new Random(1);
        int checked = 0;
        for (int step = 0; step < 1000; step++) {
            Set<PeerRoute> before = Set.copyOf(planner.routes());
            IntStream.rangeClosed(0, random.nextInt(3)).forEach(each -> changeAtRandom(random));

            Changes changes = update();

            DestinationPlanner fresh = new DestinationPlanner(SimulatedSegment.RANGES);
            assertThat(receivers)
                    .isEqualTo(
                            Set.copyOf(fresh.update(table, ring, agreed, direct).added()));
            assertThat(planner.routes()).isEqualTo(fresh.routes());
            assertThat(changes.routesChanged() || before.equals(planner.routes()))
                    .isTrue();
            assertThat(planner.routes().stream().map(PeerRoute::prefix)).doesNotHaveDuplicates();
            for (Receiver each : receivers) {
                assertThat(longestMatch(each.address())).contains(each.path());
                checked++;
            }
        }
        assertThat(checked).isGreaterThan(1000);
    }

    private Optional<PathId> longestMatch(InetAddress address) {
        return planner.routes().stream()
                .filter(route -> route.prefix().contains(address))
                .max(Comparator.comparingInt(route -> route.prefix().length()))
                .map(PeerRoute::path);
    }

    private void changeAtRandom(Random random) {
        List<PeerName> peers = List.of(A, B, C);
        int host = random.nextInt(32);
        String[] addresses = {"10.32.0." + host, "fd00::a20:" + Integer.toHexString(host)};
        switch (random.nextInt(8)) {
            case 0 -> attachLocally(addresses);
            case 1 -> {
                long split = START + host;
                ring = List.of(
                        new OwnedRange(START, split, peers.get(random.nextInt(3))),
                        new OwnedRange(split + 1, START + 40, peers.get(random.nextInt(3))));
            }
            case 2 -> {
                agreed = peers.stream()
                        .flatMap(peer -> List.of(new PathId(peer, false), new PathId(peer, true)).stream())
                        .filter(path -> random.nextInt(4) > 0)
                        .collect(Collectors.toSet());
                direct = agreed.stream().filter(path -> random.nextInt(4) > 0).collect(Collectors.toSet());
            }
            default ->
                claim(
                        peers.get(random.nextInt(3)),
                        100 + random.nextInt(12),
                        Arrays.copyOf(addresses, random.nextInt(3)));
        }
    }
}
