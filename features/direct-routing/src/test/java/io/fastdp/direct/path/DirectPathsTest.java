package io.fastdp.direct.path;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.direct.path.DirectPaths.Neighbour;
import io.fastdp.direct.path.Probe.Digests;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.LinkIndex;
import java.net.Inet4Address;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DirectPathsTest {
    private static final PeerName PEER = PeerName.of(2);
    private static final PathId PATH = new PathId(PEER, false);
    private static final long TOKEN = 11;
    private static final Inet4Address OWN = Cidr.parseAddress("10.32.0.1");
    private static final Inet4Address THEIRS = Cidr.parseAddress("10.40.0.1");
    private static final Optional<Segment> SEGMENT =
            Optional.of(new Segment(new LinkIndex(2), "eth0", MacAddress.of(1)));
    private static final Neighbour NEIGHBOUR = new Neighbour(1, false, false, SEGMENT);
    private static final Offer OFFER = new Offer(22, MacAddress.of(2), THEIRS, true, false, true);
    private static final Digests THEIR_DIGESTS = new Digests(1, 2);
    private static final Digests OUR_DIGESTS = new Digests(3, 4);
    private static final Probe PROBE = new Probe(THEIRS, OWN, false, TOKEN, 5, THEIR_DIGESTS, Probe.Kind.ORDINARY);

    private final DirectPaths paths = new DirectPaths(SimulatedSegment.RANGES, OWN, TOKEN);

    private void agree() {
        paths.connected(Map.of(PEER, NEIGHBOUR));
        paths.offered(PEER, OFFER);
    }

    private Optional<Probe> received(Probe probe) {
        return paths.received(probe, peer -> OUR_DIGESTS);
    }

    private List<TunnelReason> reasons() {
        return paths.states().stream()
                .map(state -> state.tunnelled().orElseThrow())
                .toList();
    }

    @Test
    void onlyTheVersionsOfBothNodesAreAgreed() {
        agree();

        assertThat(paths.agreed())
                .containsOnly(Map.entry(PATH, new Agreement(SEGMENT.orElseThrow(), OFFER.mac(), THEIRS)));
        assertThat(reasons()).containsExactly(TunnelReason.PROBING, TunnelReason.NOT_OFFERED);
    }

    @ParameterizedTest
    @CsvSource({"true, true, ENCRYPTED", "false, true, HOST_IPSEC", "false, false, OTHER_SEGMENT"})
    void unsuitablePeerGetsNoOfferAndNoAgreement(boolean encrypted, boolean hostIpsec, TunnelReason reason) {
        paths.connected(Map.of(PEER, new Neighbour(1, encrypted, hostIpsec, hostIpsec ? SEGMENT : Optional.empty())));

        paths.offered(PEER, OFFER);

        assertThat(paths.offers(Duration.ZERO)).isEmpty();
        assertThat(paths.agreed()).isEmpty();
        assertThat(reasons()).containsOnly(reason);
    }

    @Test
    void provenPathHasThePeersLatestDigestsAndIsProbedEarlyOnRequest() {
        agree();
        Duration now = Duration.ZERO;
        for (int proof = 0; proof < PathMonitor.PROOFS; proof++) {
            now = now.plus(DirectPaths.TICK);
            for (Probe sent : paths.probes(now, peer -> OUR_DIGESTS)) {
                received(new Probe(THEIRS, OWN, true, TOKEN, sent.sequence(), THEIR_DIGESTS, sent.kind()));
            }
        }
        assertThat(paths.direct()).containsOnly(Map.entry(PATH, THEIR_DIGESTS));
        long revision = paths.revision();

        received(new Probe(THEIRS, OWN, false, TOKEN, 9, new Digests(5, 2), Probe.Kind.ORDINARY));

        assertThat(paths.direct()).containsOnly(Map.entry(PATH, new Digests(5, 2)));
        assertThat(paths.revision()).isGreaterThan(revision);
        assertThat(paths.probes(now.plusSeconds(1), peer -> OUR_DIGESTS)).isEmpty();
        paths.refresh(PATH);
        assertThat(paths.probes(now.plusSeconds(1), peer -> OUR_DIGESTS))
                .extracting(Probe::digests)
                .containsExactly(OUR_DIGESTS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void segmentOfAPeerWithoutAnAgreementIsReported(boolean encrypted) {
        long before = paths.revision();

        paths.connected(Map.of(PEER, new Neighbour(1, encrypted, false, SEGMENT)));

        assertThat(paths.segments()).containsExactly(SEGMENT.orElseThrow());
        assertThat(paths.revision()).isGreaterThan(before);
    }

    @Test
    void offerOfAPeerWithoutAConnectionIsIgnored() {
        paths.offered(PEER, OFFER);

        assertThat(paths.agreed()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"192.168.0.1", "10.32.0.1"})
    void offerOfAForeignOrOurOwnAddressIsIgnored(String address) {
        paths.connected(Map.of(PEER, NEIGHBOUR));

        paths.offered(PEER, new Offer(22, OFFER.mac(), Cidr.parseAddress(address), true, true, true));

        assertThat(reasons()).startsWith(TunnelReason.NOT_OFFERED);
    }

    @Test
    void agreementEndsWithItsConnection() {
        agree();

        paths.connected(Map.of(PEER, new Neighbour(2, false, false, SEGMENT)));

        assertThat(paths.agreed()).isEmpty();
        assertThat(received(PROBE)).isEmpty();
    }

    @Test
    void silentPeerIsAskedWithBackoff() {
        paths.connected(Map.of(PEER, NEIGHBOUR));

        assertThat(IntStream.range(0, 400)
                        .filter(second ->
                                !paths.offers(Duration.ofSeconds(second)).isEmpty()))
                .containsExactly(0, 2, 6, 14, 30, 62, 126, 246, 366);
    }

    @Test
    void replyToAnOfferAsksForNoReply() {
        paths.connected(Map.of(PEER, NEIGHBOUR));
        paths.offers(Duration.ZERO);

        paths.offered(PEER, OFFER);

        assertThat(paths.offers(DirectPaths.TICK))
                .containsOnly(Map.entry(PEER, new Offer(TOKEN, MacAddress.of(1), OWN, true, true, false)));
        assertThat(paths.offers(DirectPaths.TICK.multipliedBy(2))).isEmpty();
    }

    @Test
    void offerIsRepeatedWhileNoProbeIsAnswered() {
        agree();
        paths.offers(Duration.ZERO);

        assertThat(paths.offers(Duration.ofSeconds(2)))
                .containsOnly(Map.entry(PEER, new Offer(TOKEN, MacAddress.of(1), OWN, true, true, true)));
    }

    @Test
    void onlyProbesOfAgreedPeersWithOurTokenAreAnswered() {
        agree();

        assertThat(received(PROBE))
                .contains(new Probe(OWN, THEIRS, true, OFFER.token(), 5, OUR_DIGESTS, Probe.Kind.ORDINARY));
        assertThat(received(new Probe(THEIRS, OWN, false, TOKEN + 1, 5, THEIR_DIGESTS, Probe.Kind.ORDINARY)))
                .isEmpty();
        assertThat(received(new Probe(
                        Cidr.parseAddress("10.40.0.2"), OWN, false, TOKEN, 5, THEIR_DIGESTS, Probe.Kind.ORDINARY)))
                .isEmpty();
        assertThat(received(new Probe(THEIRS, OWN, true, TOKEN, 5, THEIR_DIGESTS, Probe.Kind.ORDINARY)))
                .isEmpty();
    }

    @Test
    void peerKeepsItsProbeAddressWhenADuplicateLeaves() {
        PeerName duplicate = PeerName.of(3);
        agree();
        paths.connected(Map.of(PEER, NEIGHBOUR, duplicate, NEIGHBOUR));
        paths.offered(duplicate, new Offer(33, MacAddress.of(3), THEIRS, true, true, false));

        paths.connected(Map.of(PEER, NEIGHBOUR));

        assertThat(received(PROBE).map(Probe::token)).contains(OFFER.token());
    }

    @Test
    void pathsAreIdleOnlyWhileNoProbeIsDueBeforeTheNextTick() {
        agree();
        int idleTicks = 0;

        for (Duration now = Duration.ZERO; now.toSeconds() < 30; now = now.plus(DirectPaths.TICK)) {
            for (Probe sent : paths.probes(now, peer -> OUR_DIGESTS)) {
                assertThat(paths.isIdle(now)).isFalse();
                received(new Probe(THEIRS, OWN, true, TOKEN, sent.sequence(), THEIR_DIGESTS, sent.kind()));
            }
            if (paths.isIdle(now)) {
                idleTicks++;
                assertThat(paths.probes(now.plus(DirectPaths.IDLE_TICK), peer -> OUR_DIGESTS))
                        .isEmpty();
            }
        }
        assertThat(idleTicks).isGreaterThan(100);

        paths.used(PATH, Duration.ofSeconds(24));
        assertThat(paths.isIdle(Duration.ofSeconds(24))).isFalse();
    }
}
