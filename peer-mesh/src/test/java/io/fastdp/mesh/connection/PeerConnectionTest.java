package io.fastdp.mesh.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.mesh.MeshEnvironment;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.mesh.testing.SimulatedNetwork;
import io.fastdp.mesh.testing.VirtualScheduler;
import io.fastdp.mesh.topology.PeerSummary;
import io.fastdp.mesh.wire.Features;
import io.fastdp.mesh.wire.Introduced;
import io.fastdp.mesh.wire.IntroductionSettings;
import io.fastdp.mesh.wire.Octets;
import io.fastdp.mesh.wire.ProtocolHeader;
import io.fastdp.mesh.wire.ProtocolMessage;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A connection to a silent remote, on an event loop that the test can stall. */
class PeerConnectionTest implements PeerConnection.Owner, ByteStream, MeshScheduler {
    private final VirtualScheduler timers = new VirtualScheduler();
    private final List<byte[]> written = new ArrayList<>();
    private Duration stalled = Duration.ZERO;
    private Optional<CloseReason> end = Optional.empty();

    @Test
    void timeWithoutAProcessorIsNotTheSilenceOfTheRemote() {
        connection(1).start();

        stalled = Duration.ofMinutes(5);
        timers.advance(PeerConnection.HEADER_TIMEOUT.minusMillis(1));
        assertThat(end).isEmpty();

        timers.advance(Duration.ofMillis(1));
        assertThat(end).contains(CloseReason.TIMEOUT);
    }

    @Test
    void heartbeatIsSentOnlyAfterThirtySecondsWithoutAMessage() {
        PeerConnectionTest other = new PeerConnectionTest();
        PeerConnection ours = connection(1);
        PeerConnection theirs = other.connection(2);
        ours.start();
        theirs.start();
        while (!written.isEmpty() || !other.written.isEmpty()) {
            deliverTo(theirs);
            other.deliverTo(ours);
        }

        timers.advance(Duration.ofSeconds(20));
        ours.send(new ProtocolMessage.OverlayControl(0, 2, Octets.EMPTY));
        timers.advance(PeerConnection.HEARTBEAT.minusSeconds(1));
        assertThat(written).hasSize(1);

        timers.advance(Duration.ofSeconds(1));
        assertThat(written).hasSize(2).last().isEqualTo(new byte[] {0, 0, 0, 1, 0});
    }

    /** Peer 1 dials. */
    private PeerConnection connection(int peer) {
        PeerSummary self = new PeerSummary(PeerName.of(peer), "peer", PeerUid.of(peer), 0, Optional.empty());
        Features ours = Features.of(self, peer, false, Optional.empty(), Map.of());
        var settings = new IntroductionSettings(
                peer == 1,
                ProtocolHeader.ALL,
                Optional.empty(),
                ours,
                MeshEnvironment.host().keys());
        return new PeerConnection(this, peer == 1, this, settings, this);
    }

    private void deliverTo(PeerConnection remote) {
        written.forEach(bytes -> remote.onBytes(ByteBuffer.wrap(bytes)));
        written.clear();
    }

    @Override
    public void onEnd(PeerConnection connection, CloseReason reason, String text) {
        end = Optional.of(reason);
    }

    @Override
    public Duration uptime() {
        return timers.uptime().plus(stalled);
    }

    @Override
    public MeshScheduler.Timer schedule(Duration delay, Runnable task) {
        return timers.schedule(delay, task);
    }

    @Override
    public void execute(Runnable task) {
        timers.execute(task);
    }

    @Override
    public boolean inLoop() {
        return true;
    }

    @Override
    public Instant now() {
        return timers.now();
    }

    @Override
    public InetSocketAddress local() {
        return new InetSocketAddress(SimulatedNetwork.address(1), 1);
    }

    @Override
    public InetSocketAddress remote() {
        return new InetSocketAddress(SimulatedNetwork.address(2), 1);
    }

    @Override
    public long queuedBytes() {
        return 0;
    }

    @Override
    public void start(ByteStream.Listener listener) {}

    @Override
    public void write(byte[] bytes) {
        written.add(bytes);
    }

    @Override
    public void reset() {}

    @Override
    public void onIntroduced(PeerConnection connection, Introduced introduced) {}

    @Override
    public void onMessage(PeerConnection connection, ProtocolMessage message) {}

    @Override
    public void onDrained(PeerConnection connection) {}
}
