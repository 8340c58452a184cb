package io.fastdp.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.mesh.connection.MeshScheduler;
import io.fastdp.mesh.connection.MeshTransport;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.mesh.testing.HandshakeOverlay;
import io.fastdp.mesh.testing.MeshHarness;
import io.fastdp.mesh.testing.MeshHarness.Host;
import io.fastdp.mesh.testing.SimulatedNetwork;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A change of the host's network ends the backoff of dials and name look-ups. */
class MeshNetworkChangeTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final InetAddress OWN = SimulatedNetwork.address(1);

    private final MeshHarness harness = new MeshHarness(3);
    private final Map<String, InetAddress> names = new HashMap<>();
    /** Addresses that lead elsewhere than to the host that has them in the simulation. */
    private final Map<InetAddress, InetAddress> redirected = new HashMap<>();

    private Mesh mesh;
    private int dials;
    private int lookUps;

    @BeforeEach
    void start() throws IOException {
        mesh = Mesh.create(
                MeshConfig.of(new MeshConfig.Identity(PeerName.of(1), "host1", PeerUid.of(1), Optional.empty())),
                new CountingTransport(harness.network().host(OWN)),
                new MeshEnvironment(
                        harness.network().random(), MeshEnvironment.host().keys(), this::resolve),
                new HandshakeOverlay(Optional.of("fastdp sleeve")),
                event -> {});
        mesh.start();
        names.put("other", SimulatedNetwork.address(2));
    }

    @Test
    void waitingTargetIsDialledAtOnce() {
        mesh.connect(List.of("other"), false);
        waitForALateDial();
        harness.start(2);

        mesh.networkChanged();
        harness.advance(SECOND);

        assertThat(established()).isOne();
    }

    /** A switch may take seconds to forward after carrier is there. */
    @Test
    void backoffStartsOver() {
        mesh.connect(List.of("other"), false);
        waitForALateDial();

        mesh.networkChanged();
        harness.advance(SECOND);
        harness.start(2);
        harness.advance(Duration.ofSeconds(4));

        assertThat(established()).isOne();
    }

    @Test
    void dialThatWaitsForAnAnswerIsReplaced() {
        Host other = harness.start(2);
        harness.network().cut(OWN, other.address());
        mesh.connect(List.of("other"), false);
        harness.advance(SECOND);
        harness.network().mendAll();

        mesh.networkChanged();
        harness.advance(SECOND);
        assertThat(established()).isOne();

        harness.advance(Duration.ofMinutes(2));
        assertThat(mesh.status().connections())
                .as("after the first dial has timed out")
                .hasSize(1);
        assertThat(dials).isEqualTo(2);
    }

    @Test
    void unknownNameIsLookedUpAtOnce() {
        Host other = harness.start(2);
        mesh.connectWhenKnown(List.of("late"));
        harness.advance(Duration.ofSeconds(61));
        names.put("late", other.address());

        mesh.networkChanged();
        harness.advance(SECOND);

        assertThat(established()).isOne();
    }

    @Test
    void ownAddressIsDialledOnceMoreAndFoundAtAnotherHost() {
        names.put("floating", OWN);
        mesh.connect(List.of("floating"), false);
        harness.advance(SECOND);
        mesh.networkChanged();
        harness.advance(Duration.ofMinutes(10));
        assertThat(dials).as("while the address is still here").isEqualTo(2);

        redirected.put(OWN, SimulatedNetwork.address(2));
        mesh.networkChanged();
        harness.advance(SECOND);
        harness.start(2);
        harness.advance(Duration.ofSeconds(4));

        assertThat(established()).isOne();
    }

    @Test
    void floodOfChangesCausesFewDialsAndLookUps() {
        mesh.connectWhenKnown(List.of("other", "unknown"));

        for (int change = 0; change < 6000; change++) {
            mesh.networkChanged();
            harness.advance(Duration.ofMillis(100));
        }

        assertThat(dials).as("in ten minutes").isBetween(20, 130);
        assertThat(lookUps).isBetween(20, 130);
    }

    @Test
    void changeBeyondTheRateLimitIsDelayedAndNotLost() {
        mesh.connect(List.of("other"), false);
        for (int change = 0; change < 10; change++) {
            mesh.networkChanged();
            harness.advance(SECOND);
        }
        harness.advance(Duration.ofSeconds(20));
        int before = dials;

        harness.advance(Duration.ofMillis(300));

        assertThat(dials).isEqualTo(before + 1);
    }

    /** Ends just after a dial whose successor is minutes away. */
    private void waitForALateDial() {
        harness.advance(Duration.ofHours(1));
        for (int before = dials; dials == before; ) {
            harness.advance(SECOND);
        }
        harness.advance(SECOND);
    }

    private long established() {
        return mesh.status().connections().stream()
                .filter(line -> line.state() == MeshStatus.ConnectionState.ESTABLISHED)
                .count();
    }

    private CompletionStage<InetAddress> resolve(String host) {
        if (names.containsKey(host)) {
            return CompletableFuture.completedFuture(names.get(host));
        }
        lookUps++;
        return CompletableFuture.failedFuture(new UnknownHostException(host));
    }

    private final class CountingTransport implements MeshTransport {
        private final MeshTransport host;

        CountingTransport(MeshTransport host) {
            this.host = host;
        }

        @Override
        public void dial(InetSocketAddress local, InetSocketAddress remote, DialListener listener) {
            dials++;
            InetAddress to = redirected.getOrDefault(remote.getAddress(), remote.getAddress());
            host.dial(local, new InetSocketAddress(to, remote.getPort()), listener);
        }

        @Override
        public MeshScheduler scheduler() {
            return host.scheduler();
        }

        @Override
        public InetSocketAddress listen(InetSocketAddress address, Acceptor acceptor) throws IOException {
            return host.listen(address, acceptor);
        }

        @Override
        public void close() {
            host.close();
        }
    }
}
