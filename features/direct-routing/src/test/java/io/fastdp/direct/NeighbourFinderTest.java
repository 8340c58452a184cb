package io.fastdp.direct;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.config.MeshOptions;
import io.fastdp.controller.config.Secret;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.controller.forwarding.path.NeighbourPaths;
import io.fastdp.controller.forwarding.path.SleeveState;
import io.fastdp.controller.forwarding.path.VxlanPath;
import io.fastdp.direct.path.DirectPaths.Neighbour;
import io.fastdp.direct.path.Segment;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NeighbourFinderTest {
    private static final PeerName PEER = PeerName.of(2);
    private static final Optional<Segment> SEGMENT =
            Optional.of(new Segment(new LinkIndex(2), "eth0", MacAddress.of(1)));

    private int lookups;

    private static NeighbourFinder finder(boolean password, String... trusted) {
        return new NeighbourFinder(
                new MeshOptions(
                        Optional.empty(),
                        6783,
                        password ? Optional.of(Secret.of("secret")) : Optional.empty(),
                        Optional.empty(),
                        Arrays.stream(trusted).map(IpPrefix::parse).toList(),
                        List.of(),
                        Optional.empty(),
                        Duration.ofHours(1),
                        2,
                        new MeshOptions.Targets(List.of(), false, true, 0)),
                tunnel -> false);
    }

    private static NeighbourConnection prepared(long number, String address) {
        VxlanPath path =
                new VxlanPath(PEER, InetAddresses.forString("192.0.2.1"), InetAddresses.forString(address), 6784);
        return NeighbourConnection.prepared(number, number, new PeerId(PEER, "peer"), Optional.empty(), path);
    }

    private static NeighbourConnection confirmed(long number, String address) {
        return prepared(number, address).confirm(Duration.ZERO);
    }

    private Map<PeerName, Neighbour> find(NeighbourFinder finder, NeighbourConnection... connections)
            throws IOException {
        NeighbourPaths links = NeighbourPaths.NONE;
        for (NeighbourConnection connection : connections) {
            links = links.with(connection);
        }
        return finder.find(links, address -> {
            lookups++;
            return SEGMENT;
        });
    }

    @ParameterizedTest
    @CsvSource({"false, 198.51.100.2, false", "true, 198.51.100.2, true", "true, 192.0.2.2, false"})
    void passwordRequiresEncryptionOutsideTheTrustedSubnets(boolean password, String address, boolean encrypted)
            throws IOException {
        assertThat(find(finder(password, "192.0.2.0/24"), confirmed(1, address)))
                .containsOnly(Map.entry(PEER, new Neighbour(1, encrypted, false, SEGMENT)));
    }

    @Test
    void passwordWithoutTrustedSubnetsRequiresEncryptionEverywhere() throws IOException {
        assertThat(find(finder(true), confirmed(1, "192.0.2.2")).get(PEER).encrypted())
                .isTrue();
    }

    @Test
    void encryptionThatOnlyThePeerDemandsCountsToo() throws IOException {
        NeighbourConnection connection = confirmed(1, "192.0.2.2").with(SleeveState.prepared(true));

        assertThat(find(finder(true, "192.0.2.0/24"), connection).get(PEER).encrypted())
                .isTrue();
    }

    @Test
    void unconfirmedConnectionIsIgnored() throws IOException {
        assertThat(find(finder(false), prepared(1, "192.0.2.2"))).isEmpty();
    }

    /** A report of no heartbeat starts a survey of 32. If the report has overtaken the heartbeat, 33 arrive. */
    @ParameterizedTest
    @CsvSource({"33, 0", "29, 0", "28, 1", "10, 1", "0, 0"})
    void tunnelIsLossyOnlyIfTheSurveyAfterAMissedHeartbeatLosesAPart(int arrived, int losses) {
        Duration now = Duration.ofSeconds(5);
        NeighbourConnection surveying = confirmed(1, "192.0.2.2")
                .measured(1450)
                .acknowledged(Duration.ZERO)
                .heartbeatSent(Duration.ZERO, true)
                .answered(1, Duration.ZERO)
                .heartbeatSent(now, true)
                .answered(0, now)
                .heartbeatSent(now, true);
        assertThat(surveying.heartbeatSizes()).hasSize(32);

        NeighbourConnection surveyed =
                surveying.answered(arrived, now).heartbeatSent(now, true).answered(0, now);

        assertThat(NeighbourFinder.tunnelLosses(NeighbourPaths.NONE.with(surveyed))
                        .getOrDefault(PEER, 0))
                .isEqualTo(losses);
    }

    @Test
    void newerOfTwoConnectionsCounts() throws IOException {
        assertThat(find(finder(true, "192.0.2.0/24"), confirmed(2, "198.51.100.2"), confirmed(1, "192.0.2.2")))
                .containsOnly(Map.entry(PEER, new Neighbour(2, true, false, SEGMENT)));
    }

    @Test
    void segmentIsLookedUpAgainOnlyOnceItIsForgotten() throws IOException {
        NeighbourFinder finder = finder(false);
        find(finder, confirmed(1, "192.0.2.2"));
        find(finder, confirmed(1, "192.0.2.2"));
        assertThat(lookups).isEqualTo(1);

        finder.forgetSegments();
        find(finder, confirmed(1, "192.0.2.2"));
        assertThat(lookups).isEqualTo(2);
    }
}
