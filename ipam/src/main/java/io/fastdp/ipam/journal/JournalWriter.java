package io.fastdp.ipam.journal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fastdp.ipam.AddressAssignment;
import io.fastdp.ipam.AllocatorChange.AssignmentChanged;
import io.fastdp.ipam.AllocatorChange.AssignmentsCleared;
import io.fastdp.ipam.AllocatorChange.MetadataChanged;
import io.fastdp.ipam.AllocatorChange.RingChanged;
import io.fastdp.ipam.AllocatorMetadata;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.election.Ballot;
import io.fastdp.ipam.election.NodeId;
import io.fastdp.ipam.election.ProposalId;
import io.fastdp.ipam.journal.SavedChange.Allocation;
import io.fastdp.ipam.journal.SavedChange.TargetsChanged;
import io.fastdp.ipam.journal.SavedChange.WeaveNetDataImported;
import io.fastdp.ipam.ring.Ring;
import io.fastdp.ipam.ring.RingEntry;
import io.fastdp.mesh.peer.PeerName;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Encodes the records of a journal file. The caller writes {@link #snapshot} first and then appends every result of
 * {@link #changes}, in order. Not thread-safe.
 */
public final class JournalWriter {
    /** The format version. An older reader treats a file of a newer version as corrupt. */
    static final int VERSION = 1;

    private static final int PIECE = 1 << 16;

    private final long generation;
    private long sequence;

    private JournalWriter(long generation, long sequence) {
        this.generation = generation;
        this.sequence = sequence;
    }

    /**
     * The writer of a new file. Generations are counted; each begins with a snapshot of the state at the end of the one
     * before.
     */
    public static JournalWriter generation(long generation) {
        return new JournalWriter(generation, 0);
    }

    /** Creates a writer that appends to an intact file. */
    public static JournalWriter after(RecoveredState recovery) {
        return new JournalWriter(recovery.generation(), recovery.nextSequence());
    }

    /** Which generation this is. */
    public long generation() {
        return generation;
    }

    /** Encodes the complete state, in chunks. */
    public void snapshot(SavedAllocations content, Consumer<ByteBuffer> to) {
        to.accept(begin());
        to.accept(changes(content.frame()));
        content.snapshot().ifPresent(kept -> assignments(kept.assignments().asMap(), to));
        to.accept(end());
    }

    private void assignments(Map<String, AddressAssignment> all, Consumer<ByteBuffer> to) {
        ChangeWriter writer = new ChangeWriter();
        for (Map.Entry<String, AddressAssignment> entry : all.entrySet()) {
            writer.assignment(entry.getKey(), entry.getValue());
            if (writer.size() >= PIECE) {
                to.accept(record(JournalRecord.CHANGES, writer));
                writer = new ChangeWriter();
            }
        }
        if (writer.size() > 0) {
            to.accept(record(JournalRecord.CHANGES, writer));
        }
    }

    ByteBuffer begin() {
        return record(JournalRecord.BEGIN, new ChangeWriter().number(VERSION).number(generation));
    }

    ByteBuffer end() {
        return record(JournalRecord.END, new ChangeWriter().number(generation));
    }

    /** Encodes changes as one record, so that a reader sees all of them or none. */
    public ByteBuffer changes(Collection<SavedChange> changes) {
        ChangeWriter writer = new ChangeWriter();
        changes.forEach(writer::change);
        return record(JournalRecord.CHANGES, writer);
    }

    private ByteBuffer record(int kind, ChangeWriter content) {
        return JournalRecord.write(sequence++, kind, content.octets());
    }

    /**
     * Encodes changes for {@link JournalEntryDecoder}: a kind, then numbers as unsigned LEB128 varints, and strings and lists
     * with a length prefix.
     */
    static final class ChangeWriter {
        static final int RING = 1;
        static final int HOLDING = 2;
        static final int TARGETS = 3;
        static final int WEAVE_NET_IMPORT = 4;
        /** Like {@link #OLD_MEMORY} an older form of {@link #MEMORY} with fewer fields; only read. */
        static final int OLDEST_MEMORY = 5;

        static final int OLD_MEMORY = 6;
        static final int FORGOTTEN = 7;
        static final int MEMORY = 8;

        private static final int MAX_VARINT_OCTETS = 10;
        private static final int FIRST_ROOM = 128;

        private ByteBuffer out = ByteBuffer.allocate(FIRST_ROOM);

        ChangeWriter change(SavedChange change) {
            switch (change) {
                case Allocation(AssignmentChanged changed) -> assignment(changed.identifier(), changed.assignment());
                case Allocation(AssignmentsCleared _) -> number(FORGOTTEN);
                case Allocation(RingChanged changed) -> number(RING).ring(changed.ring());
                case Allocation(MetadataChanged changed) -> number(MEMORY).metadata(changed.metadata());
                case TargetsChanged targets -> number(TARGETS).list(targets.targets(), this::text);
                case WeaveNetDataImported weaveNet -> number(WEAVE_NET_IMPORT).number(weaveNet.transaction());
            }
            return this;
        }

        /** Encodes the addresses of one identifier as a change. */
        void assignment(String identifier, AddressAssignment assignment) {
            number(HOLDING).text(identifier);
            number(assignment.container() ? 1 : 0);
            list(
                    assignment.addresses(),
                    (Cidr cidr) -> number(Ipv4.toLong(cidr.address())).number(cidr.prefixLength()));
        }

        private void ring(Ring ring) {
            span(ring.universe());
            name(ring.self());
            list(ring.seeds(), this::name);
            list(ring.entries(), this::entry);
        }

        private void entry(RingEntry entry) {
            number(entry.token()).name(entry.peer());
            number(entry.version()).number(entry.free());
        }

        private void metadata(AllocatorMetadata metadata) {
            Optional<Ballot> ballot = metadata.ballot();
            number(ballot.isPresent() ? 1 : 0);
            ballot.ifPresent(this::ballot);
            list(metadata.stale(), this::span);
            list(metadata.splitBrainPeers(), this::name);
            list(metadata.wanted().entrySet(), want -> number(want.getKey()).list(want.getValue(), this::name));
            list(metadata.gone(), this::name);
            list(metadata.remaining(), this::name);
            list(metadata.holders(), this::name);
            list(metadata.lost(), this::name);
        }

        private void ballot(Ballot ballot) {
            node(ballot.voter());
            proposal(ballot.claims().promise());
            proposal(ballot.claims().accepted());
            list(ballot.claims().acceptedValue().value(), this::name);
            proposal(ballot.claims().acceptedValue().origin());
        }

        private void proposal(ProposalId proposal) {
            number(proposal.round());
            node(proposal.proposer());
        }

        private void node(NodeId node) {
            name(node.name());
            number(node.uid().value());
        }

        private void span(Span span) {
            number(span.start()).number(span.end());
        }

        private void name(PeerName name) {
            number(name.value());
        }

        private <T> void list(Collection<T> elements, Consumer<T> write) {
            number(elements.size());
            elements.forEach(write);
        }

        private void text(String text) {
            byte[] octets = text.getBytes(UTF_8);
            number(octets.length);
            room(octets.length).put(octets);
        }

        /** Encodes a number as unsigned. */
        ChangeWriter number(long number) {
            ByteBuffer to = room(MAX_VARINT_OCTETS);
            long rest = number;
            while ((rest & ~0x7f) != 0) {
                to.put((byte) (rest | 0x80));
                rest >>>= 7;
            }
            to.put((byte) rest);
            return this;
        }

        int size() {
            return out.position();
        }

        /** The octets written so far. */
        ByteBuffer octets() {
            return out.duplicate().flip();
        }

        private ByteBuffer room(int octets) {
            if (out.remaining() < octets) {
                int enough = Math.max(2 * out.capacity(), out.position() + octets);
                out = ByteBuffer.allocate(enough).put(out.flip());
            }
            return out;
        }
    }

    /**
     * An append-only file. Not thread-safe. Not a {@code FileChannel}, which an interrupt of the thread would close.
     */
    static final class Output implements Closeable {
        private final RandomAccessFile file;
        private long length;

        /** Opens a file for appending, and creates it if it does not exist. */
        Output(Path path) throws IOException {
            this.file = new RandomAccessFile(path.toFile(), "rw");
            this.length = file.length();
            file.seek(length);
        }

        long length() {
            return length;
        }

        /**
         * Appends octets, which survive the end of this process, but not yet a loss of power.
         *
         * @throws IOException the file has its previous length, unless truncating failed, too
         */
        void append(ByteBuffer octets) throws IOException {
            try {
                file.write(octets.array(), octets.arrayOffset() + octets.position(), octets.remaining());
                length += octets.remaining();
            } catch (IOException e) {
                truncateBack(e);
                throw e;
            }
        }

        private void truncateBack(IOException because) {
            try {
                file.setLength(length);
                file.seek(length);
            } catch (IOException e) {
                because.addSuppressed(e);
            }
        }

        /** As {@link #append}, for callers that cannot throw {@link IOException}. */
        void appendUnchecked(ByteBuffer octets) {
            try {
                append(octets);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Makes all appended octets survive a loss of power. */
        void sync() throws IOException {
            file.getFD().sync();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
