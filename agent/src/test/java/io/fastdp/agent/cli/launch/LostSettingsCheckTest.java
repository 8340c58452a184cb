package io.fastdp.agent.cli.launch;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.base.log.LogLevel;
import io.fastdp.base.log.LogOutput;
import io.fastdp.diagnostics.events.EventFile;
import io.fastdp.diagnostics.events.FlightRecorder;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.ipam.AddressAssignment;
import io.fastdp.ipam.AddressAssignments;
import io.fastdp.ipam.AllocatorChange;
import io.fastdp.ipam.AllocatorSnapshot;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.journal.AllocationStore;
import io.fastdp.ipam.ring.Ring;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LostSettingsCheckTest {
    @TempDir
    private Path directory;

    @Test
    void nodeThatHasHadAPasswordNeedsOneOrTheFlag() throws IOException {
        Files.createFile(directory.resolve("password-use"));

        assertThatThrownBy(this::check).hasMessageContainingAll("--password-file", "--drop-password");
        assertThatThrownBy(() -> check("--password=")).hasMessageContaining("has had a password");
        assertAccepted("--password=another");
        assertAccepted("--drop-password");
        assertThatThrownBy(() -> check("--password=another", "--drop-password")).hasMessageContaining("together");
    }

    @Test
    void passwordThatAnEarlierReleaseHasGivenUpIsNotDemanded() throws IOException {
        Files.createFile(directory.resolve("password-use"));

        recordStartWithoutPassword(Instant.now().minusSeconds(60));
        assertThatThrownBy(this::check).hasMessageContaining("has had a password");

        recordStartWithoutPassword(Instant.now().plusSeconds(60));
        assertAccepted();
    }

    @Test
    void rangeInWhichAContainerHoldsAnAddressIsLeftOnlyByName() throws IOException {
        saveAddressOf("web");

        assertThatThrownBy(this::check)
                .hasMessageContainingAll("(web)", "to 10.244.0.0/16", "--former-range=10.244.0.0/16");
        assertThatThrownBy(() -> check("--former-range=10.9.0.0/16")).hasMessageContaining("(web)");
        assertAccepted("--ipalloc-range=10.244.0.0/16");
        assertAccepted("--former-range=10.244.0.0/16");
    }

    @Test
    void addressOfTheHostDoesNotBindTheRange() throws IOException {
        saveAddressOf(AddressAssignments.HOST);

        assertAccepted();
    }

    @Test
    void migratingNodeKeepsWeaveNetsRange() throws IOException {
        try (InputStream data = requireNonNull(getClass().getResourceAsStream("/weave/data.db"))) {
            Files.copy(data, directory.resolve("data.db"));
        }

        assertThatThrownBy(() -> check("--ipalloc-range=10.244.0.0/16"))
                .hasMessageContaining("Weave Net's database has the range 10.32.0.0/12");
        assertAccepted();
        assertThat(directory.toFile().list()).containsExactly("data.db");
    }

    private void recordStartWithoutPassword(Instant time) {
        try (FlightRecorder recorder = FlightRecorder.start(EventFile.of(directory + "/"), LogOutput.standardError())) {
            recorder.onLine(time, LogLevel.INFO, "Communication between peers is unencrypted.");
        }
    }

    private void saveAddressOf(String identifier) throws IOException {
        PeerName self = PeerName.parse("4a:0f:f6:ec:1c:93");
        Ring ring = Ring.empty(Span.of(Cidr.parse("10.244.0.0/16")), self).divide(List.of(self));
        AddressAssignments assignments = new AddressAssignments();
        assignments.put(identifier, new AddressAssignment(false, List.of(Cidr.parse("10.244.0.1/16"))));
        try (AllocationStore store = AllocationStore.open(directory + "/")) {
            store.save(List.of(new AllocatorChange.RingChanged(ring)), () -> AllocatorSnapshot.of(ring, assignments));
        }
    }

    private void assertAccepted(String... flags) {
        assertThatCode(() -> check(flags)).doesNotThrowAnyException();
    }

    private void check(String... flags) throws FlagException {
        List<String> all = new ArrayList<>(List.of(flags));
        all.addAll(List.of("--db-prefix=" + directory + "/", "--weave-bridge=absent"));
        LostSettingsCheck.run(LaunchCommand.check(all, Map.of()), LaunchCommand.values(all, Map.of()));
    }
}
