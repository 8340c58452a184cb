package io.fastdp.controller.loop;

import static io.fastdp.controller.loop.SampleEvents.local;
import static io.fastdp.controller.loop.SampleEvents.mesh;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.ContainerPorts;
import io.fastdp.controller.forwarding.DatapathPorts;
import io.fastdp.controller.forwarding.Effect;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.controller.forwarding.path.VxlanPath;
import io.fastdp.controller.forwarding.routing.RoutingTable;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.odp.VportNumber;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AgentLoopTest {
    private static final Inet4Address HERE = (Inet4Address) InetAddress.getLoopbackAddress();

    private final EventQueue queue = new EventQueue();
    private final Recorder outlet = new Recorder();
    private final AtomicReference<Duration> time = new AtomicReference<>(Duration.ZERO);
    private final AgentLoop loop = new AgentLoop(
            ForwardingState.alone(
                    SampleEvents.SELF,
                    new DatapathPorts(
                            new ContainerPorts.Bridged(new VportNumber(1)),
                            new VportNumber(3),
                            ImmutableMap.of(6784, new VportNumber(2)),
                            6784,
                            5),
                    RoutingTable.alone(ShortId.of(1))),
            queue,
            outlet,
            time::get);

    @AfterEach
    void close() {
        loop.close();
    }

    @Test
    void theOutletIsFirstBroughtUpToDateWithTheInitialState() throws InterruptedException {
        loop.start();

        assertThat(outlet.next()).isEqualTo("forward 0 locals");
    }

    @Test
    void allEventsThatWaitedAreHandledBeforeTheStateIsForwardedOnce() throws InterruptedException {
        queue.post(local(1));
        queue.post(new AgentEvent.Tick());
        queue.post(local(2));
        loop.start();

        assertThat(outlet.next()).isEqualTo("forward 0 locals");
        assertThat(outlet.next()).isEqualTo("announce 1");
        assertThat(outlet.next()).isEqualTo("announce 2");
        assertThat(outlet.next()).isEqualTo("forward 2 locals");
    }

    @Test
    void aStateThatForwardsAlikeIsNotForwarded() throws InterruptedException {
        queue.post(local(1));
        loop.start();
        outlet.skip(3);

        queue.post(local(1));
        queue.post(new AgentEvent.Tick());
        queue.post(local(2));

        assertThat(outlet.next()).isEqualTo("announce 2");
    }

    @Test
    void anExceptionInAnEffectDoesNotEndTheLoop() throws InterruptedException {
        outlet.failures.set(2);
        loop.start();
        outlet.skip(1);

        queue.post(local(1));
        assertThat(outlet.next()).isEqualTo("announce 1");
        queue.post(local(2));

        assertThat(outlet.next()).isEqualTo("forward 1 locals");
        assertThat(outlet.next()).isEqualTo("announce 2");
        assertThat(outlet.next()).isEqualTo("forward 2 locals");
    }

    @Test
    void theLoopWakesForTheNextHeartbeat() throws InterruptedException {
        loop.start();
        outlet.skip(1);
        PeerName peer = PeerName.of(2);
        queue.post(new AgentEvent.ConnectionPrepared(NeighbourConnection.prepared(
                4, 44, new PeerId(peer, "node2"), Optional.of(ShortId.of(2)), new VxlanPath(peer, HERE, HERE, 6784))));
        queue.post(new AgentEvent.ConnectionConfirmed(4));

        assertThat(outlet.nextButForward()).isEqualTo("heartbeat 44");
        assertThat(loop.state().links().connections()).containsKey(4L);
        time.set(Duration.ofMillis(500));
        assertThat(outlet.nextButForward()).isEqualTo("heartbeat 44");
    }

    @Test
    void closingEndsTheThreadAndIsIdempotent() throws InterruptedException {
        loop.start();
        outlet.skip(1);

        loop.close();
        loop.close();
        queue.post(mesh(1));
        queue.post(local(1));

        assertThat(outlet.calls.poll()).isNull();
    }

    @Test
    void aLoopThatNeverStartedCanBeClosed() {
        loop.close();

        assertThat(outlet.calls).isEmpty();
    }

    /** Records the loop's calls, and throws after recording while {@code failures} are left. */
    private static final class Recorder implements AgentLoop.Output {
        final LinkedBlockingQueue<String> calls = new LinkedBlockingQueue<>();
        final AtomicInteger failures = new AtomicInteger();

        String next() throws InterruptedException {
            String call = calls.poll(30, TimeUnit.SECONDS);
            return call == null ? "nothing" : call;
        }

        String nextButForward() throws InterruptedException {
            String call = next();
            return call.startsWith("forward") ? nextButForward() : call;
        }

        void skip(int count) throws InterruptedException {
            for (int i = 0; i < count; i++) {
                next();
            }
        }

        private void call(String what) {
            calls.add(what);
        }

        @Override
        public void forward(ForwardingState state) {
            call("forward " + state.endpoints().local().size() + " locals");
        }

        @Override
        public void run(Effect any) {
            switch (any) {
                case Effect.SendFrame _ -> call("frame");
                case Effect.SendHeartbeat effect ->
                    call("heartbeat " + effect.neighbour().connectionUid());
                case Effect.Acknowledge _ -> call("acknowledge");
                case Effect.Establish _ -> call("establish");
                case Effect.OpenVxlanPort _ -> call("open");
                case Effect.Announce effect -> {
                    call("announce " + effect.local().size());
                    if (failures.getAndDecrement() > 0) {
                        throw new IllegalStateException("on purpose");
                    }
                }
                case Effect.CloseVxlanPort _ -> call("closeVxlanPort");
                case Effect.LogMtu _ -> call("tellMtu");
                case Effect.Log _ -> call("tell");
                default -> throw new AssertionError("not expected: " + any);
            }
        }
    }
}
