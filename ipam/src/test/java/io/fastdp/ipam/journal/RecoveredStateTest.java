package io.fastdp.ipam.journal;

import static io.fastdp.ipam.journal.SavedSamples.MEMORY;
import static io.fastdp.ipam.journal.SavedSamples.RING;
import static io.fastdp.ipam.journal.SavedSamples.SELF;
import static io.fastdp.ipam.journal.SavedSamples.owns;
import static io.fastdp.ipam.journal.SavedSamples.recover;
import static io.fastdp.ipam.journal.SavedSamples.ring;
import static io.fastdp.ipam.journal.SavedSamples.state;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.ipam.AllocatorChange.MetadataChanged;
import io.fastdp.ipam.AllocatorMetadata;
import io.fastdp.ipam.journal.SavedAllocations.MalformedSavedException;
import io.fastdp.ipam.journal.SavedChange.Allocation;
import io.fastdp.ipam.journal.SavedChange.TargetsChanged;
import io.fastdp.ipam.journal.SavedSamples.DataFile;
import io.fastdp.ipam.ring.Ring;
import io.fastdp.mesh.peer.PeerName;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecoveredStateTest {
    private static final SavedAllocations STATE = state(RING, owns("a", "10.32.0.1/12"), owns("b", "10.32.0.2/12"));

    @Test
    void aSnapshotIsReadBack() {
        RecoveredState recovery = recover(new DataFile(7, STATE).octets());

        assertThat(recovery.content()).isEqualTo(STATE);
        assertThat(recovery.generation()).isEqualTo(7);
        assertThat(recovery.damage()).isEmpty();
        assertThat(recovery.addressesMayLack()).isFalse();
        assertThat(recovery.ringMayBeStale()).isFalse();
    }

    @Test
    void rangesInDoubtAreReadBackEvenAnEmptyOne() {
        Random random = new Random(5);

        for (int i = 0; i < 2000; i++) {
            AllocatorMetadata metadata = SavedSamples.anyMemory(random);
            byte[] file = new DataFile(1, STATE)
                    .then(new Allocation(new MetadataChanged(metadata)))
                    .octets();

            assertThat(recover(file).content().snapshot().orElseThrow().metadata())
                    .isEqualTo(metadata);
        }
    }

    @ParameterizedTest
    @CsvSource({"5, 3", "6, 1"})
    void aMemoryWithoutItsLaterFieldsIsReadBack(byte kind, int missing) throws MalformedSavedException {
        Set<PeerName> later = missing > 1 ? Set.of() : MEMORY.remaining();
        AllocatorMetadata old = new AllocatorMetadata(
                MEMORY.ballot(),
                MEMORY.stale(),
                MEMORY.splitBrainPeers(),
                MEMORY.wanted(),
                MEMORY.gone(),
                later,
                later,
                Set.of());
        ByteBuffer octets = new JournalWriter.ChangeWriter()
                .change(new Allocation(new MetadataChanged(old)))
                .octets();
        ByteBuffer before = octets.duplicate().put(0, kind).limit(octets.limit() - missing);

        assertThat(new JournalEntryDecoder(before).changes()).containsExactly(new Allocation(new MetadataChanged(old)));
    }

    @Test
    void changesBehindTheSnapshotCount() {
        Ring later = RING.reportFree(span -> 5);
        byte[] file = new DataFile(1, STATE)
                .then(owns("c", "10.32.0.3/12", "10.33.0.3/16"))
                .then(owns("a"), ring(later))
                .then(new TargetsChanged(List.of()))
                .octets();

        SavedAllocations content = recover(file).content();

        assertThat(content.snapshot().orElseThrow().ring()).isEqualTo(later);
        assertThat(content.snapshot().orElseThrow().assignments().asMap()).containsOnlyKeys("b", "c");
        assertThat(content.snapshot().orElseThrow().assignments().asMap())
                .containsEntry("c", SavedSamples.assignment("10.32.0.3/12", "10.33.0.3/16"));
        assertThat(content.targets()).isEmpty();
    }

    @Test
    void aWriterGoesOnWhereAFileEnds() {
        DataFile first = new DataFile(3, STATE).then(owns("c", "10.32.0.3/12"));
        JournalWriter writer = JournalWriter.after(recover(first.octets()));
        ByteBuffer record = writer.changes(List.of(owns("d", "10.32.0.4/12")));
        byte[] more = new byte[record.remaining()];
        record.get(more);

        RecoveredState recovery = recover(joined(first.octets(), more));

        assertThat(recovery.damage()).isEmpty();
        assertThat(recovery.content().snapshot().orElseThrow().assignments().asMap())
                .containsOnlyKeys("a", "b", "c", "d");
    }

    @Test
    void nodeWithoutFilesMayHaveUnknownAddressesInUse() {
        RecoveredState recovery = RecoveredState.of(Optional.empty(), Optional.empty());

        assertThat(recovery).isEqualTo(RecoveredState.NOTHING);
        assertThat(recovery.addressesMayLack()).isTrue();
    }

    @Test
    void aMissingNewestFileIsDamage() {
        RecoveredState recovery =
                RecoveredState.of(Optional.empty(), SavedSamples.file(new DataFile(4, STATE).octets()));

        assertThat(recovery.content()).isEqualTo(STATE);
        assertThat(recovery.generation()).isEqualTo(4);
        assertThat(recovery.damage()).isPresent();
        assertThat(recovery.addressesMayLack()).isTrue();
        assertThat(recovery.ringMayBeStale()).isTrue();
    }

    @Test
    void damagedSnapshotIsRepairedFromTheGenerationBefore() {
        byte[] before = new DataFile(4, SavedAllocations.NOTHING)
                .then(ring(RING), owns("a", "10.32.0.1/12"))
                .then(owns("b", "10.32.0.2/12"))
                .octets();
        DataFile newest = new DataFile(5, recover(before).content());
        int snapshotSize = newest.size();
        byte[] file = newest.then(owns("c", "10.32.0.3/12")).octets();
        file[snapshotSize / 2] ^= 1;

        RecoveredState recovery = recover(file, before);

        assertThat(recovery.content().snapshot().orElseThrow().assignments().asMap())
                .containsOnlyKeys("a", "b", "c");
        assertThat(recovery.content().snapshot().orElseThrow().ring()).isEqualTo(RING);
        assertThat(recovery.damage()).isPresent();
        assertThat(recovery.addressesMayLack()).isFalse();
        assertThat(recovery.ringMayBeStale()).isFalse();
    }

    @Test
    void onlyTheDirectlyPrecedingGenerationRepairsASnapshot() {
        byte[] before = new DataFile(3, STATE).octets();
        DataFile newest = new DataFile(5, STATE);
        byte[] file = newest.octets();
        file[newest.size() / 2] ^= 1;

        RecoveredState recovery = recover(file, before);

        assertThat(recovery.content().snapshot().orElseThrow().assignments().asMap())
                .containsOnlyKeys("a", "b");
        assertThat(recovery.addressesMayLack()).isTrue();
        assertThat(recovery.ringMayBeStale()).isTrue();
    }

    @Test
    void aFlippedBitCostsOneRecordOnly() {
        DataFile made = new DataFile(1, STATE).then(owns("c", "10.32.0.3/12"));
        int at = made.size() + JournalRecord.HEADER;
        byte[] file = made.then(owns("d", "10.32.0.4/12"))
                .then(owns("e", "10.32.0.5/12"))
                .octets();
        file[at] ^= 0x10;

        RecoveredState recovery = recover(file);

        assertThat(recovery.content().snapshot().orElseThrow().assignments().asMap())
                .containsOnlyKeys("a", "b", "c", "e");
        assertThat(recovery.addressesMayLack()).isTrue();
        assertThat(recovery.ringMayBeStale()).isTrue();
    }

    @Test
    void aRingBehindTheDamageIsNotStale() {
        DataFile made = new DataFile(1, STATE);
        int at = made.size() + JournalRecord.HEADER;
        byte[] file = made.then(owns("d", "10.32.0.4/12")).then(ring(RING)).octets();
        file[at] ^= 0x10;

        RecoveredState recovery = recover(file);

        assertThat(recovery.addressesMayLack()).isTrue();
        assertThat(recovery.ringMayBeStale()).isFalse();
    }

    @Test
    void missingRecordIsDamage() {
        DataFile made = new DataFile(1, STATE);
        int from = made.size();
        int to = made.then(owns("c", "10.32.0.3/12")).size();
        byte[] file = made.then(owns("d", "10.32.0.4/12")).octets();

        RecoveredState recovery = recover(joined(Arrays.copyOf(file, from), Arrays.copyOfRange(file, to, file.length)));

        assertThat(recovery.damage()).isPresent();
        assertThat(recovery.content().snapshot().orElseThrow().assignments().asMap())
                .containsOnlyKeys("a", "b", "d");
        assertThat(recovery.addressesMayLack()).isTrue();
    }

    @Test
    void anAddressWhoseReleaseWasLostBelongsToItsLaterOwner() {
        DataFile made = new DataFile(1, state(RING, owns("a", "10.32.0.1/12", "10.32.0.9/12")));
        int at = made.size() + JournalRecord.HEADER;
        byte[] file = made.then(owns("a", "10.32.0.9/12"))
                .then(owns("z", "10.32.0.1/12"))
                .octets();
        file[at] ^= 0x10;

        SavedAllocations content = recover(file).content();

        assertThat(content.snapshot().orElseThrow().assignments().asMap().get("z"))
                .isEqualTo(SavedSamples.assignment("10.32.0.1/12"));
        assertThat(content.snapshot().orElseThrow().assignments().asMap().get("a"))
                .isEqualTo(SavedSamples.assignment("10.32.0.9/12"));
    }

    @Test
    void fileOfANewerVersionIsDamage() {
        byte[] begin = JournalRecord.write(
                        0,
                        JournalRecord.BEGIN,
                        new JournalWriter.ChangeWriter().number(2).number(1).octets())
                .array();

        assertThat(recover(begin).damage().orElseThrow()).contains("its format is version 2, this program knows 1");
    }

    @Test
    @Tag("slow")
    void aLongSnapshotIsManyRecords() {
        SavedAllocations many = state(
                RING,
                IntStream.range(0, 20_000)
                        .mapToObj(i -> owns("container-" + i, "10.32." + i / 250 + "." + i % 250 + "/12"))
                        .toArray(SavedChange[]::new));
        DataFile made = new DataFile(1, many);

        RecoveredState recovery = recover(made.octets());

        assertThat(made.writer.changes(List.of()).getLong(8)).isGreaterThan(5);
        assertThat(recovery.damage()).isEmpty();
        assertThat(recovery.content().snapshot().orElseThrow().assignments().asMap())
                .hasSize(20_000);
        assertThat(recovery.content().snapshot().orElseThrow().ring().self()).isEqualTo(SELF);
    }

    private static byte[] joined(byte[] first, byte[] second) {
        byte[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }
}
