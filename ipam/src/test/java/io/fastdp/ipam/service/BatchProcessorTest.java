package io.fastdp.ipam.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.ipam.AddressAssignment;
import io.fastdp.ipam.AllocatorChange;
import io.fastdp.ipam.AllocatorEffect;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.AllocatorLogic;
import io.fastdp.ipam.AllocatorReply;
import io.fastdp.ipam.AllocatorSnapshot;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.gossip.AllocationCodec;
import io.fastdp.ipam.gossip.AllocationState;
import io.fastdp.ipam.service.BatchProcessor.Job;
import io.fastdp.mesh.gossip.Delivery;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.peer.ConnectionFailure;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.wire.ProtocolException;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Test;

/** Processes batches of jobs with a stub allocator whose answers are fixed. */
class BatchProcessorTest {
    private static final Cidr SUBNET = Cidr.parse("10.32.0.0/12");

    private final List<String> story = new ArrayList<>();
    private final Rote logic = new Rote();
    private final Disk disk = new Disk();
    private final BatchProcessor.Callers callers = new BatchProcessor.Callers();
    private final List<Job> inbox = new ArrayList<>();
    private final AllocationGossip gossip =
            new AllocationGossip(inbox::add, new ClockSkewDetector(InstantSource.system()));
    private final BatchProcessor work = new BatchProcessor(
            logic,
            disk,
            new BatchProcessor.Outgoing(gossip, new SentState(), callers),
            callers,
            () -> Instant.ofEpochSecond(logic.now));

    @Test
    void allChangesOfATurnAreWrittenTogetherBeforeReplies() {
        CompletableFuture<AllocatorReply> first = expect(1);
        CompletableFuture<AllocatorReply> second = expect(2);

        work.processBatch(List.of(Job.ours(allocate(1, "a")), Job.ours(allocate(2, "b"))));

        assertThat(story).containsExactly("write a b", "broadcast", "answer 1", "broadcast", "answer 2");
        assertThat(first).isCompletedWithValue(new AllocatorReply.Done());
        assertThat(second).isDone();
    }

    @Test
    void noReplyIsSentWhileTheDiskRefusesWrites() {
        disk.failure = Optional.of("/weavedb: No space left on device");
        CompletableFuture<AllocatorReply> first = expect(1);
        CompletableFuture<AllocatorReply> second = expect(2);

        work.processBatch(List.of(Job.ours(allocate(1, "a"))));
        work.processBatch(List.of(Job.ours(allocate(2, "b"))));

        assertThat(story).isEmpty();
        assertThat(work.isBroken()).isFalse();
        assertThat(first).isNotDone();
        assertThat(second)
                .isCompletedWithValue(
                        new AllocatorReply.Failed("Error persisting address data: /weavedb: No space left on device"));
        assertThat(work.status().summary()).startsWith("Error persisting address data: ");
    }

    @Test
    void statusFollowsTheReachablePeersWhileTheDiskRefusesWrites() {
        PeerName owner = PeerName.parse("02:00:00:00:00:02");
        logic.entries = List.of(new AllocatorStatus.Entry("10.32.0.0", SUBNET.size(), owner, "b", false, 0));
        disk.failure = Optional.of("full");
        work.processBatch(List.of(Job.ours(allocate(1, "a"))));

        work.processBatch(List.of(Job.ours(new AllocatorEvent.PeersReachable(Set.of(owner)))));
        assertThat(work.status().entries()).singleElement().matches(AllocatorStatus.Entry::known);

        work.processBatch(List.of(Job.ours(new AllocatorEvent.PeersReachable(Set.of()))));
        assertThat(work.status().entries()).noneMatch(AllocatorStatus.Entry::known);
    }

    @Test
    void aFailedWriteIsRepeatedBeforeItsReplyIsSent() {
        disk.failure = Optional.of("full");
        CompletableFuture<AllocatorReply> first = expect(1);
        work.processBatch(List.of(Job.ours(allocate(1, "a"))));

        disk.failure = Optional.empty();
        work.processBatch(List.of(Job.ours(new AllocatorEvent.CallerGone(7))));
        boolean declaredAtOnce = first.isDone();
        logic.now++;
        work.processBatch(List.of());

        assertThat(declaredAtOnce).isFalse();
        assertThat(story).containsExactly("write a", "broadcast", "answer 1");
        assertThat(logic.handled).endsWith("CallerGone");
        assertThat(work.status().summary()).isEqualTo("ready");
    }

    @Test
    void theNewestPeerListIsWrittenOnceTheDiskAcceptsWrites() {
        disk.failure = Optional.of("full");
        work.saveTargets(List.of("a"));
        work.processBatch(List.of());
        work.saveTargets(List.of("b"));

        disk.failure = Optional.empty();
        work.processBatch(List.of());
        work.processBatch(List.of());

        assertThat(story).containsExactly("targets [b]");
    }

    @Test
    void aFaultStopsAllocationWithItsReason() {
        CompletableFuture<AllocatorReply> pending = expect(1);
        CompletableFuture<AllocatorReply> later = expect(2);
        logic.broken = true;

        work.processBatch(List.of(Job.ours(allocate(1, "a"))));
        logic.broken = false;
        work.processBatch(List.of(Job.ours(allocate(2, "b"))));

        assertThat(pending.join()).isInstanceOf(AllocatorReply.Failed.class);
        assertThat(later.join()).isEqualTo(pending.join());
        assertThat(work.status().problems().fault()).isPresent();
        assertThat(work.isBroken()).isTrue();
        assertThat(logic.handled).isEmpty();
    }

    @Test
    void aRefusedStateClosesItsConnectionAndIsNotRelayed() throws ProtocolException {
        logic.refusal = Optional.of("seeded by different peers");
        gossip.onBroadcast(PeerName.of(2), payload(), new Arrived());

        work.processBatch(List.copyOf(inbox));

        assertThat(story).containsExactly("refuse seeded by different peers");
    }

    @Test
    void anAcceptedBroadcastIsRelayedWithTheMergedStateAndPeriodicGossipIsNot() throws ProtocolException {
        gossip.publish(AllocationState.observing(42, Map.of()));
        gossip.onBroadcast(PeerName.of(2), payload(), new Arrived());
        gossip.onGossip(payload(), new Arrived());

        work.processBatch(List.copyOf(inbox));

        assertThat(story).containsExactly("pass on 42");
    }

    @Test
    void anUndecodablePayloadClosesTheConnectionAtOnce() {
        byte[] noise = {1, 2, 3};

        Assertions.assertThatThrownBy(() -> gossip.onGossip(noise, new Arrived()))
                .isInstanceOf(ProtocolException.class);
        Assertions.assertThatThrownBy(() -> gossip.onUnicast(PeerName.of(2), noise, new Arrived()))
                .isInstanceOf(ProtocolException.class);
        assertThat(inbox).isEmpty();
    }

    @Test
    void aFloodOfMessagesIsBounded() throws ProtocolException {
        for (int i = 0; i < 2 * AllocationGossip.MAX_WAITING; i++) {
            gossip.onGossip(payload(), new Arrived());
        }
        int flooded = inbox.size();
        gossip.taken();
        gossip.onGossip(payload(), new Arrived());

        assertThat(flooded).isEqualTo(AllocationGossip.MAX_WAITING);
        assertThat(inbox).hasSize(flooded + 1);
    }

    private CompletableFuture<AllocatorReply> expect(long number) {
        CompletableFuture<AllocatorReply> answer = callers.expect(number);
        return answer.whenComplete((reply, failure) -> {
            if (reply instanceof AllocatorReply.Done) {
                story.add("answer " + number);
            }
        });
    }

    private static AllocatorEvent.Allocate allocate(long request, String identifier) {
        return new AllocatorEvent.Allocate(request, identifier, Optional.empty(), false);
    }

    private static byte[] payload() {
        return AllocationCodec.encodeState(AllocationState.observing(7, Map.of()));
    }

    /** Gives each request the same address. */
    private static final class Rote implements AllocatorLogic {
        private final List<String> handled = new ArrayList<>();
        private Optional<String> refusal = Optional.empty();
        private List<AllocatorStatus.Entry> entries = List.of();
        private boolean broken;
        private long now;

        @Override
        public List<AllocatorEffect> handle(AllocatorEvent event, Instant at) {
            if (broken) {
                throw new IllegalStateException("an invariant is broken");
            }
            handled.add(event.getClass().getSimpleName());
            if (event instanceof AllocatorEvent.Allocate wanted) {
                AddressAssignment assignment = new AddressAssignment(false, List.of(Cidr.parse("10.32.0.1/12")));
                return List.of(
                        new AllocatorEffect.Persist(
                                List.of(new AllocatorChange.AssignmentChanged(wanted.identifier(), assignment))),
                        new AllocatorEffect.Broadcast(AllocationState.observing(now, Map.of())),
                        new AllocatorEffect.Reply(wanted.request(), new AllocatorReply.Done()));
            }
            return refusal.<List<AllocatorEffect>>map(
                            text -> List.of(new AllocatorEffect.Refuse(ConnectionFailure.OTHER, text)))
                    .orElseGet(List::of);
        }

        @Override
        public AllocatorSnapshot snapshot() {
            throw new UnsupportedOperationException();
        }

        @Override
        public AllocatorStatus status() {
            return new AllocatorStatus(
                    "ready",
                    Optional.empty(),
                    SUBNET,
                    SUBNET,
                    SUBNET.size(),
                    0,
                    entries,
                    List.of(),
                    List.of(),
                    AllocatorStatus.Problems.NONE);
        }
    }

    private final class Disk implements AllocatorService.Store {
        private Optional<String> failure = Optional.empty();

        @Override
        public void save(Collection<AllocatorChange> changes, Supplier<AllocatorSnapshot> all) throws IOException {
            if (failure.isPresent()) {
                throw new IOException(failure.get());
            }
            StringBuilder line = new StringBuilder("write");
            for (AllocatorChange change : changes) {
                line.append(' ').append(((AllocatorChange.AssignmentChanged) change).identifier());
            }
            story.add(line.toString());
        }

        @Override
        public void saveTargets(List<String> targets, Supplier<AllocatorSnapshot> all) throws IOException {
            if (failure.isPresent()) {
                throw new IOException(failure.get());
            }
            story.add("targets " + targets);
        }

        @Override
        public void close() {}
    }

    private final class SentState implements GossipChannel {
        @Override
        public String name() {
            return AllocationGossip.CHANNEL;
        }

        @Override
        public void unicast(PeerName destination, byte[] payload) {
            story.add("unicast " + destination);
        }

        @Override
        public void broadcast(GossipData data) {
            story.add("broadcast");
        }

        @Override
        public void gossip(GossipData data) {
            story.add("gossip");
        }
    }

    private final class Arrived implements Delivery {
        @Override
        public void passOn(GossipData data) {
            try {
                AllocationState sent = AllocationCodec.decodeState(data.encode().get(0));
                story.add("pass on " + sent.now());
            } catch (ProtocolException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public void refuse(ConnectionFailure failure, String text) {
            story.add("refuse " + text);
        }
    }
}
