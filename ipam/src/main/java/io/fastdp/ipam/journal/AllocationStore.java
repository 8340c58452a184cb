package io.fastdp.ipam.journal;

import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.IoReason;
import io.fastdp.ipam.AllocatorChange;
import io.fastdp.ipam.AllocatorChange.MetadataChanged;
import io.fastdp.ipam.AllocatorChange.RingChanged;
import io.fastdp.ipam.AllocatorSnapshot;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.journal.JournalFiles.Predecessor;
import io.fastdp.ipam.journal.SavedChange.Allocation;
import io.fastdp.ipam.journal.SavedChange.TargetsChanged;
import io.fastdp.ipam.journal.SavedChange.WeaveNetDataImported;
import io.fastdp.ipam.ring.Ring;
import io.fastdp.ipam.service.AllocatorService;
import io.fastdp.netlink.AdvisoryLock;
import io.fastdp.netlink.NetlinkException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists the IP allocator's state in {@code <db-prefix>ipam.journal}, as a snapshot followed by a journal of changes.
 * Only the allocator's thread may use it.
 *
 * <p>Once {@link #save} has returned, a change survives the end of this process. Range transfers between peers and
 * election votes also survive a power failure. Address assignments may not, which is acceptable because the power
 * failure also stops the containers that use them.
 *
 * <p>A corrupt file is moved aside and logged once, and never prevents startup. While the disk rejects writes, {@link
 * #save} fails.
 */
public final class AllocationStore implements AllocatorService.Store {
    /**
     * The journal size at which the file is compacted: large enough for that to be rare, small enough to read quickly.
     */
    static final long LONGEST_JOURNAL = 4L << 20;

    private static final Logger LOG = LoggerFactory.getLogger(AllocationStore.class);

    private final JournalFiles files;
    private final WeaveNetDataLock weaveNet;
    private final long longestJournal;
    private final FlushRule flush = new FlushRule();
    private final Loaded loaded;
    private final boolean followsWeaveNet;
    private Optional<AdvisoryLock> lock;
    private JournalWriter writer;
    private JournalWriter.@Nullable Output out;
    private List<String> targets;
    private OptionalLong weaveNetTransaction;
    private long compactAt;
    private boolean failing;

    private AllocationStore(
            JournalFiles files, WeaveNetDataLock weaveNet, Optional<AdvisoryLock> lock, long longestJournal) {
        this.files = files;
        this.weaveNet = weaveNet;
        this.lock = lock;
        this.longestJournal = longestJournal;
        RecoveredState recovery = files.recover();
        this.writer = JournalWriter.after(recovery);
        this.loaded = withWeaveNetData(recovery);
        this.targets = loaded.content().targets();
        this.weaveNetTransaction = loaded.content().weaveNetTransaction();
        this.followsWeaveNet = !weaveNetTransaction.equals(recovery.content().weaveNetTransaction());
        begin(recovery);
    }

    /**
     * Locks and reads the files of this prefix.
     *
     * @throws AllocationsInUseException another agent, or Weave Net, holds them
     */
    public static AllocationStore open(String dbPrefix) throws AllocationsInUseException {
        return open(dbPrefix, LONGEST_JOURNAL);
    }

    /** Whether the journal of this prefix contains a ring. */
    public static boolean hasRing(String dbPrefix) {
        return JournalFiles.ofJournal(dbPrefix)
                .recover()
                .content()
                .snapshot()
                .filter(snapshot -> !snapshot.ring().isEmpty())
                .isPresent();
    }

    /** The range of the ring that an agent would load from this prefix, or import from Weave Net. It changes no file. */
    public static Optional<Cidr> savedRange(String dbPrefix) {
        return inspect(dbPrefix).map(SavedRange::range);
    }

    /** Like {@link #savedRange}, with the users of that range. */
    public static Optional<SavedRange> inspect(String dbPrefix) {
        SavedAllocations ours = JournalFiles.ofJournal(dbPrefix).recover().content();
        Optional<SavedAllocations> imported = WeaveNetDataLock.read(AgentFile.WEAVE_DATABASE.path(dbPrefix))
                .filter(theirs -> theirs.snapshot().isPresent() && isNewer(theirs, ours));
        return imported.orElse(ours).snapshot().flatMap(snapshot -> SavedRange.of(snapshot, imported.isPresent()));
    }

    /** Whether an agent holds the files of this prefix. */
    public static boolean isInUse(String dbPrefix) {
        Path lock = JournalFiles.ofJournal(dbPrefix).lock();
        if (!Files.exists(lock)) {
            return false;
        }
        try {
            Optional<AdvisoryLock> free = AdvisoryLock.exclusive(lock);
            free.ifPresent(AdvisoryLock::close);
            return free.isEmpty();
        } catch (NetlinkException e) {
            LOG.warn("Cannot determine whether an agent is running: {}", e.toString());
            return false;
        }
    }

    /** Opens the store with another compaction threshold. */
    static AllocationStore open(String dbPrefix, long longestJournal) throws AllocationsInUseException {
        JournalFiles files = JournalFiles.ofJournal(dbPrefix);
        Optional<AdvisoryLock> lock = Optional.empty();
        try {
            lock = Optional.of(lock(files));
        } catch (AllocationsInUseException e) {
            throw e;
        } catch (IOException e) {
            LOG.warn(
                    "Cannot lock {}: {}; no address is handed out until it can be locked",
                    files.lock(),
                    IoReason.of(e));
        }
        try {
            WeaveNetDataLock weaveNet = WeaveNetDataLock.open(AgentFile.WEAVE_DATABASE.path(dbPrefix));
            return new AllocationStore(files, weaveNet, lock, longestJournal);
        } catch (AllocationsInUseException e) {
            lock.ifPresent(AdvisoryLock::close);
            throw e;
        }
    }

    private static AdvisoryLock lock(JournalFiles files) throws IOException {
        try {
            Files.createDirectories(files.folder());
            Files.createFile(files.lock());
        } catch (FileAlreadyExistsException e) {
            LOG.debug("{} exists from an earlier run", files.lock());
        }
        return AdvisoryLock.exclusive(files.lock())
                .orElseThrow(() -> new AllocationsInUseException(files.path(), "another agent"));
    }

    /** Prefers the data of Weave Net if it was not read before: it ran before the first agent, or again since. */
    private Loaded withWeaveNetData(RecoveredState recovery) {
        Optional<SavedAllocations> theirs = WeaveNetDataLock.read(weaveNet.path())
                .filter(content -> content.snapshot().isPresent());
        if (theirs.isEmpty() || !isNewer(theirs.get(), recovery.content())) {
            return new Loaded(recovery.content(), recovery.addressesMayLack(), recovery.ringMayBeStale());
        }
        boolean first = recovery.generation() == 0;
        LOG.info(
                "Took over the ring and the addresses of {} containers from {}{}",
                theirs.get().snapshot().map(s -> s.assignments().size()).orElse(0),
                weaveNet.path(),
                first ? "" : ", because it was changed after we last read it");
        return new Loaded(theirs.get(), !first, false);
    }

    private static boolean isNewer(SavedAllocations theirs, SavedAllocations ours) {
        long seen = ours.weaveNetTransaction().orElse(-1);
        return theirs.weaveNetTransaction().orElse(-1) > seen;
    }

    private void begin(RecoveredState recovery) {
        try {
            if (recovery.damage().isPresent()) {
                repair(recovery);
            } else if (followsWeaveNet && lock.isPresent()) {
                rewrite(Predecessor.BEHIND, loaded.content());
            } else if (recovery.generation() > 0 && lock.isPresent()) {
                resumeAppending(new JournalWriter.Output(files.path()), recovery.snapshotEnd());
            }
        } catch (IOException e) {
            failed(e);
        }
        loaded.content().snapshot().ifPresent(snapshot -> flush.saved(snapshot.ring()));
    }

    private void repair(RecoveredState recovery) throws IOException {
        String consequence = !recovery.addressesMayLack()
                ? "nothing was lost: the state was recovered from the previous generation"
                : "the latest allocations may be missing, so the bridge and containers are scanned for them";
        LOG.warn(
                "{} is damaged: {}; it is kept as {}; {}",
                files.path(),
                recovery.damage().orElse("unknown"),
                files.damaged(),
                consequence);
        if (lock.isPresent()) {
            rewrite(Predecessor.DAMAGED, loaded.content());
        }
    }

    /**
     * The state that was read when the store was opened. The allocator that starts from it takes ownership of its
     * address assignments.
     */
    public Loaded loaded() {
        return loaded;
    }

    /** Whether {@link #loaded} was imported from Weave Net, whose router has run since the last agent. */
    public boolean followsWeaveNet() {
        return followsWeaveNet;
    }

    /**
     * Saves changes atomically.
     *
     * @param changes the changes, which belong together
     * @param all the whole state after the changes; requested occasionally
     * @throws IOException if the changes may be lost, so that no peer or caller may learn of them. A later successful
     *     call saves them too
     */
    @Override
    public void save(Collection<AllocatorChange> changes, Supplier<AllocatorSnapshot> all) throws IOException {
        write(changes.stream().<SavedChange>map(Allocation::new).toList(), all);
    }

    /**
     * Saves the addresses to connect to after a restart.
     *
     * @param all as for {@link #save}
     * @throws IOException they may be lost. A later successful call saves them
     */
    @Override
    public void saveTargets(List<String> newTargets, Supplier<AllocatorSnapshot> all) throws IOException {
        if (newTargets.equals(targets)) {
            return;
        }
        targets = List.copyOf(newTargets);
        write(List.of(new TargetsChanged(targets)), all);
    }

    /**
     * Saves the newest transaction read from Weave Net's data file, so that the file is read again only after Weave Net
     * ran.
     *
     * @param all as for {@link #save}
     * @throws IOException it may be lost
     */
    void saveWeaveNetTransaction(long transaction, Supplier<AllocatorSnapshot> all) throws IOException {
        if (weaveNetTransaction.equals(OptionalLong.of(transaction))) {
            return;
        }
        weaveNetTransaction = OptionalLong.of(transaction);
        write(List.of(new WeaveNetDataImported(transaction)), all);
    }

    private void write(List<SavedChange> changes, Supplier<AllocatorSnapshot> all) throws IOException {
        boolean mustFlush = flush.isNeededFor(changes);
        JournalWriter.Output present = out;
        try {
            if (present == null) {
                rewrite(Predecessor.BEHIND, content(all));
            } else {
                present.append(writer.changes(changes));
                if (mustFlush) {
                    present.sync();
                }
            }
        } catch (IOException e) {
            failed(e);
            throw e;
        }
        succeeded(changes);
        compact(all);
    }

    /** Compacts a long journal. If that fails, the current file has all changes and stays in use. */
    private void compact(Supplier<AllocatorSnapshot> all) {
        JournalWriter.Output present = out;
        if (present == null || present.length() < compactAt) {
            return;
        }
        try {
            rewrite(Predecessor.COMPLETE, content(all));
        } catch (IOException e) {
            compactAt = present.length() + longestJournal;
            LOG.warn("Cannot compact {}: {}; it keeps growing", files.path(), IoReason.of(e));
        }
    }

    private SavedAllocations content(Supplier<AllocatorSnapshot> all) {
        return new SavedAllocations(Optional.of(all.get()), targets, weaveNetTransaction);
    }

    /** Skips a generation number if the present file lacks changes, so that it is not used to repair the new one. */
    private void rewrite(Predecessor present, SavedAllocations content) throws IOException {
        if (lock.isEmpty()) {
            lock = Optional.of(lock(files));
        }
        JournalWriter fresh = JournalWriter.generation(writer.generation() + (present == Predecessor.COMPLETE ? 1 : 2));
        JournalWriter.Output replaced = files.replace(present, to -> fresh.snapshot(content, to));
        closeOutput();
        writer = fresh;
        resumeAppending(replaced, replaced.length());
    }

    private void resumeAppending(JournalWriter.Output output, long snapshotEnd) {
        out = output;
        compactAt = snapshotEnd + Math.max(longestJournal, snapshotEnd);
    }

    private void succeeded(List<SavedChange> changes) {
        flush.saved(changes);
        if (failing) {
            failing = false;
            LOG.info("{} is writable again", files.path());
        }
    }

    /** The file on the disk may lack changes, so the next write replaces it. */
    private void failed(IOException reason) {
        closeOutput();
        if (!failing) {
            failing = true;
            LOG.warn(
                    "Cannot write {}: {}; no address is handed out until it can be written: free space on that disk"
                            + " and make the directory writable, or choose another with --db-prefix",
                    files.path(),
                    IoReason.of(reason));
        }
    }

    private void closeOutput() {
        JournalWriter.Output present = out;
        out = null;
        if (present != null) {
            try {
                present.close();
            } catch (IOException e) {
                LOG.debug("closing {}: {}", files.path(), e.toString());
            }
        }
    }

    /** Flushes and releases the files. */
    @Override
    public void close() {
        JournalWriter.Output present = out;
        if (present != null) {
            try {
                present.sync();
            } catch (IOException e) {
                LOG.warn("Cannot flush {}: {}", files.path(), e.toString());
            }
        }
        closeOutput();
        weaveNet.close();
        lock.ifPresent(AdvisoryLock::close);
        lock = Optional.empty();
    }

    /**
     * Decides which changes must survive a loss of power before they are announced: votes, and changes of the ranges
     * that this node owns. Versions and free counts of our ranges need not, as other peers return them; nor do ranges
     * of others. Not thread-safe.
     */
    static final class FlushRule {
        private Optional<Ring> last = Optional.empty();

        boolean isNeededFor(List<SavedChange> changes) {
            return changes.stream()
                    .anyMatch(change -> change instanceof Allocation(MetadataChanged _)
                            || (change instanceof Allocation(RingChanged changed) && movesSpace(changed.ring())));
        }

        private boolean movesSpace(Ring ring) {
            return last.isEmpty()
                    || !last.get().universe().equals(ring.universe())
                    || !last.get().seeds().equals(ring.seeds())
                    || !last.get().self().equals(ring.self())
                    || !last.get().ownedSpans().equals(ring.ownedSpans());
        }

        void saved(List<SavedChange> changes) {
            for (SavedChange change : changes) {
                if (change instanceof Allocation(RingChanged changed)) {
                    saved(changed.ring());
                }
            }
        }

        void saved(Ring ring) {
            last = Optional.of(ring);
        }
    }

    /**
     * The saved state with which an allocator starts. Immutable.
     *
     * @param content the saved state; its peer name and range are not checked
     * @param addressesMayLack whether addresses may be in use that are not in the content: those found on the bridge
     *     and in containers must be claimed before the first allocation
     * @param ringMayBeStale whether ranges may have been given away after the ring was saved: the allocator must then
     *     be started as outdated
     */
    public record Loaded(SavedAllocations content, boolean addressesMayLack, boolean ringMayBeStale) {}

    /**
     * Thrown if another process has locked the file. Both would allocate the same addresses, so the caller retries
     * after that process has exited.
     */
    public static final class AllocationsInUseException extends IOException {
        private static final long serialVersionUID = 1L;

        private final String file;
        private final String holder;

        /** An error for this file and the process that holds it. */
        AllocationsInUseException(Path file, String holder) {
            super(file + " is locked by " + holder + "; no address is handed out until it exits");
            this.file = file.toString();
            this.holder = holder;
        }

        String file() {
            return file;
        }

        String holder() {
            return holder;
        }
    }
}
