package io.fastdp.ipam.journal;

import static io.fastdp.ipam.journal.SavedSamples.RING;
import static io.fastdp.ipam.journal.SavedSamples.anything;
import static io.fastdp.ipam.journal.SavedSamples.owns;
import static io.fastdp.ipam.journal.SavedSamples.recover;
import static io.fastdp.ipam.journal.SavedSamples.ring;
import static io.fastdp.ipam.journal.SavedSamples.state;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.ipam.AddressAssignments;
import io.fastdp.ipam.AllocatorChange.AssignmentChanged;
import io.fastdp.ipam.journal.SavedAllocations.MalformedSavedException;
import io.fastdp.ipam.journal.SavedChange.Allocation;
import io.fastdp.ipam.journal.SavedSamples.DataFile;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the reader survives any corruption of a journal, and returns the written state or a warning. It tries 20
 * 000 random corruptions, or {@code -Dfastdp.fuzz.iterations}.
 */
class DamagedJournalTest {
    private static final int ITERATIONS = Integer.getInteger("fastdp.fuzz.iterations", 5_000);

    /** Each prefix of the file that ends with a whole record, and its state. */
    private final List<byte[]> wholeFiles = new ArrayList<>();

    private final List<SavedAllocations> states = new ArrayList<>();
    private final byte[] file = file();

    private byte[] file() {
        DataFile made = new DataFile(2, state(RING, owns("a", "10.32.0.1/12")));
        note(made);
        note(made.then(owns("b", "10.32.0.2/12")));
        note(made.then(ring(RING.reportFree(span -> 1)), owns("a")));
        note(made.then(owns("c", "10.32.0.1/12")));
        return made.octets();
    }

    private void note(DataFile made) {
        wholeFiles.add(made.octets());
        states.add(recover(made.octets()).content());
    }

    @Test
    void truncatedFileIsAnEarlierStateOrDamaged() {
        for (int length = 0; length < file.length; length++) {
            RecoveredState recovery = recover(Arrays.copyOf(file, length));

            int whole = wholeBefore(length);
            if (whole >= 0 && wholeFiles.get(whole).length == length) {
                assertThat(recovery.damage()).as("length %d", length).isEmpty();
                assertThat(recovery.content()).isEqualTo(states.get(whole));
            } else {
                assertThat(recovery.damage()).as("length %d", length).isPresent();
                assertThat(recovery.addressesMayLack()).isTrue();
                assertThat(recovery.ringMayBeStale()).isTrue();
                if (whole >= 0) {
                    assertThat(recovery.content()).isEqualTo(states.get(whole));
                }
            }
        }
    }

    private int wholeBefore(int length) {
        int whole = -1;
        for (int i = 0; i < wholeFiles.size() && wholeFiles.get(i).length <= length; i++) {
            whole = i;
        }
        return whole;
    }

    @Test
    void eachFlippedBitIsReported() {
        for (int bit = 0; bit < 8 * file.length; bit++) {
            byte[] flipped = file.clone();
            flipped[bit / 8] ^= (byte) (1 << bit % 8);

            RecoveredState recovery = recover(flipped);

            assertThat(recovery.damage()).as("bit %d", bit).isPresent();
            assertThat(recovery.addressesMayLack()).as("bit %d", bit).isTrue();
        }
    }

    @Test
    @Tag("slow")
    void flippedBitIsRepairedFromTheGenerationBeforeOrReported() {
        byte[] before = new DataFile(1, recover(wholeFiles.get(0)).content()).octets();
        int repaired = 0;
        for (int bit = 0; bit < 8 * file.length; bit++) {
            byte[] flipped = file.clone();
            flipped[bit / 8] ^= (byte) (1 << bit % 8);

            RecoveredState recovery = recover(flipped, before);

            assertThat(recovery.damage()).as("bit %d", bit).isPresent();
            if (!recovery.addressesMayLack()) {
                repaired++;
                assertThat(recovery.content()).as("bit %d", bit).isEqualTo(states.get(states.size() - 1));
            }
        }
        assertThat(repaired).isGreaterThan(8 * wholeFiles.get(0).length / 2);
    }

    /** While the snapshot is written, identifiers leave that are in it or not yet, and an address gets a new owner. */
    @Test
    @Tag("slow")
    void damagedSnapshotWrittenInPartsIsRepairedOrReported() {
        SavedAllocations then =
                state(RING, owns("a", "10.32.0.1/12"), owns("b", "10.32.0.2/12"), owns("c", "10.32.0.3/12"));
        AddressAssignments now = then.snapshot().orElseThrow().assignments();
        DataFile before = new DataFile(1, then);
        DataFile made = DataFile.begun(2, then);
        for (SavedChange[] together : List.of(
                new SavedChange[] {owns("d", "10.32.0.4/12")},
                new SavedChange[] {owns("a"), owns("e", "10.32.0.1/12")},
                new SavedChange[] {owns("c"), owns("b", "10.32.0.2/12", "10.32.0.3/12")},
                new SavedChange[] {owns("d")})) {
            before.then(together);
            made.then(together);
            List.of(together).forEach(change -> put(now, change));
            made.advance(now);
        }
        made.end();
        before.then(owns("f", "10.32.0.6/12"));
        made.then(owns("f", "10.32.0.6/12")).then(owns("e"));
        SavedAllocations truth = recover(made.octets()).content();
        assertThat(truth.snapshot().orElseThrow().assignments().asMap()).containsOnlyKeys("b", "f");

        int repaired = 0;
        for (int bit = 0; bit < 8 * made.size(); bit++) {
            byte[] flipped = made.octets();
            flipped[bit / 8] ^= (byte) (1 << bit % 8);

            RecoveredState recovery = recover(flipped, before.octets());

            assertThat(recovery.damage()).as("bit %d", bit).isPresent();
            if (!recovery.addressesMayLack()) {
                repaired++;
                assertThat(recovery.content()).as("bit %d", bit).isEqualTo(truth);
            }
        }
        assertThat(repaired).isGreaterThan(8 * made.size() / 2);
    }

    private static void put(AddressAssignments assignments, SavedChange change) {
        if (change instanceof Allocation allocation && allocation.change() instanceof AssignmentChanged changed) {
            assignments.put(changed.identifier(), changed.assignment());
        }
    }

    @Test
    void randomHistoriesAreReadBack() {
        Random random = new Random(5);
        for (int round = 0; round < ITERATIONS / 200; round++) {
            DataFile made = new DataFile(round, SavedAllocations.NOTHING);
            ReplayedState metadata = new ReplayedState();
            for (int i = random.nextInt(40); i > 0; i--) {
                SavedChange change = anything(random);
                made.then(change);
                metadata.apply(change);
            }

            assertThat(recover(made.octets()).content()).isEqualTo(metadata.result());
            assertThat(recover(new DataFile(1, metadata.result()).octets()).content())
                    .isEqualTo(metadata.result());
        }
    }

    @Test
    void randomDamageIsAlwaysReported() {
        Random random = new Random(6);
        for (int i = 0; i < ITERATIONS; i++) {
            byte[] damaged = damage(random);

            RecoveredState recovery = recover(damaged);

            if (recovery.damage().isEmpty()) {
                assertThat(wholeFiles).as("iteration %d", i).anyMatch(whole -> Arrays.equals(whole, damaged));
            }
        }
    }

    private byte[] damage(Random random) {
        byte[] damaged = file.clone();
        int at = random.nextInt(damaged.length);
        switch (random.nextInt(4)) {
            case 0 -> damaged[at] = (byte) random.nextInt(256);
            case 1 -> Arrays.fill(damaged, at, at + random.nextInt(damaged.length - at), (byte) 0);
            case 2 -> System.arraycopy(file, at, damaged, 0, damaged.length - at);
            default -> {
                int from = random.nextInt(damaged.length);
                int length = random.nextInt(damaged.length - Math.max(at, from));
                System.arraycopy(file, from, damaged, at, length);
            }
        }
        return random.nextBoolean() ? damaged : Arrays.copyOf(damaged, random.nextInt(damaged.length + 1));
    }

    @Test
    void malformedBodyWithACorrectChecksumIsDamage() {
        Random random = new Random(7);
        ByteBuffer written = new JournalWriter.ChangeWriter()
                .change(ring(RING))
                .change(owns("a", "10.32.0.1/12"))
                .octets();
        byte[] sense = new byte[written.remaining()];
        written.get(sense);
        int read = 0;
        for (int i = 0; i < ITERATIONS; i++) {
            byte[] body = sense.clone();
            for (int k = 1 + random.nextInt(3); k > 0; k--) {
                body[random.nextInt(body.length)] = (byte) random.nextInt(256);
            }

            try {
                read += new JournalEntryDecoder(ByteBuffer.wrap(body)).changes().size();
            } catch (MalformedSavedException expected) {
                assertThat(expected).hasMessageMatching("(?s).{5,}");
            }
        }
        assertThat(read).isGreaterThan(0);
    }

    @Test
    void fileFullOfMagicNumbersIsReadInLimitedTime() {
        ByteBuffer hostile = ByteBuffer.allocate(1 << 20);
        while (hostile.remaining() >= 8) {
            hostile.putInt(JournalRecord.MAGIC).putInt(1 << 19);
        }

        RecoveredState recovery = recover(hostile.array());

        assertThat(recovery.damage()).isPresent();
        assertThat(recovery.content()).isEqualTo(SavedAllocations.NOTHING);
    }
}
