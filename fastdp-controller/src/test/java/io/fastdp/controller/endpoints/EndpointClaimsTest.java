package io.fastdp.controller.endpoints;

import static io.fastdp.controller.endpoints.TestClaims.endpoints;
import static io.fastdp.controller.endpoints.TestClaims.gone;
import static io.fastdp.controller.endpoints.TestClaims.merged;
import static io.fastdp.controller.endpoints.TestClaims.peer;
import static io.fastdp.controller.endpoints.TestClaims.present;
import static io.fastdp.controller.endpoints.TestClaims.text;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Lists;
import io.fastdp.controller.forwarding.PersistentMap;
import io.fastdp.netlink.MacAddress;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class EndpointClaimsTest {
    private static final int RUNS = 3000;

    /** The version of a claim made at this time of day. */
    private static final long NOW = 1000;

    private static final long AT_NOW = NOW << 16;

    @Test
    void mergingIsCommutative() {
        for (int seed = 0; seed < RUNS; seed++) {
            Random random = new Random(seed);
            List<EndpointClaim> one = TestClaims.random(random, random.nextInt(6));
            List<EndpointClaim> other = TestClaims.random(random, random.nextInt(6));

            EndpointClaims there =
                    EndpointClaims.NONE.merge(one).claims().merge(other).claims();
            EndpointClaims back =
                    EndpointClaims.NONE.merge(other).claims().merge(one).claims();

            assertThat(there).as("seed %d: %s and %s", seed, one, other).isEqualTo(back);
            assertThat(TestClaims.located(there)).isEqualTo(TestClaims.located(back));
        }
    }

    @Test
    void mergingIsAssociativeAndDoesNotDependOnPortions() {
        for (int seed = 0; seed < RUNS; seed++) {
            Random random = new Random(seed);
            List<EndpointClaim> all = TestClaims.random(random, 9);
            EndpointClaims atOnce = EndpointClaims.NONE.merge(all).claims();
            List<EndpointClaim> shuffled = new ArrayList<>(all);
            Collections.shuffle(shuffled, random);
            EndpointClaims left =
                    EndpointClaims.NONE.merge(shuffled.subList(0, 4)).claims();
            EndpointClaims right =
                    EndpointClaims.NONE.merge(shuffled.subList(4, 9)).claims();

            assertThat(left.merge(right.all()).claims())
                    .as("seed %d: %s", seed, all)
                    .isEqualTo(atOnce);
            assertThat(right.merge(left.all()).claims())
                    .as("seed %d: %s", seed, all)
                    .isEqualTo(atOnce);
        }
    }

    @Test
    void mergingTwiceAddsNothing() {
        for (int seed = 0; seed < RUNS; seed++) {
            Random random = new Random(seed);
            List<EndpointClaim> received = TestClaims.random(random, 6);
            EndpointClaims once = EndpointClaims.NONE.merge(received).claims();

            EndpointClaims.Merge again = once.merge(received);

            assertThat(again.news()).as("seed %d: %s", seed, received).isEmpty();
            assertThat(again.claims()).isSameAs(once);
        }
    }

    @Test
    void versionsNeverGoBack() {
        for (int seed = 0; seed < RUNS; seed++) {
            Random random = new Random(seed);
            EndpointClaims before =
                    EndpointClaims.NONE.merge(TestClaims.random(random, 6)).claims();
            EndpointClaims after = before.merge(TestClaims.random(random, 6)).claims();

            for (EndpointClaim old : before.all()) {
                assertThat(after.all())
                        .as("seed %d", seed)
                        .anyMatch(c ->
                                c.key().equals(old.key()) && Long.compareUnsigned(c.version(), old.version()) >= 0);
            }
            assertThat(after.generation()).isGreaterThanOrEqualTo(before.generation());
        }
    }

    @Test
    void theNewestClaimOnAnAddressDecidesWhereItIs() {
        EndpointClaims claims = merged(present(1, 7, 10, "10.0.0.1"), present(2, 7, 11, "10.0.0.2"), present(2, 8, 1));

        assertThat(endpoints(claims)).isEqualTo("""
                7 at 2 10.0.0.2
                8 at 2""");
    }

    @Test
    void ofClaimsWithOneVersionTheLowerPeerNameWins() {
        assertThat(endpoints(merged(present(2, 7, 10), present(1, 7, 10)))).isEqualTo("7 at 1");
    }

    @Test
    void aWithdrawalByTheNewPlaceGivesTheAddressBackToTheOldOne() {
        EndpointClaims claims = merged(present(1, 7, 10), present(2, 7, 11));

        assertThat(endpoints(claims.merge(List.of(gone(2, 7, 12))).claims())).isEqualTo("7 at 1");
    }

    @Test
    void allPeersBreakTiesOfVersionsAlike() {
        EndpointClaim one = present(1, 7, 10, "10.0.0.1");
        EndpointClaim other = present(1, 7, 10, "10.0.0.2");

        assertThat(endpoints(merged(one, other)))
                .isEqualTo(endpoints(merged(other, one)))
                .isEqualTo("7 at 1 10.0.0.2");
    }

    /** Peers of all releases must keep the same claim: they compare {@code fd00:0:0:0:0:0:0:1}, not {@code fd00::1}. */
    @Test
    void tiesBetweenIpv6AddressesAreBrokenByTheirUnshortenedText() {
        EndpointClaim shortened = present(1, 7, 10, "fd00::1");
        EndpointClaim other = present(1, 7, 10, "fd00:1::1");

        assertThat(merged(shortened, other).all()).containsExactly(other);
        assertThat(merged(other, shortened).all()).containsExactly(other);
    }

    @Test
    void aWithdrawalWinsOverAClaimOfTheSameVersion() {
        assertThat(endpoints(merged(gone(1, 7, 10), present(1, 7, 10)))).isEmpty();
        assertThat(endpoints(merged(present(1, 7, 10), gone(1, 7, 10)))).isEmpty();
    }

    @Test
    void anOldClaimThatArrivesLateDoesNotUndoAWithdrawal() {
        EndpointClaims claims =
                merged(present(1, 7, 10)).merge(List.of(gone(1, 7, 11))).claims();

        assertThat(endpoints(claims.merge(List.of(present(1, 7, 10))).claims())).isEmpty();
    }

    @Test
    void peersAreAnnouncingOrDeparted() {
        EndpointClaims claims = merged(present(1, 0, 1), present(2, 0, 1), gone(2, 0, 2), present(3, 7, 1));

        assertThat(claims.announcing()).containsExactly(peer(1));
        assertThat(claims.departed()).containsExactly(peer(2));
        assertThat(endpoints(claims)).isEqualTo("7 at 3");
    }

    @Test
    void anAssertionClaimsPresentEndpointsAndWithdrawsOthers() {
        EndpointClaims claims = merged(present(1, 0, 5), present(1, 7, 5), present(1, 8, 5), present(2, 9, 5));

        List<EndpointClaim> made = claims.claimsToAnnounce(peer(1), wanted(8, 10), OptionalInt.empty(), NOW);

        assertThat(text(made)).isEqualTo("+10 by 1 v" + AT_NOW + "\n-7 by 1 v" + AT_NOW);
        assertThat(endpoints(claims.merge(made).claims())).isEqualTo("""
                10 at 1
                8 at 1
                9 at 2""");
    }

    @Test
    void anUnchangedAssertionIsNotRepeated() {
        EndpointClaims claims = EndpointClaims.NONE;
        claims = claims.merge(claims.claimsToAnnounce(peer(1), wanted(7, 8), OptionalInt.empty(), NOW))
                .claims();

        assertThat(claims.claimsToAnnounce(peer(1), wanted(7, 8), OptionalInt.empty(), NOW + 5000))
                .isEmpty();
    }

    @Test
    void claimsAboutOtherPeersDoNotRenewOurs() {
        EndpointClaims claims = merged(present(1, 0, 5), present(2, 0, 9));

        assertThat(claims.claimsToAnnounce(peer(1), Map.of(), OptionalInt.empty(), NOW))
                .isEmpty();
    }

    @Test
    void withdrawalsLeaveRoomForNewEndpoints() {
        EndpointClaims claims = EndpointClaims.NONE;
        for (int first = 1; first < 3 * EndpointClaims.MAX_CLAIMS_PER_PEER; first += 4096) {
            List<Integer> macs = IntStream.range(first, first + 4096).boxed().toList();

            EndpointClaims.Merge added = claims.merge(Lists.transform(macs, mac -> present(1, mac, 1)));

            assertThat(added.refused()).isEmpty();
            claims = added.claims()
                    .merge(Lists.transform(macs, mac -> gone(1, mac, 2)))
                    .claims();
            assertThat(claims.of(peer(1)))
                    .hasSizeLessThan(EndpointClaims.MAX_CLAIMS_PER_PEER)
                    .allSatisfy((mac, claim) -> assertThat(claim.present()).isFalse());
        }
    }

    @Test
    void theAnnouncedMtuOfAPeerIsLimited() {
        EndpointClaims claims = merged(
                present(1, 0, 5, "0.0.5.170"),
                present(2, 0, 5),
                present(3, 0, 5, "0.0.0.1"),
                present(4, 0, 5, "0.1.0.0"),
                present(5, 0, 5, "255.255.255.255"),
                gone(6, 0, 5),
                present(7, 1, 5, "0.0.5.170"));

        assertThat(claims.mtu(peer(1))).hasValue(1450);
        assertThat(claims.mtu(peer(2))).as("an older agent").isEmpty();
        assertThat(claims.mtu(peer(3))).hasValue(576);
        assertThat(claims.mtu(peer(4))).hasValue(65535);
        assertThat(claims.mtu(peer(5))).hasValue(576);
        assertThat(claims.mtu(peer(6))).isEmpty();
        assertThat(claims.mtu(peer(7))).isEmpty();
        assertThat(endpoints(claims)).as("no container has that address").isEqualTo("1 at 7 0.0.5.170");
    }

    @Test
    void changedIpAddressesMakeANewClaim() {
        EndpointClaims claims = merged(present(1, 0, 5), present(1, 7, 5, "10.0.0.1"));

        List<EndpointClaim> made = claims.claimsToAnnounce(
                peer(1),
                Map.of(TestClaims.mac(7), TestClaims.addresses("10.0.0.1", "10.0.0.2")),
                OptionalInt.empty(),
                NOW);

        assertThat(endpoints(claims.merge(made).claims())).isEqualTo("7 at 1 10.0.0.1 10.0.0.2");
    }

    @Test
    void anAddressThatMovesHereOutranksTheOldClaimEvenIfOurClockIsBehind() {
        long ahead = (NOW + 60_000) << 16;
        EndpointClaims claims = merged(present(2, 7, ahead), present(1, 0, 1));

        List<EndpointClaim> made = claims.claimsToAnnounce(peer(1), wanted(7), OptionalInt.empty(), NOW);

        assertThat(text(made)).isEqualTo("+7 by 1 v" + (ahead + 1));
        assertThat(endpoints(claims.merge(made).claims())).isEqualTo("7 at 1");
    }

    @Test
    void aFarewellWithdrawsEverythingIncludingThePeer() {
        EndpointClaims claims = merged(present(1, 0, 5), present(1, 7, 5), gone(1, 8, 5), present(2, 9, 5));

        EndpointClaims after = claims.merge(claims.withdrawAll(peer(1), NOW)).claims();

        assertThat(endpoints(after)).isEqualTo("9 at 2");
        assertThat(after.departed()).containsExactly(peer(1));
    }

    @Test
    void oldWithdrawalsAreForgotten() {
        EndpointClaims claims = merged(gone(1, 7, AT_NOW), present(1, 8, AT_NOW));
        long just = NOW + EndpointClaims.WITHDRAWAL_RETENTION.toMillis();

        assertThat(claims.without(p -> false, just)).isSameAs(claims);
        assertThat(text(claims.without(p -> false, just + 1).all())).isEqualTo("+8 by 1 v" + AT_NOW);
    }

    @Test
    void oldClaimsOfUnknownPeersAreForgotten() {
        EndpointClaims claims = merged(present(1, 7, AT_NOW), present(2, 8, AT_NOW));
        long later = NOW + EndpointClaims.CLAIM_RETENTION.toMillis();

        assertThat(claims.without(p -> p.equals(peer(1)), later)).isSameAs(claims);
        assertThat(endpoints(claims.without(p -> p.equals(peer(1)), later + 1))).isEqualTo("8 at 2");
        assertThat(claims.without(p -> false, NOW + Duration.ofDays(100).toMillis()))
                .isSameAs(claims);
    }

    @Test
    void aPeerMayClaimSoManyAddressesAndNoMoreUntilItWithdrawsOne() {
        List<EndpointClaim> received = new ArrayList<>();
        for (int i = 1; i <= EndpointClaims.MAX_CLAIMS_PER_PEER; i++) {
            received.add(present(1, i, AT_NOW));
        }
        EndpointClaims full = EndpointClaims.NONE.merge(received).claims();
        List<EndpointClaim> more =
                List.of(gone(1, 1, AT_NOW + 1), present(1, 99_999, AT_NOW), present(2, 99_999, AT_NOW));

        EndpointClaims.Merge merge = full.merge(more);

        assertThat(merge.news()).containsExactly(more.get(0), more.get(2));
        assertThat(merge.claims().merge(more).news()).containsExactly(more.get(1));
    }

    @Test
    @Tag("slow")
    void theNumberOfAllClaimsIsLimited() {
        List<EndpointClaim> received = new ArrayList<>();
        for (int i = 0; i < EndpointClaims.MAX_CLAIMS + 3; i++) {
            received.add(present(1 + i % 17, 1 + i, 1));
        }

        EndpointClaims full = EndpointClaims.NONE.merge(received).claims();

        assertThat(full.all()).hasSize(EndpointClaims.MAX_CLAIMS);
        assertThat(Arrays.deepEquals(
                        ClaimCodec.encode(full.all()).toArray(),
                        ClaimCodec.encode(List.copyOf(full.all())).toArray()))
                .as("whether stored claims are sent like decoded ones")
                .isTrue();
        assertThat(full.merge(received).news()).isEmpty();
        assertThat(full.merge(received).refused()).hasSize(3);
        assertThat(full.mergeOwn(List.of(present(99, 1, 1))).news()).hasSize(1);
    }

    @Test
    @Tag("slow")
    void remoteEndpointsAgreeWithAModelWhileClaimsComeAndExpire() {
        for (int seed = 0; seed < RUNS / 10; seed++) {
            Random random = new Random(seed);
            EndpointClaims claims = EndpointClaims.NONE;
            RemoteEndpoints remote = RemoteEndpoints.NONE;
            for (int step = 0; step < 10; step++) {
                RemoteEndpoints before = remote;
                claims = random.nextInt(4) == 0
                        ? claims.without(
                                peer -> peer.value() % 2 == 0,
                                Duration.ofDays(1).toMillis())
                        : claims.merge(TestClaims.random(random, 4)).claims();

                remote = remote.with(claims, peer(1));

                Map<MacAddress, Endpoint> expected = newestElsewhere(claims);
                assertThat(new HashMap<>(remote)).as("seed %d", seed).isEqualTo(expected);
                assertThat(remote.size()).as("seed %d", seed).isEqualTo(expected.size());
                Set<MacAddress> changed = new HashSet<>();
                PersistentMap.addChanged(before, expected, changed);
                assertThat(remote.changedSince(before)).as("seed %d", seed).isEqualTo(changed);
            }
        }
    }

    private static Map<MacAddress, Endpoint> newestElsewhere(EndpointClaims claims) {
        Map<MacAddress, Endpoint> newest = new HashMap<>();
        claims.all().stream()
                .filter(claim -> claim.present() && !claim.isAboutPeer())
                .sorted(Comparator.comparing(EndpointClaim::version, Long::compareUnsigned)
                        .thenComparing(EndpointClaim::peer, Comparator.reverseOrder()))
                .forEach(claim -> newest.put(claim.mac(), new Endpoint(claim.mac(), claim.peer(), claim.addresses())));
        newest.values().removeIf(endpoint -> endpoint.peer().equals(peer(1)));
        return newest;
    }

    @Test
    void mergingLeavesEarlierValuesUnchanged() {
        EndpointClaims first = merged(present(1, 7, 5), present(2, 8, 5));

        EndpointClaims second =
                first.merge(List.of(present(1, 9, 5), gone(1, 7, 6))).claims();
        second.merge(List.of(present(1, 10, 5)));

        assertThat(text(first.all())).isEqualTo("+7 by 1 v5\n+8 by 2 v5");
        assertThat(text(second.all())).isEqualTo("+8 by 2 v5\n+9 by 1 v5\n-7 by 1 v6");
        assertThat(second.generation()).isEqualTo(first.generation() + 1);
    }

    private static Map<MacAddress, ImmutableSet<InetAddress>> wanted(int... macs) {
        Map<MacAddress, ImmutableSet<InetAddress>> wanted = new HashMap<>();
        for (int mac : macs) {
            wanted.put(TestClaims.mac(mac), ImmutableSet.of());
        }
        return wanted;
    }
}
