package io.fastdp.ipam.journal;

import io.fastdp.ipam.AllocatorChange.RingChanged;
import io.fastdp.ipam.journal.SavedAllocations.MalformedSavedException;
import io.fastdp.ipam.journal.SavedChange.Allocation;
import java.util.List;
import java.util.Optional;

/**
 * Replays one journal file: applies all intact records in order, and notes which parts of the result are uncertain.
 * After a corrupt region it searches for the next intact record, so that one flipped bit does not lose all later
 * records.
 */
final class JournalReplay {
    private static final int UNKNOWN = -1;

    /** Limits checksums of octets that only look like records, as a multiple of the file's size. */
    private static final long MAX_WASTED_READ_FACTOR = 8;

    private final JournalFile file;
    private final ReplayedState state;
    /** Whether to skip the snapshot, because the state already has its content. */
    private final boolean onlyChanges;

    private long wastedReads;
    private long next;
    private long generation = UNKNOWN;
    private boolean snapshotDamaged;
    private boolean snapshotEnded;
    private long snapshotEnd;
    private boolean journalDamaged;
    private boolean ringUncertain;
    private Optional<String> damage = Optional.empty();

    private JournalReplay(JournalFile file, ReplayedState state, boolean onlyChanges) {
        this.file = file;
        this.state = state;
        this.onlyChanges = onlyChanges;
    }

    static JournalReplay of(JournalFile file, ReplayedState state) {
        return of(file, state, false);
    }

    /** Applies only the changes after the snapshot, to a state that equals the snapshot. */
    static JournalReplay ofChanges(JournalFile file, ReplayedState state) {
        return of(file, state, true);
    }

    private static JournalReplay of(JournalFile file, ReplayedState state, boolean onlyChanges) {
        JournalReplay scan = new JournalReplay(file, state, onlyChanges);
        scan.run();
        return scan;
    }

    private void run() {
        long at = 0;
        while (at < file.size()) {
            Optional<JournalRecord> record = JournalRecord.read(file, at);
            if (record.isPresent() && record.get().sequence() == next) {
                accept(record.get(), at);
                at = record.get().end();
            } else {
                damaged("octet " + at + " is not in a record with a valid checksum");
                at = search(at);
            }
        }
        if (!snapshotEnded) {
            damaged("its snapshot is truncated");
        }
    }

    /**
     * Returns the offset of the next intact record that may follow, or else the end of the file. That record's sequence
     * number becomes the expected one.
     */
    private long search(long from) {
        for (long at = from; at <= file.size() - JournalRecord.HEADER; at++) {
            int size = JournalRecord.candidate(file, at);
            if (size > 0) {
                Optional<JournalRecord> record = JournalRecord.read(file, at);
                if (record.isPresent() && record.get().sequence() >= next) {
                    next = record.get().sequence();
                    return at;
                }
                wastedReads += size;
                if (wastedReads > MAX_WASTED_READ_FACTOR * file.size()) {
                    break;
                }
            }
        }
        return file.size();
    }

    private void accept(JournalRecord record, long at) {
        next = record.sequence() + 1;
        try {
            JournalEntryDecoder reader = new JournalEntryDecoder(record.content());
            switch (record.kind()) {
                case JournalRecord.BEGIN -> begin(reader);
                case JournalRecord.END -> end(reader, record.end());
                case JournalRecord.CHANGES -> apply(reader.changes());
                default -> throw new MalformedSavedException("record of unknown kind " + record.kind());
            }
        } catch (MalformedSavedException e) {
            damaged("the record at octet " + at + " cannot be read: " + e.getMessage());
        }
    }

    private void begin(JournalEntryDecoder reader) throws MalformedSavedException {
        long version = reader.header();
        if (version != JournalWriter.VERSION) {
            throw new MalformedSavedException(
                    "its format is version " + version + ", this program knows " + JournalWriter.VERSION);
        }
        generation = reader.header();
    }

    private void end(JournalEntryDecoder reader, long at) throws MalformedSavedException {
        generation = reader.header();
        snapshotEnded = true;
        snapshotEnd = at;
        snapshotDamaged |= journalDamaged;
        journalDamaged = false;
    }

    private void apply(List<SavedChange> changes) {
        for (SavedChange change : changes) {
            if (snapshotEnded || !onlyChanges) {
                state.apply(change);
            }
            ringUncertain &= !(change instanceof Allocation(RingChanged _));
        }
    }

    private void damaged(String what) {
        journalDamaged = true;
        ringUncertain = true;
        damage = damage.or(() -> Optional.of(what));
    }

    /** Describes the first corruption; empty if the file is intact. */
    Optional<String> damage() {
        return damage;
    }

    /** Whether a part of the snapshot is missing. */
    boolean lacksSnapshot() {
        return snapshotDamaged || !snapshotEnded;
    }

    /** Whether the end of the snapshot is missing. */
    boolean lacksSnapshotEnd() {
        return !snapshotEnded;
    }

    /** Whether changes after the snapshot may be missing; meaningful only for a file whose snapshot has an end. */
    boolean lacksChanges() {
        return journalDamaged;
    }

    /** Whether a later ring than the last one found may be missing. */
    boolean ringUncertain() {
        return ringUncertain;
    }

    /** The number of the generation, negative if it is not known. */
    long generation() {
        return generation;
    }

    /** Where in the file the snapshot ends. */
    long snapshotEnd() {
        return snapshotEnd;
    }

    long nextSequence() {
        return next;
    }
}
