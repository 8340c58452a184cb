package io.fastdp.ipam.journal;

import io.fastdp.ipam.AddressAssignment;
import io.fastdp.ipam.AddressAssignments;
import io.fastdp.ipam.AllocatorChange.AssignmentChanged;
import io.fastdp.ipam.AllocatorChange.MetadataChanged;
import io.fastdp.ipam.AllocatorChange.RingChanged;
import io.fastdp.ipam.AllocatorMetadata;
import io.fastdp.ipam.AllocatorSnapshot;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.election.AcceptedValue;
import io.fastdp.ipam.election.Ballot;
import io.fastdp.ipam.election.NodeId;
import io.fastdp.ipam.election.PaxosClaims;
import io.fastdp.ipam.election.ProposalId;
import io.fastdp.ipam.journal.SavedChange.Allocation;
import io.fastdp.ipam.ring.Ring;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** States and files for the tests of this package. */
final class SavedSamples {
    static final PeerName SELF = PeerName.of(0x020000000001L);
    static final PeerName OTHER = PeerName.of(0x020000000002L);
    static final Ring RING =
            Ring.empty(Span.of(Cidr.parse("10.32.0.0/12")), SELF).divide(List.of(SELF, OTHER));

    private SavedSamples() {}

    static final AllocatorMetadata MEMORY = new AllocatorMetadata(
            Optional.of(new Ballot(
                    new NodeId(SELF, PeerUid.of(-5)),
                    new PaxosClaims(
                            new ProposalId(3, new NodeId(OTHER, PeerUid.of(9))),
                            new ProposalId(2, new NodeId(SELF, PeerUid.of(8))),
                            new AcceptedValue(List.of(SELF, OTHER), new ProposalId(1, NodeId.NONE))))),
            List.of(Span.of(Cidr.parse("10.33.0.0/16")), new Span(7, 7), new Span(1, 2), new Span(3, 1L << 32)),
            Set.of(PeerName.of(5), PeerName.of(6)),
            Map.of(9L, Set.of(OTHER), (1L << 32) - 1, Set.of(PeerName.of(5), SELF)),
            Set.of(OTHER),
            Set.of(SELF, PeerName.of(7)),
            Set.of(PeerName.of(8)),
            Set.of(PeerName.of(9), OTHER));

    static SavedChange owns(String identifier, String... cidrs) {
        return new Allocation(new AssignmentChanged(identifier, assignment(cidrs)));
    }

    static AddressAssignment assignment(String... cidrs) {
        return new AddressAssignment(true, Stream.of(cidrs).map(Cidr::parse).toList());
    }

    static SavedChange ring(Ring ring) {
        return new Allocation(new RingChanged(ring));
    }

    static SavedAllocations state(Ring ring, SavedChange... owned) {
        TreeMap<String, AddressAssignment> map = new TreeMap<>();
        for (SavedChange change : owned) {
            if (change instanceof Allocation allocation && allocation.change() instanceof AssignmentChanged changed) {
                map.put(changed.identifier(), changed.assignment());
            }
        }
        return new SavedAllocations(
                Optional.of(new AllocatorSnapshot(ring, AddressAssignments.of(map, leftOut -> {}), MEMORY)),
                List.of("host1", "192.0.2.7:6783"),
                OptionalLong.of(77));
    }

    /** A file under construction. */
    static final class DataFile {
        final JournalWriter writer;
        private final ByteArrayOutputStream octets = new ByteArrayOutputStream();

        private String last = "";

        private DataFile(long generation) {
            writer = JournalWriter.generation(generation);
        }

        DataFile(long generation, SavedAllocations snapshot) {
            this(generation);
            writer.snapshot(snapshot, this::put);
        }

        /** With the beginning of a snapshot that is written in parts, between changes, as the first release did. */
        static DataFile begun(long generation, SavedAllocations content) {
            DataFile begun = new DataFile(generation);
            begun.put(begun.writer.begin());
            begun.put(begun.writer.changes(content.frame()));
            return begun;
        }

        /** Adds the holding of one more identifier to the snapshot. */
        void advance(AddressAssignments assignments) {
            Map.Entry<String, AddressAssignment> next = assignments.asMap().higherEntry(last);
            last = next.getKey();
            then(new Allocation(new AssignmentChanged(next.getKey(), next.getValue())));
        }

        void end() {
            put(writer.end());
        }

        DataFile then(SavedChange... changes) {
            put(writer.changes(List.of(changes)));
            return this;
        }

        private void put(ByteBuffer record) {
            octets.write(record.array(), record.arrayOffset() + record.position(), record.remaining());
        }

        int size() {
            return octets.size();
        }

        byte[] octets() {
            return octets.toByteArray();
        }
    }

    static Optional<JournalFile> file(byte[] octets) {
        return Optional.of(new MemoryJournalFile(ByteBuffer.wrap(octets)));
    }

    static RecoveredState recover(byte[] newest) {
        return RecoveredState.of(file(newest), Optional.empty());
    }

    static RecoveredState recover(byte[] newest, byte[] before) {
        return RecoveredState.of(file(newest), file(before));
    }

    /** Spans of any size, often empty, at any place up to the end of all addresses. */
    static AllocatorMetadata anyMemory(Random random) {
        List<Span> stale = new ArrayList<>();
        for (int i = random.nextInt(5); i > 0; i--) {
            long start = random.nextLong((1L << 32) + 1);
            long size = random.nextBoolean() ? 0 : random.nextLong((1L << 32) + 1 - start);
            stale.add(new Span(start, start + size));
        }
        return new AllocatorMetadata(
                MEMORY.ballot(),
                stale,
                MEMORY.splitBrainPeers(),
                MEMORY.wanted(),
                MEMORY.gone(),
                MEMORY.remaining(),
                MEMORY.holders(),
                MEMORY.lost());
    }

    /** A random change. */
    static SavedChange anything(Random random) {
        return switch (random.nextInt(8)) {
            case 0 -> ring(RING.reportFree(span -> random.nextInt((int) span.size())));
            case 1 -> new SavedChange.TargetsChanged(List.of("host" + random.nextInt(3)));
            case 2 -> new Allocation(new MetadataChanged(random.nextBoolean() ? MEMORY : AllocatorMetadata.NONE));
            case 3 -> owns("container" + random.nextInt(6));
            default -> {
                int which = random.nextInt(6);
                yield owns("container" + which, "10.32.0." + (10 * which + random.nextInt(10)) + "/12");
            }
        };
    }
}
