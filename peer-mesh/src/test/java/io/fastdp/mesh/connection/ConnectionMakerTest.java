package io.fastdp.mesh.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.mesh.peer.ConnectionFailure;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.topology.ConnectionSummary;
import io.fastdp.mesh.topology.PeerDescription;
import io.fastdp.mesh.topology.PeerSummary;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ConnectionMakerTest {
    private static final PeerName SELF = PeerName.of(1);
    private static final PeerName OTHER = PeerName.of(2);
    private static final PeerName THIRD = PeerName.of(3);
    private static final Duration START = Duration.ofSeconds(100);

    private final ConnectionMaker maker = maker(true, 0);

    @Test
    void newTargetIsDialledAtOnceWithOurPort() {
        maker.connect(List.of(direct("10.0.0.2", OptionalInt.empty())), false);

        assertThat(evaluate(START)).containsExactly(new ConnectionMaker.Dial(at("10.0.0.2", 6783), true));
        assertThat(evaluate(START)).isEmpty();
    }

    @Test
    void intervalGrowsByHalfUpToSixMinutes() {
        maker.connect(List.of(direct("10.0.0.2", OptionalInt.empty())), false);
        Duration now = START;
        double interval = 2;
        for (int attempt = 0; attempt < 25; attempt++) {
            assertThat(evaluate(now)).hasSize(1);
            maker.failed(at("10.0.0.2", 6783), now, ConnectionFailure.OTHER, "no");

            double wait = maker.nextTry().orElseThrow().minus(now).toMillis() / 1000.0;

            assertThat(wait).isBetween(interval / 2 - 0.01, interval * 1.5);
            now = maker.nextTry().orElseThrow();
            interval = Math.min(interval * 1.5, 360);
        }
        assertThat(interval).isEqualTo(360);
    }

    @Test
    void stableConnectionIsDialledAgainAtOnceAShortOneIsNot() {
        maker.connect(List.of(direct("10.0.0.2", OptionalInt.empty())), false);
        evaluate(START);
        maker.connected(at("10.0.0.2", 6783), OTHER);
        Duration later = START.plusSeconds(61);

        maker.ended(at("10.0.0.2", 6783), later, ConnectionFailure.OTHER, "EOF");
        List<ConnectionMaker.Dial> afterStable = evaluate(later);
        maker.connected(at("10.0.0.2", 6783), OTHER);
        maker.ended(at("10.0.0.2", 6783), later.plusSeconds(1), ConnectionFailure.OTHER, "EOF");
        List<ConnectionMaker.Dial> afterShort = evaluate(later.plusSeconds(1));

        assertThat(afterStable).hasSize(1);
        assertThat(afterShort).isEmpty();
    }

    @Test
    void peerWithoutPortIsNotDialledWhileItIsConnectedInbound() {
        maker.connect(List.of(direct("10.0.0.2", OptionalInt.empty())), false);
        ConnectionMaker.Live inbound = new ConnectionMaker.Live(OTHER, at("10.0.0.2", 40000), false);

        assertThat(maker.evaluate(START, List.of(), List.of(inbound))).isEmpty();
        assertThat(evaluate(START)).hasSize(1);
    }

    @Test
    void errorFromBeforeAnInboundConnectionIsNotReportedAfterIt() {
        InetSocketAddress address = at("10.0.0.2", 6783);
        maker.connect(List.of(direct("10.0.0.2", OptionalInt.empty())), false);
        evaluate(START);
        maker.failed(address, START, ConnectionFailure.DIAL_REFUSED, "connection refused");
        maker.evaluate(START, List.of(), List.of(new ConnectionMaker.Live(OTHER, at("10.0.0.2", 40000), false)));

        evaluate(START.plusSeconds(60));

        assertThat(maker.pending())
                .map(ConnectionMaker.Pending::error)
                .containsExactly("the last connection has ended");
        assertThat(maker.failure(address)).contains(ConnectionFailure.OTHER);
    }

    @Test
    void discoveryDialsWhatOthersDialledAndCompletesWhatDialledThem() {
        PeerDescription other = new PeerDescription(
                PeerSummary.placeholder(OTHER),
                List.of(
                        new ConnectionSummary(THIRD, "10.0.0.3:7000", true, true),
                        new ConnectionSummary(PeerName.of(4), "10.0.0.4:45678", false, true),
                        new ConnectionSummary(SELF, "10.0.0.1:6783", true, true),
                        new ConnectionSummary(PeerName.of(5), "no address", true, true)));
        ConnectionMaker.Live live = new ConnectionMaker.Live(OTHER, at("10.0.0.2", 6783), true);

        List<ConnectionMaker.Dial> dials = maker.evaluate(START, List.of(other), List.of(live));

        assertThat(dials)
                .containsExactlyInAnyOrder(
                        new ConnectionMaker.Dial(at("10.0.0.3", 7000), false),
                        new ConnectionMaker.Dial(at("10.0.0.4", 6783), false));
        assertThat(maker(false, 0).evaluate(START, List.of(other), List.of(live)))
                .isEmpty();
    }

    @Test
    void connectionsByIpv6AreDescribedAsInboundAndDialledWhereARouteLeads() {
        ConnectionSummary dialled = new ConnectionSummary(THIRD, "[fd00::3]:7000", true, true);
        PeerDescription other = new PeerDescription(
                PeerSummary.placeholder(OTHER),
                List.of(
                        dialled.described(),
                        new ConnectionSummary(PeerName.of(4), "[fd00::4]:45678", false, true).described()));
        List<ConnectionMaker.Live> live = List.of(new ConnectionMaker.Live(OTHER, at("10.0.0.2", 6783), true));
        ConnectionMaker without = maker(true, 0);
        without.routesBy(address -> false);

        assertThat(other.connections()).noneMatch(ConnectionSummary::outbound);
        assertThat(dialled.described().plain()).isEqualTo(dialled);
        assertThat(maker.evaluate(START, List.of(other), live))
                .map(ConnectionMaker.Dial::address)
                .containsExactlyInAnyOrder(at("fd00::3", 7000), at("fd00::4", 6783));
        assertThat(without.evaluate(START, List.of(other), live)).isEmpty();
    }

    @Test
    void addressesOfANameAreTriedAtOnceAndThenAfterAPause() {
        List<InetAddress> all = List.of(ip("fd00::2"), ip("10.0.0.2"));
        maker.connect(
                List.of(new DirectPeer("node", ip("10.0.0.2"), OptionalInt.empty(), List.of(ip("10.0.0.2")))), false);

        for (String address : List.of("10.0.0.2", "fd00::2")) {
            assertThat(evaluate(START)).map(ConnectionMaker.Dial::address).containsExactly(at(address, 6783));
            maker.failed(at(address, 6783), START, ConnectionFailure.OTHER, "no");
            maker.tryNext(new DirectPeer("node", ip(address), OptionalInt.empty(), List.of(ip(address))), all, START);
        }

        assertThat(evaluate(START)).isEmpty();
        assertThat(evaluate(START.plusSeconds(10)))
                .map(ConnectionMaker.Dial::address)
                .containsExactly(at("10.0.0.2", 6783));
    }

    @Test
    void connectionLimitIsCheckedBeforeDialling() {
        ConnectionMaker limited = maker(true, 2);
        limited.connect(
                List.of(
                        direct("10.0.0.2", OptionalInt.empty()),
                        direct("10.0.0.3", OptionalInt.empty()),
                        direct("10.0.0.4", OptionalInt.empty())),
                false);
        ConnectionMaker.Live live = new ConnectionMaker.Live(OTHER, at("10.0.0.9", 40000), false);

        assertThat(limited.evaluate(START, List.of(), List.of(live))).hasSize(1);
        assertThat(limited.pending())
                .extracting(ConnectionMaker.Pending::error)
                .contains("Connection limit reached (2)");
    }

    @Test
    void forgedTopologyCannotCauseUnboundedDials() {
        List<ConnectionSummary> many = new Random(5)
                .ints(10_000, 1, 1 << 24)
                .mapToObj(number -> new ConnectionSummary(
                        PeerName.of(number + 10L),
                        "10." + (number >> 16) + "." + (number >> 8 & 255) + "." + (number & 255) + ":6783",
                        true,
                        true))
                .toList();
        PeerDescription liar = new PeerDescription(PeerSummary.placeholder(OTHER), many);

        assertThat(maker.evaluate(START, List.of(liar), List.of())).hasSize(ConnectionMaker.ATTEMPTS_AT_ONCE);
    }

    @Test
    void excludedTargetIsDialledOnlyAfterAnotherRequest() {
        maker.connect(List.of(direct("10.0.0.2", OptionalInt.empty())), false);
        evaluate(START);
        maker.neverAgain(at("10.0.0.2", 6783), "cannot connect to ourself");

        assertThat(maker.nextTry()).isEmpty();
        assertThat(evaluate(START.plusDays(1))).isEmpty();
        maker.connect(List.of(direct("10.0.0.2", OptionalInt.empty())), false);
        assertThat(evaluate(START.plusDays(1))).hasSize(1);
    }

    @Test
    void waitingEndsWhenAnotherPeerConnectsToTheTarget() {
        maker.connect(List.of(direct("10.0.0.2", OptionalInt.empty())), false);
        failUntilItWaitsForMinutes();

        assertThat(evaluate(START.plusSeconds(1), met(false))).isEmpty();
        List<ConnectionMaker.Dial> dials = evaluate(START.plusSeconds(2), met(true));
        maker.failed(at("10.0.0.2", 6783), START.plusSeconds(2), ConnectionFailure.OTHER, "no");

        assertThat(dials).containsExactly(new ConnectionMaker.Dial(at("10.0.0.2", 6783), true));
        assertThat(maker.nextTry().orElseThrow()).isLessThan(START.plusSeconds(6));
    }

    @Test
    void waitingGoesOnWithoutANewConnectionToTheTarget() {
        maker.connect(List.of(direct("10.0.0.2", OptionalInt.empty())), false);
        evaluate(START, met(true));
        maker.connected(at("10.0.0.2", 6783), OTHER);

        maker.ended(at("10.0.0.2", 6783), START.plusSeconds(1), ConnectionFailure.OTHER, "EOF");

        assertThat(evaluate(START.plusSeconds(1), met(true))).isEmpty();
    }

    @Test
    void replacedDirectPeersAreDropped() {
        maker.connect(List.of(direct("10.0.0.2", OptionalInt.empty())), false);
        evaluate(START);
        maker.failed(at("10.0.0.2", 6783), START, ConnectionFailure.OTHER, "no");

        maker.connect(List.of(direct("10.0.0.3", OptionalInt.of(7000))), true);
        evaluate(START);

        assertThat(maker.directPeers()).containsExactly("10.0.0.3");
        assertThat(maker.pending()).extracting(ConnectionMaker.Pending::address).containsExactly(at("10.0.0.3", 7000));
    }

    private List<ConnectionMaker.Dial> evaluate(Duration now, PeerDescription... known) {
        return maker.evaluate(now, List.of(known), List.of());
    }

    /** A third peer that has a connection to the other one. */
    private static PeerDescription met(boolean established) {
        return new PeerDescription(
                PeerSummary.placeholder(THIRD),
                List.of(new ConnectionSummary(OTHER, "10.0.0.2:45678", false, established)));
    }

    private void failUntilItWaitsForMinutes() {
        for (int attempt = 0; attempt < 25; attempt++) {
            evaluate(START.plusDays(attempt - 25));
            maker.failed(at("10.0.0.2", 6783), START, ConnectionFailure.OTHER, "no");
        }
    }

    private static ConnectionMaker maker(boolean discovery, int limit) {
        return new ConnectionMaker(new ConnectionMaker.Settings(SELF, 6783, discovery, limit), new Random(1));
    }

    private static DirectPeer direct(String address, OptionalInt port) {
        return new DirectPeer(address, ip(address), port, List.of(ip(address)));
    }

    private static InetSocketAddress at(String address, int port) {
        return new InetSocketAddress(ip(address), port);
    }

    private static InetAddress ip(String address) {
        try {
            return Subnet.literal(address);
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
    }
}
