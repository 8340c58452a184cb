package io.fastdp.ipam.service;

import io.fastdp.ipam.AllocatorChange;
import io.fastdp.ipam.AllocatorEffect;
import io.fastdp.ipam.AllocatorEffect.Broadcast;
import io.fastdp.ipam.AllocatorEffect.Log;
import io.fastdp.ipam.AllocatorEffect.Persist;
import io.fastdp.ipam.AllocatorEffect.Publish;
import io.fastdp.ipam.AllocatorEffect.Refuse;
import io.fastdp.ipam.AllocatorEffect.Reply;
import io.fastdp.ipam.AllocatorEffect.Unicast;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.AllocatorLogic;
import io.fastdp.ipam.AllocatorReply;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.gossip.AllocationCodec;
import io.fastdp.mesh.gossip.Delivery;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.peer.ConnectionFailure;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Feeds a batch of queued jobs (client requests, peer messages and timer ticks) to the IP address allocator. It
 * persists the changes of all jobs in one disk write (group commit), and only then sends the replies and messages. Only
 * the allocator's thread may use it.
 *
 * <p>If the write fails, the replies and messages are held back and the write is retried once a second. Meanwhile, new
 * requests fail with the reason. Received gossip is dropped, since peers repeat it.
 *
 * <p>An internal error in the allocator stops allocation until the agent restarts. The rest of the agent keeps running.
 */
final class BatchProcessor {
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Logger LOG = LoggerFactory.getLogger(BatchProcessor.class);

    private final AllocatorLogic logic;
    private final AllocatorService.Store store;
    private final Outgoing outgoing;
    private final Callers callers;
    private final InstantSource clock;
    private final List<AllocatorChange> unwritten = new ArrayList<>();
    private final List<Runnable> held = new ArrayList<>();
    private final List<Job> postponed = new ArrayList<>();
    /** Targets to save; null if the latest are saved. */
    private final AtomicReference<@Nullable List<String>> targets = new AtomicReference<>();

    private Optional<String> writeFailure = Optional.empty();

    /** The reachable peers, which are held back while the allocator takes no events. */
    private Optional<Set<PeerName>> reachable = Optional.empty();

    private Instant nextTry = Instant.MIN;
    private volatile Optional<String> fault = Optional.empty();

    BatchProcessor(
            AllocatorLogic logic,
            AllocatorService.Store store,
            Outgoing outgoing,
            Callers callers,
            InstantSource clock) {
        this.logic = logic;
        this.store = store;
        this.outgoing = outgoing;
        this.callers = callers;
        this.clock = clock;
    }

    /** Handles the jobs in their order. */
    void processBatch(List<Job> jobs) {
        if (writeFailure.isPresent() && !clock.instant().isBefore(nextTry)) {
            write();
        }
        if (writeFailure.isPresent()) {
            jobs.forEach(job -> reject(job, writeFailure.get()));
            return;
        }
        jobs.forEach(this::decide);
        write();
        List<String> newest = targets.getAndSet(null);
        if (newest != null) {
            writeTargets(newest);
        }
    }

    /** Saves the targets at the end of the next batch that can write. Any thread may call this. */
    void saveTargets(List<String> newest) {
        targets.set(newest);
    }

    /** Whether the allocator has had a fault; from any thread. */
    boolean isBroken() {
        return fault.isPresent();
    }

    private void writeTargets(List<String> newest) {
        try {
            store.saveTargets(newest, logic::snapshot);
        } catch (IOException e) {
            targets.compareAndSet(null, newest);
            LOG.debug("the peer list is not saved yet: {}", e.toString());
        }
    }

    /** The allocator's status, with the reason if a fault or the disk has stopped allocation. */
    AllocatorStatus status() {
        AllocatorStatus status = logic.status();
        Optional<String> why = fault.or(() -> writeFailure);
        return why.isEmpty() ? status : faulty(status, why.get());
    }

    private AllocatorStatus faulty(AllocatorStatus status, String why) {
        AllocatorStatus.Problems troubles = status.problems();
        return new AllocatorStatus(
                why,
                status.paxos(),
                status.range(),
                status.defaultSubnet(),
                status.rangeSize(),
                status.active(),
                status.entries().stream().map(this::withReachability).toList(),
                status.pendingClaims(),
                status.pendingAllocates(),
                new AllocatorStatus.Problems(
                        Optional.of(why),
                        troubles.conflicts(),
                        troubles.strays(),
                        troubles.held(),
                        troubles.abandonedRanges(),
                        troubles.gone(),
                        troubles.declaredGone()));
    }

    private AllocatorStatus.Entry withReachability(AllocatorStatus.Entry entry) {
        boolean isKnown = reachable.map(peers -> peers.contains(entry.peer())).orElse(entry.known());
        return new AllocatorStatus.Entry(
                entry.token(), entry.size(), entry.peer(), entry.nickName(), isKnown, entry.version());
    }

    private void decide(Job job) {
        if (fault.isPresent()) {
            reject(job, fault.get());
            return;
        }
        List<AllocatorEffect> effects;
        try {
            effects = logic.handle(job.event(), clock.instant());
        } catch (RuntimeException | AssertionError e) {
            // The allocator may be in an inconsistent state and must not hand out further addresses.
            String why =
                    "IP allocation has stopped because of an internal error; the agent restarts within two minutes: "
                            + e;
            LOG.error("{} (on {})", why, job.event(), e);
            fault = Optional.of(why);
            held.add(() -> {
                job.origin().refuse(ConnectionFailure.OTHER, why);
                callers.answerAll(new AllocatorReply.Failed(why));
            });
            return;
        }
        boolean refused = false;
        for (AllocatorEffect effect : effects) {
            if (effect instanceof Persist persist) {
                unwritten.addAll(persist.changes());
            } else {
                refused |= effect instanceof Refuse;
                held.add(() -> outgoing.carryOut(effect, job));
            }
        }
        if (job.relayed() && !refused) {
            held.add(() -> outgoing.passOn(job));
        }
    }

    private void reject(Job job, String why) {
        if (job.event() instanceof AllocatorEvent.PeersReachable event) {
            reachable = Optional.of(event.peers());
        }
        if (job.event() instanceof AllocatorEvent.Request request) {
            callers.answer(request.request(), new AllocatorReply.Failed(why));
        } else if (fault.isEmpty() && !job.isGossip() && !(job.event() instanceof AllocatorEvent.Tick)) {
            if (!(job.event() instanceof AllocatorEvent.CallerGone)) {
                // Only the newest event of each kind matters, such as the set of reachable peers.
                postponed.removeIf(
                        older -> older.event().getClass().equals(job.event().getClass()));
            }
            postponed.add(job);
        }
    }

    /** Writes the collected changes, then sends the replies and messages that wait for them. */
    private void write() {
        if (!unwritten.isEmpty()) {
            try {
                store.save(List.copyOf(unwritten), logic::snapshot);
            } catch (IOException e) {
                cannotWrite(e);
                return;
            }
            unwritten.clear();
        }
        if (writeFailure.isPresent()) {
            LOG.info("IPAM data can be persisted again");
            writeFailure = Optional.empty();
            reachable = fault.isPresent() ? reachable : Optional.empty();
        }
        List<Runnable> now = List.copyOf(held);
        held.clear();
        now.forEach(Runnable::run);
        if (!postponed.isEmpty() && fault.isEmpty()) {
            List<Job> late = List.copyOf(postponed);
            postponed.clear();
            processBatch(late);
        }
    }

    private void cannotWrite(IOException e) {
        String why = "Error persisting address data: " + e.getMessage();
        if (writeFailure.isEmpty()) {
            LOG.error("{}; no address is handed out until the write succeeds", why);
        }
        writeFailure = Optional.of(why);
        nextTry = clock.instant().plus(RETRY);
    }

    /** Sends the allocator's replies, messages and log lines. Confined to the allocator's thread. */
    record Outgoing(AllocationGossip gossip, GossipChannel channel, Callers callers) {
        private static final Logger LOG = LoggerFactory.getLogger(Outgoing.class);

        /** Carries out any effect but {@code Persist}, which must have been written before. */
        void carryOut(AllocatorEffect effect, Job job) {
            switch (effect) {
                case Reply reply -> callers.answer(reply.request(), reply.reply());
                case Publish publish -> gossip.publish(publish.state());
                case Broadcast _ -> channel.broadcast(gossip.newest());
                case Unicast unicast ->
                    channel.unicast(unicast.peer(), AllocationCodec.encodeMessage(unicast.message()));
                case Refuse refuse -> job.origin().refuse(refuse.failure(), refuse.text());
                case Log line -> log(line);
                case Persist _ -> {}
            }
        }

        /** Relays an accepted broadcast with this node's merged state. */
        void passOn(Job job) {
            job.origin().passOn(gossip.newest());
        }

        private static void log(Log line) {
            switch (line.level()) {
                case DEBUG -> LOG.atDebug().log(line.line());
                case INFO -> LOG.info("{}", line.text());
                case WARN -> LOG.warn("{}", line.text());
                case ERROR -> LOG.error("{}", line.text());
            }
        }
    }

    /** Callers that wait for an answer, by the number of their request. Thread-safe. */
    static final class Callers {
        private final AtomicLong numbers = new AtomicLong();
        private final Map<Long, CompletableFuture<AllocatorReply>> waiting = new ConcurrentHashMap<>();

        /** A number that no other request has. */
        long number() {
            return numbers.incrementAndGet();
        }

        CompletableFuture<AllocatorReply> expect(long number) {
            CompletableFuture<AllocatorReply> answer = new CompletableFuture<>();
            waiting.put(number, answer);
            return answer;
        }

        /** Answers the request, if its caller still waits. */
        void answer(long number, AllocatorReply reply) {
            CompletableFuture<AllocatorReply> answer = waiting.remove(number);
            if (answer != null) {
                answer.complete(reply);
            }
        }

        /** Answers all who still wait. */
        void answerAll(AllocatorReply reply) {
            waiting.keySet().forEach(number -> answer(number, reply));
        }
    }

    /**
     * An event for the allocator, and the peer's message that brought it. Immutable.
     *
     * @param event the event
     * @param origin accepts or refuses the message; {@link #OURS} for an event of this node
     * @param relayed whether the message is a broadcast, which is relayed unless it is refused
     */
    record Job(AllocatorEvent event, Delivery origin, boolean relayed) {
        /** For events of this node: there is no message to relay or to refuse. */
        static final Delivery OURS = new Delivery() {
            @Override
            public void passOn(GossipData data) {}

            @Override
            public void refuse(ConnectionFailure failure, String text) {}
        };

        static Job ours(AllocatorEvent event) {
            return new Job(event, OURS, false);
        }

        /** Whether a peer sent the event. Peers repeat all their messages. */
        boolean isGossip() {
            return event instanceof AllocatorEvent.StateReceived || event instanceof AllocatorEvent.MessageReceived;
        }
    }
}
