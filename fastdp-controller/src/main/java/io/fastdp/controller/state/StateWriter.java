package io.fastdp.controller.state;

import io.fastdp.base.concurrent.LatestValue;
import io.fastdp.base.file.DeferredWriter;
import io.fastdp.base.file.IoReason;
import io.fastdp.base.file.SaveFailures;
import io.fastdp.base.file.StateFile;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.retry.Backoff;
import io.fastdp.controller.endpoints.EndpointClaim;
import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.controller.endpoints.EndpointGossip;
import io.fastdp.controller.forwarding.ForwardingState;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists the forwarding state for the next agent on this node, shortly after each change. Thread-safe; writes on its
 * own thread, {@code fastdp-state}, because the disk may be slow.
 *
 * <p>While the state is large, only changes are appended to its {@link StateJournal}. The whole state is written at
 * shutdown.
 *
 * <p>A write failure is logged once and retried with exponential backoff.
 */
public final class StateWriter implements AutoCloseable {
    /** Long enough to batch the changes at startup into one write that does not compete with the handshakes. */
    static final Duration DELAY = Duration.ofSeconds(1);

    /** The longest delay bounds the changes that are lost if the agent dies before the next attempt. */
    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(1));

    /** Up to this many claims, a full snapshot is always written, which takes no longer than the fsync. */
    static final int JOURNAL_THRESHOLD = 1000;

    private final StateFile file;
    private final EndpointGossip endpoints;
    private final KnownPeers known;
    private final Logger log;
    private final ScheduledExecutorService thread;
    private final DeferredWriter writer;

    /** A caller that puts the first value here also schedules a {@link #write}. */
    private final LatestValue<ForwardingState> newest = new LatestValue<>();

    // The following fields are confined to the writer's thread.
    private @Nullable Written written;
    private final SaveFailures failures;
    private boolean isDeleted;

    /** The state whose write has failed. The retry writes it, unless there is a newer one. */
    private Optional<ForwardingState> unsaved = Optional.empty();

    /**
     * The state that is on disk.
     *
     * @param mesh the state without claims
     * @param isSnapshot whether the journal is empty
     */
    private record Written(SavedState mesh, EndpointClaims claims, StateJournal journal, boolean isSnapshot) {}

    /**
     * Creates a writer, which writes nothing until it is given a state.
     *
     * @param problems records write failures for the status pages
     */
    public StateWriter(StateFile file, EndpointGossip endpoints, KnownPeers known, OpenProblems problems) {
        this(
                file,
                endpoints,
                known,
                LoggerFactory.getLogger(StateWriter.class),
                DeferredWriter.thread("fastdp-state"),
                problems);
    }

    /** For tests, with their own logger and executor. */
    StateWriter(
            StateFile file,
            EndpointGossip endpoints,
            KnownPeers known,
            Logger log,
            ScheduledExecutorService thread,
            OpenProblems problems) {
        this.file = file;
        this.endpoints = endpoints;
        this.known = known;
        this.log = log;
        this.thread = thread;
        this.writer = new DeferredWriter(thread, BACKOFF, this::write);
        this.failures = new SaveFailures(file, problems);
    }

    /** Schedules a write of this state. */
    public void save(ForwardingState state) {
        if (newest.put(state)) {
            writer.saveWithin(DELAY);
        }
    }

    /** Deletes the saved state and stops writing, so that the next agent starts from scratch. */
    public void delete() {
        thread.execute(() -> {
            isDeleted = true;
            try {
                file.delete();
                Files.deleteIfExists(StateJournal.pathBeside(file.path()));
            } catch (IOException e) {
                log.warn(
                        "Cannot remove {}: {}; remove it manually, or the next agent will restore its content",
                        file.path(),
                        e.toString());
            }
        });
    }

    private boolean write() {
        Optional<ForwardingState> state = newest.take().or(() -> unsaved);
        unsaved = Optional.empty();
        if (state.isEmpty() || isDeleted) {
            return true;
        }
        SavedState mesh = SavedState.of(state.get(), EndpointClaims.NONE).withKnown(known.entries());
        EndpointClaims claims = endpoints.claims();
        Written before = written;
        // After a failure, a full snapshot is written.
        written = null;
        try {
            written = before == null ? writeSnapshot(mesh, claims) : writeChanges(before, mesh, claims);
            succeeded();
            return true;
        } catch (IOException e) {
            failed(e);
            unsaved = state;
            return false;
        }
    }

    private Written writeSnapshot(SavedState mesh, EndpointClaims claims) throws IOException {
        return new Written(mesh, claims, StateJournal.writeSnapshot(file, mesh.with(claims.all())), true);
    }

    private Written writeChanges(Written before, SavedState mesh, EndpointClaims claims) throws IOException {
        List<EndpointClaim> newClaims = claims.newSince(before.claims());
        boolean sameMesh = mesh.equals(before.mesh());
        if (sameMesh && newClaims.isEmpty()) {
            return before;
        }
        if (claims.size() <= JOURNAL_THRESHOLD || before.journal().isFull()) {
            return writeSnapshot(mesh, claims);
        }
        before.journal().append(mesh.with(newClaims), sameMesh);
        return new Written(mesh, claims, before.journal(), false);
    }

    /** Leaves a full snapshot, in case the next agent is of a release that does not read the journal. */
    private void writeLast() {
        write();
        Written last = written;
        try {
            if (last != null && !last.isSnapshot() && !isDeleted) {
                written = writeSnapshot(last.mesh(), last.claims());
            }
        } catch (IOException e) {
            log.debug("Cannot merge the journal into {}: {}", file.path(), IoReason.of(e));
        }
    }

    private void succeeded() {
        if (failures.count() > 0) {
            log.info("{} was written after {} failed attempts", file.path(), failures.count());
        }
        failures.clear();
    }

    private void failed(IOException reason) {
        if (failures.count() == 0) {
            log.warn(
                    "Cannot write {}: {}; a restarted agent would use stale state and drop traffic."
                            + " Free disk space and make the directory writable, or choose another with --db-prefix."
                            + " Retrying at least once a minute",
                    file.path(),
                    IoReason.of(reason));
        }
        failures.add(reason, "a restart would drop traffic");
    }

    /** Writes any pending state and stops the thread, waiting up to {@link DeferredWriter#SHUTDOWN_TIMEOUT}. */
    @Override
    public void close() {
        close(DeferredWriter.SHUTDOWN_TIMEOUT);
    }

    void close(Duration timeout) {
        thread.execute(this::writeLast);
        writer.close(timeout);
    }
}
