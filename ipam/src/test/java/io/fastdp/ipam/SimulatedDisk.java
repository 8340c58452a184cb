package io.fastdp.ipam;

import io.fastdp.ipam.AllocatorChange.AssignmentChanged;
import io.fastdp.ipam.AllocatorChange.AssignmentsCleared;
import io.fastdp.ipam.AllocatorChange.MetadataChanged;
import io.fastdp.ipam.AllocatorChange.RingChanged;
import io.fastdp.ipam.journal.JournalFile;
import io.fastdp.ipam.journal.JournalWriter;
import io.fastdp.ipam.journal.MemoryJournalFile;
import io.fastdp.ipam.journal.RecoveredState;
import io.fastdp.ipam.journal.SavedAllocations;
import io.fastdp.ipam.journal.SavedChange;
import io.fastdp.ipam.journal.SavedChange.Allocation;
import io.fastdp.ipam.ring.Ring;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;

/**
 * The files of a node: a snapshot followed by a journal, and the generation before. A write can end at any octet. Each
 * restart decodes the files again. Not thread-safe.
 */
final class SimulatedDisk {
    private static final int LONGEST_JOURNAL = 24;

    private final Random random;
    private final Ring nothing;
    private Optional<Generation> newest = Optional.empty();
    private Optional<Generation> before = Optional.empty();
    /** The state that a restart must find. */
    private AllocatorSnapshot kept;

    /** A file. */
    private static final class Generation {
        private final JournalWriter writer;
        private final ByteArrayOutputStream octets = new ByteArrayOutputStream();
        private int changes;

        Generation(JournalWriter writer) {
            this.writer = writer;
        }

        static Generation whole(long number, SavedAllocations content) {
            Generation file = new Generation(JournalWriter.generation(number));
            file.writer.snapshot(content, file::put);
            return file;
        }

        /** The same file for an agent that has read it. */
        Generation reopened(RecoveredState recovery) {
            Generation file = new Generation(JournalWriter.after(recovery));
            file.octets.writeBytes(octets.toByteArray());
            file.changes = changes;
            return file;
        }

        ByteBuffer append(List<AllocatorChange> added) {
            ByteBuffer record = writer.changes(
                    added.stream().<SavedChange>map(Allocation::new).toList());
            put(record.duplicate());
            changes++;
            return record;
        }

        void tear(List<AllocatorChange> added, Random random) {
            byte[] whole = octets.toByteArray();
            int record = append(added).remaining();
            byte[] torn = Arrays.copyOf(octets.toByteArray(), whole.length + 1 + random.nextInt(record - 1));
            octets.reset();
            octets.writeBytes(torn);
        }

        private void put(ByteBuffer record) {
            octets.write(record.array(), record.arrayOffset() + record.position(), record.remaining());
        }

        JournalFile read() {
            return new MemoryJournalFile(ByteBuffer.wrap(octets.toByteArray()));
        }

        JournalFile readWithFlippedBit(int bit) {
            byte[] flipped = octets.toByteArray();
            flipped[bit / Byte.SIZE % flipped.length] ^= (byte) (1 << bit % Byte.SIZE);
            return new MemoryJournalFile(ByteBuffer.wrap(flipped));
        }
    }

    SimulatedDisk(Random random, Ring nothing) {
        this.random = random;
        this.nothing = nothing;
        this.kept = nothing();
    }

    private AllocatorSnapshot nothing() {
        return AllocatorSnapshot.of(nothing, new AddressAssignments());
    }

    boolean hasRing() {
        return !kept.ring().isEmpty();
    }

    void write(List<AllocatorChange> changes) {
        append(changes);
        if (newest.orElseThrow().changes >= LONGEST_JOURNAL) {
            writeAnew();
        }
    }

    private void append(List<AllocatorChange> changes) {
        changes.forEach(this::keep);
        if (newest.isPresent()) {
            newest.get().append(changes);
        } else {
            newest = Optional.of(Generation.whole(1, content()));
        }
    }

    private void keep(AllocatorChange change) {
        if (change instanceof RingChanged changed) {
            kept = new AllocatorSnapshot(changed.ring(), kept.assignments(), kept.metadata());
        } else if (change instanceof MetadataChanged changed) {
            kept = new AllocatorSnapshot(kept.ring(), kept.assignments(), changed.metadata());
        } else if (change instanceof AssignmentChanged changed) {
            kept.assignments().put(changed.identifier(), changed.assignment());
        } else if (change instanceof AssignmentsCleared) {
            kept.assignments().clear();
        }
    }

    private SavedAllocations content() {
        return new SavedAllocations(Optional.of(kept), List.of(), OptionalLong.empty());
    }

    private void writeAnew() {
        before = newest;
        newest = newest.map(file -> Generation.whole(file.writer.generation() + 1, content()));
    }

    /** The agent crashes in the write; returns how far it got. */
    Occurrence writeAndDie(List<AllocatorChange> changes) {
        return switch (random.nextInt(newest.isPresent() ? 4 : 1)) {
            case 0 -> Occurrence.CRASH_BEFORE_WRITE;
            case 1 -> {
                newest.orElseThrow().tear(changes, random);
                yield Occurrence.CRASH_IN_WRITE;
            }
            case 2 -> {
                append(changes);
                yield Occurrence.CRASH_AFTER_WRITE;
            }
            default -> {
                append(changes);
                writeAnew();
                yield Occurrence.CRASH_AFTER_RENAME;
            }
        };
    }

    /**
     * Reads the files after a restart, and repairs damage as the store does. Sometimes flips a bit that can be
     * repaired.
     */
    RecoveredState read() {
        Optional<JournalFile> older = before.map(Generation::read);
        int bit = random.nextInt(Integer.MAX_VALUE);
        RecoveredState damaged = RecoveredState.of(newest.map(file -> file.readWithFlippedBit(bit)), older);
        boolean mended = newest.isPresent() && !damaged.addressesMayLack();
        RecoveredState found = mended ? damaged : RecoveredState.of(newest.map(Generation::read), older);
        if (newest.isPresent() && !found.content().snapshot().equals(Optional.of(kept))) {
            throw new IllegalStateException("written was " + kept + ", found is " + found);
        }
        return recovered(found);
    }

    /** The same after the newest file was lost, so that the result may be old. */
    RecoveredState readOlder() {
        return recovered(RecoveredState.of(Optional.empty(), before.map(Generation::read)));
    }

    /** Everything is lost. */
    RecoveredState lose() {
        newest = Optional.empty();
        before = Optional.empty();
        kept = nothing();
        return RecoveredState.NOTHING;
    }

    boolean hasOlder() {
        return before.isPresent();
    }

    private RecoveredState recovered(RecoveredState recovery) {
        kept = recovery.content().snapshot().map(SimulatedDisk::copy).orElseGet(this::nothing);
        if (recovery.damage().isPresent()) {
            newest = Optional.of(Generation.whole(recovery.generation() + 2, content()));
            before = Optional.empty();
        } else {
            newest = newest.map(file -> file.reopened(recovery));
        }
        return recovery;
    }

    /** A copy, because the allocator changes the holdings of its snapshot. */
    private static AllocatorSnapshot copy(AllocatorSnapshot read) {
        return new AllocatorSnapshot(
                read.ring(), AddressAssignments.of(read.assignments().asMap(), leftOut -> {}), read.metadata());
    }

    /** The saved state, without decoding the files. */
    AllocatorSnapshot snapshot() {
        return kept;
    }
}
