package io.fastdp.direct.path;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.direct.path.DirectPaths.Neighbour;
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
    private static final Optional<Segment> IPV4_ONLY =
            Optional.of(new Segment(new LinkIndex(2), "eth0", MacAddress.of(1), true, false));
    private static final Neighbour NEIGHBOUR = new Neighbour(1, false, IPV4_ONLY);
    private static final Offer OFFER = new Offer(22, MacAddress.of(2), THEIRS, true, true, true);
    private static final Probe PROBE = new Probe(THEIRS, OWN, false, TOKEN, 5);

    private final DirectPaths paths = new DirectPaths(SimulatedSegment.RANGES, OWN, TOKEN);

    private void agree() {
        paths.connected(Map.of(PEER, NEIGHBOUR));
        paths.offered(PEER, OFFER);
    }

    private List<TunnelReason> reasons() {
        return paths.states().stream()
                .map(state -> state.tunnelled().orElseThrow())
                .toList();
    }

    @Test
    void onlyForwardedVersionsAreAgreed() {
        agree();

        assertThat(paths.agreed())
                .containsOnly(Map.entry(PATH, new Agreement(IPV4_ONLY.orElseThrow(), OFFER.mac(), THEIRS)));
        assertThat(reasons()).containsExactly(TunnelReason.PROBING, TunnelReason.FORWARDING_OFF);
    }

    @ParameterizedTest
    @CsvSource({"true, ENCRYPTED", "false, OTHER_SEGMENT"})
    void unsuitablePeerGetsNoOfferAndNoAgreement(boolean encrypted, TunnelReason reason) {
        paths.connected(Map.of(PEER, new Neighbour(1, encrypted, encrypted ? IPV4_ONLY : Optional.empty())));

        paths.offered(PEER, OFFER);

        assertThat(paths.offers(Duration.ZERO)).isEmpty();
        assertThat(paths.agreed()).isEmpty();
        assertThat(reasons()).containsOnly(reason);
    }

    @Test
    void versionThatThePeerDoesNotForwardIsNotOffered() {
        agree();

        paths.offered(PEER, new Offer(22, OFFER.mac(), THEIRS, false, true, true));

        assertThat(paths.agreed()).isEmpty();
        assertThat(reasons()).startsWith(TunnelReason.NOT_OFFERED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void segmentOfAPeerWithoutAnAgreementIsReported(boolean encrypted) {
        long before = paths.revision();

        paths.connected(Map.of(PEER, new Neighbour(1, encrypted, IPV4_ONLY)));

        assertThat(paths.segments()).containsExactly(IPV4_ONLY.orElseThrow());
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

        paths.connected(Map.of(PEER, new Neighbour(2, false, IPV4_ONLY)));

        assertThat(paths.agreed()).isEmpty();
        assertThat(paths.received(PROBE)).isEmpty();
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
                .containsOnly(Map.entry(PEER, new Offer(TOKEN, MacAddress.of(1), OWN, true, false, false)));
        assertThat(paths.offers(DirectPaths.TICK.multipliedBy(2))).isEmpty();
    }

    @Test
    void offerIsRepeatedWhileNoProbeIsAnswered() {
        agree();
        paths.offers(Duration.ZERO);

        assertThat(paths.offers(Duration.ofSeconds(2)))
                .containsOnly(Map.entry(PEER, new Offer(TOKEN, MacAddress.of(1), OWN, true, false, true)));
    }

    @Test
    void onlyProbesOfAgreedPeersWithOurTokenAreAnswered() {
        agree();

        assertThat(paths.received(PROBE)).contains(new Probe(OWN, THEIRS, true, OFFER.token(), 5));
        assertThat(paths.received(new Probe(THEIRS, OWN, false, TOKEN + 1, 5))).isEmpty();
        assertThat(paths.received(new Probe(Cidr.parseAddress("10.40.0.2"), OWN, false, TOKEN, 5)))
                .isEmpty();
        assertThat(paths.received(new Probe(THEIRS, OWN, true, TOKEN, 5))).isEmpty();
    }

    @Test
    void peerKeepsItsProbeAddressWhenADuplicateLeaves() {
        PeerName duplicate = PeerName.of(3);
        agree();
        paths.connected(Map.of(PEER, NEIGHBOUR, duplicate, NEIGHBOUR));
        paths.offered(duplicate, new Offer(33, MacAddress.of(3), THEIRS, true, true, false));

        paths.connected(Map.of(PEER, NEIGHBOUR));

        assertThat(paths.received(PROBE).map(Probe::token)).contains(OFFER.token());
    }
}
