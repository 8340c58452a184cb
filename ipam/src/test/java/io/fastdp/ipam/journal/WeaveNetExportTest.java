package io.fastdp.ipam.journal;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.ipam.AddressAssignment;
import io.fastdp.ipam.AddressAssignments;
import io.fastdp.ipam.AllocatorChange.AssignmentChanged;
import io.fastdp.ipam.AllocatorChange.RingChanged;
import io.fastdp.ipam.AllocatorSnapshot;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.journal.SavedAllocations.MalformedSavedException;
import io.fastdp.ipam.ring.Ring;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.AdvisoryLock;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WeaveNetExportTest {
    private static final PeerName SELF = PeerName.of(0x020000000002L);
    private static final PeerName OTHER = PeerName.of(0x020000000001L);
    private static final Ring RING =
            Ring.empty(Span.of(Cidr.parse("10.32.0.0/12")), SELF).divide(List.of(OTHER, SELF));

    @TempDir
    private Path folder;

    private String prefix = "";

    @BeforeEach
    void prefix() {
        prefix = folder.resolve("weave").toString();
    }

    private Path file(String name) {
        return Path.of(prefix + name);
    }

    /** Starts an agent that assigns an address to a container, and ends it. */
    private void allocate(Ring ring, String identifier, String address) throws IOException {
        try (AllocationStore store = AllocationStore.open(prefix)) {
            AddressAssignments assignments = store.loaded()
                    .content()
                    .snapshot()
                    .map(AllocatorSnapshot::assignments)
                    .orElseGet(AddressAssignments::new);
            AddressAssignment has = new AddressAssignment(false, List.of(Cidr.parse(address)));
            assignments.put(identifier, has);
            store.save(
                    List.of(new RingChanged(ring), new AssignmentChanged(identifier, has)),
                    () -> AllocatorSnapshot.of(ring, assignments));
        }
    }

    /** Made by hand in Weave Net's format: transaction 42, container abc has 10.40.0.7/12. */
    private void putWeaveNetData() throws IOException {
        try (InputStream data = requireNonNull(getClass().getResourceAsStream("/weave/data.db"))) {
            Files.write(file("data.db"), data.readAllBytes());
        }
    }

    private SavedAllocations original() throws IOException, MalformedSavedException {
        return WeaveNetDataFile.read(ByteBuffer.wrap(Files.readAllBytes(file("data.db"))), leftOut -> {});
    }

    @Test
    void theFileContainsTheAgentsLastState() throws IOException, MalformedSavedException {
        putWeaveNetData();
        allocate(RING.grant(Span.of(Cidr.parse("10.44.0.0/14")), OTHER), "new", "10.40.0.9/12");

        WeaveNetExport written = WeaveNetExport.write(prefix, SELF);

        assertThat(written).isEqualTo(new WeaveNetExport(file("data.db"), 1 << 18, 2, List.of(), false));
        AllocatorSnapshot snapshot = original().snapshot().orElseThrow();
        assertThat(snapshot.assignments().asMap()).containsOnlyKeys("abc", "new");
        assertThat(snapshot.ring().shares()).containsEntry(SELF, 1L << 18);
        assertThat(file("data.db.before-hand-back")).doesNotExist();
        assertThat(file("data.db.new")).doesNotExist();
    }

    @Test
    void anAgentThatStartsAfterwardsGoesOnWithItsJournal() throws IOException {
        allocate(RING, "a", "10.40.0.1/12");
        WeaveNetExport.write(prefix, SELF);
        byte[] journal = Files.readAllBytes(file("ipam.journal"));

        try (AllocationStore store = AllocationStore.open(prefix)) {
            assertThat(store.loaded().addressesMayLack()).isFalse();
        }

        assertThat(WeaveNetExport.write(prefix, SELF).inUse()).isEqualTo(1);
        assertThat(Files.readAllBytes(file("ipam.journal"))).isEqualTo(journal);
    }

    @Test
    void anAgentThatEndsRenewsTheFileWhereWeaveNetRan() throws IOException, MalformedSavedException {
        putWeaveNetData();
        allocate(RING, "new", "10.40.0.9/12");

        assertThat(WeaveNetExport.renew(prefix)).isPresent();

        assertThat(original().snapshot().orElseThrow().assignments().asMap()).containsOnlyKeys("abc", "new");
    }

    @Test
    void anAgentThatEndsWritesNothingWhereWeaveNetNeverRan() throws IOException {
        allocate(RING, "new", "10.40.0.9/12");

        assertThat(WeaveNetExport.renew(prefix)).isEmpty();

        assertThat(file("data.db")).doesNotExist();
    }

    @Test
    void withoutAJournalNothingIsWritten() throws IOException {
        putWeaveNetData();

        assertThatThrownBy(() -> WeaveNetExport.write(prefix, SELF))
                .isInstanceOf(IOException.class)
                .hasMessage("cannot write " + file("data.db") + ": there is no " + file("ipam.journal")
                        + "; give the --db-prefix that the agent was started with");
        assertThat(folder).isDirectoryContaining(file -> file.endsWith("weavedata.db"));
        assertThat(file("ipam.journal.lock")).doesNotExist();
    }

    @Test
    void exportIsUnnecessaryOnlyAfterAnAgentStoppedBeforeItsFirstSave() throws IOException {
        assertThat(WeaveNetExport.isUnnecessary(prefix)).as("no agent ran").isFalse();

        AllocationStore running = AllocationStore.open(prefix);
        assertThat(WeaveNetExport.isUnnecessary(prefix)).as("the agent runs").isFalse();
        running.close();
        assertThat(WeaveNetExport.isUnnecessary(prefix)).isTrue();

        allocate(RING, "a", "10.40.0.1/12");
        assertThat(WeaveNetExport.isUnnecessary(prefix)).as("the agent saved").isFalse();
    }

    @Test
    void aLostJournalIsRefusedBecauseWeaveNetsFileMayBeStale() throws IOException {
        putWeaveNetData();
        allocate(RING, "a", "10.40.0.1/12");
        Files.delete(file("ipam.journal"));

        assertThat(WeaveNetExport.isUnnecessary(prefix)).isFalse();
        assertThatThrownBy(() -> WeaveNetExport.write(prefix, SELF))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("there is no " + file("ipam.journal") + "; start the agent so that it fetches");
    }

    @Test
    void theJournalOfAnotherPeerIsRefused() throws IOException {
        allocate(RING, "a", "10.40.0.1/12");

        assertThatThrownBy(() -> WeaveNetExport.write(prefix, OTHER))
                .isInstanceOf(IOException.class)
                .hasMessage(file("ipam.journal") + " belongs to peer " + SELF + ", not to " + OTHER
                        + "; give the --name that the agent was started with");
        assertThat(file("data.db")).doesNotExist();
    }

    @Test
    void aRunningAgentIsNamed() throws IOException {
        allocate(RING, "a", "10.40.0.1/12");

        try (AllocationStore agent = AllocationStore.open(prefix)) {
            assertThatThrownBy(() -> WeaveNetExport.write(prefix, SELF))
                    .isInstanceOf(IOException.class)
                    .hasMessage("cannot write " + file("data.db") + ": another agent is running and has locked "
                            + file("ipam.journal") + "; stop it and try again");
            assertThat(agent.loaded().content().snapshot()).isPresent();
        }
    }

    @Test
    void aRunningWeaveNetKeepsItsFile() throws IOException {
        allocate(RING, "a", "10.40.0.1/12");
        putWeaveNetData();
        byte[] before = Files.readAllBytes(file("data.db"));

        try (AdvisoryLock original = AdvisoryLock.exclusive(file("data.db")).orElseThrow()) {
            assertThatThrownBy(() -> WeaveNetExport.write(prefix, SELF))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(
                            "the weave router that wrote it is running and has locked " + file("data.db"));
            assertThat(original).isNotNull();
        }
        assertThat(Files.readAllBytes(file("data.db"))).isEqualTo(before);
    }
}
