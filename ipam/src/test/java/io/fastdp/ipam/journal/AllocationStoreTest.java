package io.fastdp.ipam.journal;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.ipam.AddressAssignment;
import io.fastdp.ipam.AddressAssignments;
import io.fastdp.ipam.AllocatorChange;
import io.fastdp.ipam.AllocatorChange.AssignmentChanged;
import io.fastdp.ipam.AllocatorChange.RingChanged;
import io.fastdp.ipam.AllocatorSnapshot;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.journal.AllocationStore.AllocationsInUseException;
import io.fastdp.ipam.ring.Ring;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.AdvisoryLock;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AllocationStoreTest {
    private static final PeerName SELF = PeerName.of(1);
    private static final Ring RING =
            Ring.empty(Span.of(Cidr.parse("10.32.0.0/12")), SELF).divide(List.of(SELF, PeerName.of(2)));

    @TempDir
    private Path folder;

    private String prefix = "";
    private AllocatorSnapshot state = AllocatorSnapshot.of(RING, new AddressAssignments());
    private AllocationStore store = unopened();

    @SuppressWarnings("NullAway") // set before each test
    private static AllocationStore unopened() {
        return null;
    }

    @BeforeEach
    void open() throws IOException {
        prefix = folder.resolve("db/weave").toString();
        store = AllocationStore.open(prefix);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private Path file(String name) {
        return Path.of(prefix + name);
    }

    private void save(AllocatorChange... changes) throws IOException {
        for (AllocatorChange change : changes) {
            if (change instanceof AssignmentChanged changed) {
                state.assignments().put(changed.identifier(), changed.assignment());
            } else if (change instanceof RingChanged changed) {
                state = AllocatorSnapshot.of(changed.ring(), state.assignments());
            }
        }
        store.save(List.of(changes), () -> state);
    }

    private static AssignmentChanged owns(String identifier, String... cidrs) {
        return new AssignmentChanged(
                identifier,
                new AddressAssignment(
                        true, List.of(cidrs).stream().map(Cidr::parse).toList()));
    }

    private AllocationStore.Loaded reopened() throws IOException {
        store.close();
        store = AllocationStore.open(prefix);
        return store.loaded();
    }

    @Test
    void theFirstStartFindsNothingAndWritesNothing() {
        assertThat(store.loaded().content().snapshot()).isEmpty();
        assertThat(store.loaded().addressesMayLack()).isTrue();
        assertThat(store.loaded().ringMayBeStale()).isFalse();
        assertThat(file("ipam.journal")).doesNotExist();
    }

    @Test
    void savedChangesAreRead() throws IOException {
        save(new RingChanged(RING));
        save(owns("a", "10.32.0.1/12"));
        store.saveTargets(List.of("host1"), () -> state);
        save(owns("b", "10.32.0.2/12"), owns("a"));

        AllocationStore.Loaded loaded = reopened();

        assertThat(loaded.content().snapshot()).contains(state);
        assertThat(loaded.content().targets()).containsExactly("host1");
        assertThat(loaded.addressesMayLack()).isFalse();
        assertThat(loaded.ringMayBeStale()).isFalse();
    }

    @Test
    void aReopenedFileIsAppendedTo() throws IOException {
        save(new RingChanged(RING), owns("a", "10.32.0.1/12"));
        reopened();
        save(owns("b", "10.32.0.2/12"));

        assertThat(reopened().content().snapshot()).contains(state);
        assertThat(file("ipam.journal.old")).doesNotExist();
    }

    @Test
    void aLongJournalIsWrittenAnew() throws IOException {
        store.close();
        store = AllocationStore.open(prefix, 2000);
        for (int i = 0; i < 500; i++) {
            save(owns("a", "10.32.0." + (1 + i % 200) + "/12"));
        }

        assertThat(Files.size(file("ipam.journal"))).isLessThan(6000);
        assertThat(file("ipam.journal.old")).exists();
        assertThat(reopened().content().snapshot()).contains(state);
    }

    /** The state that an agent reads that starts after a crash at this moment. */
    private Optional<AllocatorSnapshot> found(Path elsewhere) throws IOException {
        Files.createDirectories(elsewhere);
        for (String name : List.of("ipam.journal", "ipam.journal.old", "ipam.journal.new")) {
            Files.deleteIfExists(elsewhere.resolve("weave" + name));
            if (Files.exists(file(name))) {
                Files.copy(file(name), elsewhere.resolve("weave" + name));
            }
        }
        try (AllocationStore after =
                AllocationStore.open(elsewhere.resolve("weave").toString())) {
            assertThat(after.loaded().addressesMayLack()).isFalse();
            return after.loaded().content().snapshot();
        }
    }

    @Test
    @Tag("slow")
    void allChangesAreFoundAfterEachChange() throws IOException {
        store.close();
        store = AllocationStore.open(prefix, 5000);
        save(new RingChanged(RING));
        for (int i = 0; i < 1200; i++) {
            String container = "container" + i * 31 % 600;
            save(
                    state.assignments().of(container).addresses().isEmpty()
                            ? owns(container, "10.32." + i / 200 + "." + (1 + i % 200) + "/12")
                            : owns(container));
            if (i % 5 == 0) {
                assertThat(found(folder.resolve("elsewhere")))
                        .as("change %d", i)
                        .contains(state);
            }
        }

        assertThat(file("ipam.journal.old")).exists();
        assertThat(reopened().content().snapshot()).contains(state);
    }

    @Test
    void aFileThatCannotBeWrittenAnewGoesOnGrowing() throws IOException {
        store.close();
        store = AllocationStore.open(prefix, 200);
        save(new RingChanged(RING));
        Files.createDirectories(file("ipam.journal.new/in-the-way"));
        for (int i = 1; i < 50; i++) {
            save(owns("c", "10.32.0." + i + "/12"));
        }
        assertThat(file("ipam.journal.old")).doesNotExist();

        Files.delete(file("ipam.journal.new/in-the-way"));
        for (int i = 1; i < 50; i++) {
            save(owns("d", "10.32.1." + i + "/12"));
        }

        assertThat(file("ipam.journal.old")).exists();
        assertThat(reopened().content().snapshot()).contains(state);
    }

    @Test
    void aDamagedFileIsKeptAsideAndItsRestUsed() throws IOException {
        save(new RingChanged(RING), owns("a", "10.32.0.1/12"));
        long before = Files.size(file("ipam.journal"));
        save(owns("b", "10.32.0.2/12"));
        save(owns("c", "10.32.0.3/12"));
        byte[] octets = Files.readAllBytes(file("ipam.journal"));
        octets[(int) before + 22] ^= 1;
        Files.write(file("ipam.journal"), octets);

        AllocationStore.Loaded loaded = reopened();

        assertThat(loaded.addressesMayLack()).isTrue();
        assertThat(loaded.ringMayBeStale()).isTrue();
        assertThat(loaded.content().snapshot().orElseThrow().assignments().asMap())
                .containsOnlyKeys("a", "c");
        assertThat(Files.readAllBytes(file("ipam.journal.damaged"))).isEqualTo(octets);
        assertThat(reopened().content()).isEqualTo(loaded.content());
        assertThat(store.loaded().addressesMayLack()).isFalse();
    }

    @Test
    void aDamagedSnapshotIsRepairedFromThePreviousGeneration() throws IOException {
        store.close();
        store = AllocationStore.open(prefix, 200);
        save(new RingChanged(RING), owns("a", "10.32.0.1/12"), owns("b", "10.32.0.2/12"));
        for (int i = 0; !Files.exists(file("ipam.journal.old")); i++) {
            save(owns("c", "10.32.0." + (3 + i) + "/12"));
        }
        byte[] octets = Files.readAllBytes(file("ipam.journal"));
        octets[60] ^= 1;
        Files.write(file("ipam.journal"), octets);

        AllocationStore.Loaded loaded = reopened();

        assertThat(loaded.content().snapshot()).contains(state);
        assertThat(loaded.addressesMayLack()).isFalse();
        assertThat(loaded.ringMayBeStale()).isFalse();
    }

    @Test
    void aSecondAgentIsLockedOut() throws IOException {
        save(new RingChanged(RING));

        assertThatThrownBy(() -> AllocationStore.open(prefix))
                .isInstanceOf(AllocationsInUseException.class)
                .hasMessageContaining("ipam.journal is locked by another agent");
    }

    @Test
    void aRunningWeaveNetIsReportedAndLeavesNoLock() throws IOException {
        store.close();
        Files.write(file("data.db"), new byte[10]);
        try (AdvisoryLock original = AdvisoryLock.exclusive(file("data.db")).orElseThrow()) {
            assertThatThrownBy(() -> AllocationStore.open(prefix))
                    .isInstanceOf(AllocationsInUseException.class)
                    .hasMessageContaining("data.db is locked by the weave router");
            assertThat(original).isNotNull();
        }

        assertThat(reopened().content().snapshot()).isEmpty();
        assertThat(AdvisoryLock.exclusive(file("data.db")))
                .as("the original cannot start")
                .isEmpty();
    }

    /** Made by hand in Weave Net's format: transaction 42, container abc has 10.40.0.7/12. */
    private void putWeaveNetData() throws IOException {
        Files.createDirectories(folder.resolve("db"));
        try (InputStream data = requireNonNull(getClass().getResourceAsStream("/weave/data.db"))) {
            Files.write(file("data.db"), data.readAllBytes());
        }
    }

    @Test
    void weaveNetAddressesAreTakenOverOnce() throws IOException {
        store.close();
        putWeaveNetData();
        byte[] before = Files.readAllBytes(file("data.db"));

        AllocationStore.Loaded loaded = reopened();

        assertThat(loaded.content().snapshot().orElseThrow().assignments().asMap())
                .containsEntry("abc", owns("abc", "10.40.0.7/12").assignment());
        assertThat(loaded.addressesMayLack()).isFalse();
        state = loaded.content().snapshot().orElseThrow();
        save(owns("abc"), owns("new", "10.32.0.9/12"));
        assertThat(reopened().content().snapshot()).contains(state);
        assertThat(Files.readAllBytes(file("data.db"))).isEqualTo(before);
    }

    @Test
    void dataOfAWeaveNetThatRanInBetweenIsUsedAndChecked() throws IOException {
        save(new RingChanged(RING), owns("ours", "10.32.0.1/12"));
        store.close();
        putWeaveNetData();

        AllocationStore.Loaded loaded = reopened();

        assertThat(loaded.content().snapshot().orElseThrow().assignments().asMap())
                .containsOnlyKeys("abc");
        assertThat(loaded.addressesMayLack()).isTrue();
    }

    @Test
    void aFailedWriteIsRepeatedLater() throws IOException {
        Files.createDirectories(file("ipam.journal.new/in-the-way"));

        assertThatThrownBy(() -> save(new RingChanged(RING), owns("a", "10.32.0.1/12"), owns("b", "10.32.0.2/12")))
                .isInstanceOf(IOException.class);
        Files.delete(file("ipam.journal.new/in-the-way"));
        save(owns("c", "10.32.0.3/12"));

        assertThat(state.assignments().asMap()).containsOnlyKeys("a", "b", "c");
        assertThat(reopened().content().snapshot()).contains(state);
    }

    @Test
    void aFolderThatCannotBeCreatedDoesNotPreventTheStart() throws IOException {
        store.close();
        Files.write(folder.resolve("plain"), new byte[1]);
        String impossible = folder.resolve("plain/db/weave").toString();

        try (AllocationStore other = AllocationStore.open(impossible)) {
            assertThat(other.loaded().addressesMayLack()).isTrue();
            assertThatThrownBy(() -> other.save(List.of(new RingChanged(RING)), () -> state))
                    .isInstanceOf(IOException.class);
        }
    }
}
