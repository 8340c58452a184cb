package io.fastdp.controller.loop;

import static io.fastdp.controller.loop.SampleEvents.claims;
import static io.fastdp.controller.loop.SampleEvents.local;
import static io.fastdp.controller.loop.SampleEvents.mesh;
import static io.fastdp.controller.loop.SampleEvents.miss;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.MissedFrame;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.odp.FlowKey;
import io.fastdp.odp.FlowKeys;
import io.fastdp.odp.VportNumber;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class EventQueueTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration FOREVER = Duration.ofDays(1);
    private static final AgentEvent HEARTBEAT = new AgentEvent.HeartbeatArrived(1);
    private static final AgentEvent REQUEST = new AgentEvent.HeartbeatCountRequested(1);

    private final EventQueue queue = new EventQueue();

    @Test
    void eventsAreHandledBeforeTheViewTheClaimsAndTheMisses() throws InterruptedException {
        AgentEvent.MeshChanged view = mesh(1);
        queue.post(miss(1));
        queue.post(claims(1));
        queue.post(view);
        queue.post(local(1));
        queue.post(new AgentEvent.Tick());
        queue.post(miss(2));

        assertThat(queue.take(TIMEOUT, Duration.ZERO))
                .containsExactly(local(1), new AgentEvent.Tick(), view, claims(1), miss(1), miss(2));
        assertThat(queue.take(Duration.ZERO, Duration.ZERO)).isEmpty();
    }

    @Test
    void framesThatSleeveHandsOverAreBoundedToo() throws InterruptedException {
        AgentEvent.FrameMissed frame = miss(1);
        AgentEvent relayed = new AgentEvent.FrameRelayed(PeerName.of(2), PeerName.of(3), frame.frame());
        for (int i = 0; i < 3000; i++) {
            queue.post(relayed);
        }

        assertThat(queue.take(TIMEOUT, Duration.ZERO).size() + queue.droppedFrames())
                .isEqualTo(3000);
        assertThat(queue.droppedFrames()).isPositive();
    }

    @Test
    void addressesSeenOneAfterTheOtherAreOneEvent() throws InterruptedException {
        queue.post(local(1));
        queue.post(local(2));
        queue.post(new AgentEvent.Tick());
        queue.post(local(3));

        assertThat(queue.take(TIMEOUT, Duration.ZERO)).hasSize(3).last().isEqualTo(local(3));
    }

    @Test
    void onlyTheNewestViewAndClaimsWait() throws InterruptedException {
        queue.post(mesh(1));
        queue.post(mesh(3));
        queue.post(mesh(2));
        queue.post(claims(1));
        queue.post(claims(3));
        queue.post(claims(2));

        assertThat(queue.take(TIMEOUT, Duration.ZERO))
                .hasSize(2)
                .contains(claims(3))
                .anySatisfy(event -> assertThat(event)
                        .isInstanceOfSatisfying(
                                AgentEvent.MeshChanged.class,
                                changed ->
                                        assertThat(changed.view().generation()).isEqualTo(3)));
    }

    @Test
    void viewsOlderThanTheOneTakenAreIgnored() throws InterruptedException {
        queue.post(mesh(3));
        queue.post(claims(3));
        queue.take(TIMEOUT, Duration.ZERO);

        queue.post(mesh(2));
        queue.post(claims(2));

        assertThat(queue.take(Duration.ZERO, Duration.ZERO)).isEmpty();
    }

    @Test
    void missesAreBoundedAndCountedAndOtherEventsAreNeverDropped() throws InterruptedException {
        for (int i = 0; i < 5000; i++) {
            queue.post(miss(i));
            queue.post(new AgentEvent.Tick());
        }

        assertThat(queue.take(TIMEOUT, Duration.ZERO)).hasSize(5000 + 2048);
        assertThat(queue.droppedFrames()).isEqualTo(5000 - 2048);
        queue.post(miss(1));
        assertThat(queue.take(TIMEOUT, Duration.ZERO)).containsExactly(miss(1));
    }

    @Test
    void aPeerThatFloodsLosesOnlyItsOwnMessages() throws InterruptedException {
        for (int i = 0; i < 5000; i++) {
            queue.post(new AgentEvent.HeartbeatCountRequested(1));
        }
        queue.post(new AgentEvent.HeartbeatAcknowledged(2));
        queue.post(new AgentEvent.ConnectionConfirmed(1));

        assertThat(queue.take(TIMEOUT, Duration.ZERO))
                .hasSize(256 + 2)
                .startsWith(new AgentEvent.HeartbeatAcknowledged(2), new AgentEvent.ConnectionConfirmed(1));
        queue.post(new AgentEvent.HeartbeatCountRequested(1));
        assertThat(queue.take(TIMEOUT, Duration.ZERO)).hasSize(1);
    }

    @Test
    void aCountIncludesTheHeartbeatsThatWaitedWithItsRequest() throws InterruptedException {
        queue.post(REQUEST);
        queue.post(HEARTBEAT);

        assertThat(queue.take(TIMEOUT, Duration.ZERO)).containsExactly(HEARTBEAT, REQUEST);
    }

    static Stream<AgentEvent> urgentEvents() {
        byte[] frame = new byte[14];
        frame[0] = 2;
        return Stream.of(
                new AgentEvent.FrameMissed(MissedFrame.of(FlowKeys.of(new FlowKey.InPort(new VportNumber(9))), frame)
                        .orElseThrow()),
                new AgentEvent.HeartbeatAcknowledged(1),
                new AgentEvent.HeartbeatCountReported(1, 0));
    }

    @ParameterizedTest
    @MethodSource("urgentEvents")
    void heartbeatsWaitForMoreUntilAnUrgentEventComes(AgentEvent urgent) throws Exception {
        queue.post(local(1));
        queue.take(TIMEOUT, Duration.ZERO);
        queue.post(HEARTBEAT);
        queue.post(REQUEST);
        queue.post(new AgentEvent.HeartbeatCountReported(1, 1));
        FutureTask<List<AgentEvent>> taken = new FutureTask<>(() -> queue.take(FOREVER, FOREVER));
        Thread loop = new Thread(taken);
        loop.start();
        while (loop.isAlive() && loop.getState() != Thread.State.TIMED_WAITING) {
            Thread.sleep(1);
        }

        queue.post(urgent);

        assertThat(taken.get(30, TimeUnit.SECONDS)).hasSize(3).contains(urgent).doesNotContain(REQUEST);
    }

    @Test
    @Timeout(30)
    void heartbeatsWaitNoLongerThanTheBatchingTimeOrTheTimeout() throws InterruptedException {
        queue.post(HEARTBEAT);
        assertThat(queue.take(FOREVER, Duration.ofMillis(1))).containsExactly(HEARTBEAT);

        queue.post(HEARTBEAT);
        assertThat(queue.take(Duration.ofMillis(1), FOREVER)).containsExactly(HEARTBEAT);
    }

    @Test
    @Timeout(30)
    void aRequestAtTheEndOfABatchWaitsForItsHeartbeat() throws InterruptedException {
        queue.post(REQUEST);
        assertThat(queue.take(Duration.ZERO, FOREVER)).isEmpty();

        queue.post(HEARTBEAT);

        assertThat(queue.take(FOREVER, Duration.ofMillis(10))).containsExactly(HEARTBEAT, REQUEST);
    }

    @Test
    void anEventWakesAWaitingThread() throws Exception {
        CompletableFuture<Integer> taken = CompletableFuture.supplyAsync(this::takeSize);

        queue.post(local(1));

        assertThat(taken.get(30, TimeUnit.SECONDS)).isEqualTo(1);
    }

    private int takeSize() {
        try {
            return queue.take(TIMEOUT, Duration.ZERO).size();
        } catch (InterruptedException e) {
            return -1;
        }
    }

    @Test
    void closingEndsAWaitAndDropsEvents() throws Exception {
        CompletableFuture<Integer> waiting = CompletableFuture.supplyAsync(this::takeSize);

        queue.close();
        queue.post(local(1));

        assertThat(waiting.get(30, TimeUnit.SECONDS)).isEqualTo(-1);
        assertThatThrownBy(() -> queue.take(TIMEOUT, Duration.ZERO)).isInstanceOf(InterruptedException.class);
    }
}
