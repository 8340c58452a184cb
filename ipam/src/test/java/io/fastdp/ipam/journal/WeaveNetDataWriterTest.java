package io.fastdp.ipam.journal;

import static io.fastdp.ipam.journal.SavedSamples.OTHER;
import static io.fastdp.ipam.journal.SavedSamples.RING;
import static io.fastdp.ipam.journal.SavedSamples.SELF;
import static io.fastdp.ipam.journal.SavedSamples.assignment;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.ipam.AddressAssignment;
import io.fastdp.ipam.AddressAssignments;
import io.fastdp.ipam.AllocatorSnapshot;
import io.fastdp.ipam.bolt.BoltBuilder;
import io.fastdp.ipam.bolt.BoltFile;
import io.fastdp.ipam.bolt.BoltFile.MalformedBoltException;
import io.fastdp.ipam.journal.SavedAllocations.MalformedSavedException;
import io.fastdp.ipam.journal.WeaveNetDataWriter.DataFile;
import io.fastdp.ipam.ring.Ring;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class WeaveNetDataWriterTest {

    private static DataFile make(Ring ring, Map<String, AddressAssignment> assignments) {
        AddressAssignments all = AddressAssignments.of(new TreeMap<>(assignments), leftOut -> {});
        return WeaveNetDataWriter.make(
                new AllocatorSnapshot(ring, all, SavedSamples.MEMORY), List.of("host1"), Optional.empty(), 42);
    }

    private static SavedAllocations read(DataFile made) throws MalformedSavedException {
        return WeaveNetDataFile.read(made.octets(), leftOut -> {});
    }

    @Test
    void whatIsWrittenIsReadBack() throws MalformedSavedException {
        Map<String, AddressAssignment> assignments = Map.of(
                "web",
                assignment("10.32.0.1/12", "10.39.255.255/12"),
                "weave:expose",
                new AddressAssignment(false, assignment("192.0.2.9/24").addresses()));

        DataFile made = make(RING, assignments);

        SavedAllocations content = read(made);
        assertThat(content.snapshot().orElseThrow().assignments().asMap()).isEqualTo(assignments);
        assertThat(content.snapshot().orElseThrow().ring().self()).isEqualTo(SELF);
        assertThat(content.targets()).containsExactly("host1");
        assertThat(content.weaveNetTransaction()).hasValue(42);
        assertThat(made.addresses()).isEqualTo(3);
        assertThat(made.leftOut()).isEmpty();
    }

    @Test
    void theProbeAddressIsFreeForWeaveNet() throws MalformedSavedException {
        DataFile made = make(RING, Map.of(AddressAssignments.PROBE, assignment("10.32.0.2/12")));

        assertThat(read(made).snapshot().orElseThrow().assignments().asMap()).isEmpty();
        assertThat(made.addresses()).isZero();
        assertThat(made.leftOut()).isEmpty();
    }

    @Test
    void freeCountsFitTheAddressesInTheFile() throws MalformedSavedException {
        DataFile made = make(RING, Map.of("web", assignment("10.32.0.1/12", "10.32.0.2/12")));

        assertThat(read(made).snapshot().orElseThrow().ring().entries())
                .extracting(Object::toString)
                .containsExactly("10.32.0.0 02:00:00:00:00:01 v1/524286", "10.40.0.0 02:00:00:00:00:02 v0/524288");
    }

    @Test
    void addressesOfOtherPeersAreLeftOut() throws MalformedSavedException {
        DataFile made = make(
                RING, Map.of("moved", assignment("10.40.0.7/12"), "web", assignment("10.32.0.1/12", "10.40.0.8/12")));

        assertThat(read(made).snapshot().orElseThrow().assignments().asMap())
                .isEqualTo(Map.of("web", assignment("10.32.0.1/12")));
        assertThat(made.addresses()).isEqualTo(1);
        assertThat(made.leftOut())
                .containsExactly(
                        "10.40.0.7/12 of moved: " + OTHER + " owns it", "10.40.0.8/12 of web: " + OTHER + " owns it");
    }

    @Test
    void undividedRangeHasNoAddressesInUse() throws MalformedSavedException {
        DataFile made = make(Ring.empty(RING.universe(), SELF), Map.of("early", assignment("10.32.0.1/12")));

        assertThat(read(made).snapshot().orElseThrow().assignments().asMap()).isEmpty();
        assertThat(made.leftOut()).containsExactly("10.32.0.1/12 of early: the range is not divided yet");
    }

    @Test
    void theFlagOfTheFileBeforeStays() throws MalformedBoltException {
        byte[] flag = {5, 12, 0, 2, 'o', 'k'};
        ByteBuffer before = ByteBuffer.wrap(
                new BoltBuilder(4096, 7).put("flag:peer-reclaim", flag).build("top"));
        AllocatorSnapshot snapshot = AllocatorSnapshot.of(RING, new AddressAssignments());

        DataFile made = WeaveNetDataWriter.make(snapshot, List.of(), Optional.of(before), 8);

        assertThat(BoltFile.open(made.octets()).value("top", "flag:peer-reclaim"))
                .contains(ByteBuffer.wrap(flag));
    }
}
