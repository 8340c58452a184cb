package io.fastdp.controller.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.net.InetAddresses;
import com.google.common.util.concurrent.Uninterruptibles;
import io.fastdp.base.file.StateFile;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.Problem;
import io.fastdp.base.testing.RecordedLog;
import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.controller.endpoints.EndpointGossip;
import io.fastdp.controller.forwarding.ContainerPorts;
import io.fastdp.controller.forwarding.DatapathPorts;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.routing.RoutingTable;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.mesh.testing.MeshHarness;
import io.fastdp.netlink.MacAddress;
import io.fastdp.odp.VportNumber;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateWriterTest {
    private static final PeerName SELF = PeerName.of(1);

    private static final GossipChannel NOWHERE =
            new MeshHarness(1).start(1).mesh().channel(EndpointGossip.CHANNEL, gossip());

    private final KnownPeers known = new KnownPeers(
            Map.of(PeerName.of(2), new KnownPeers.Entry("db", Optional.empty())),
            () -> Map.of(PeerName.of(2), InetAddresses.forString("192.0.2.2")));

    @TempDir
    private Path folder = Path.of("");

    private StateFile file() {
        return new StateFile(folder.resolve("db/state.json"));
    }

    private StateWriter writer() {
        return new StateWriter(file(), gossip(), known, new OpenProblems());
    }

    private static EndpointGossip gossip() {
        return new EndpointGossip(SELF, EndpointClaims.NONE, () -> Instant.ofEpochMilli(1), claims -> {});
    }

    private static ForwardingState state(int shortId) {
        DatapathPorts ports = new DatapathPorts(
                new ContainerPorts.Bridged(new VportNumber(1)), new VportNumber(2), ImmutableMap.of(), 6784, 5);
        return ForwardingState.alone(SELF, ports, RoutingTable.alone(ShortId.of(shortId)));
    }

    @Test
    void theNewestStateIsOnTheDiskAfterShutdown() throws IOException {
        StateWriter writer = writer();
        writer.save(state(7));
        writer.save(state(8));

        writer.close();

        SavedState saved = SavedState.fromJson(file().read().orElseThrow());
        assertThat(saved.shortId()).isEqualTo(8);
        assertThat(saved.name()).isEqualTo(SELF.toString());
    }

    @Test
    void shutdownWaitsForASlowWrite() throws IOException {
        KnownPeers slow = new KnownPeers(Map.of(), () -> {
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(1500));
            return Map.of();
        });
        StateWriter writer = new StateWriter(file(), gossip(), slow, new OpenProblems());
        writer.save(state(7));

        writer.close(Duration.ofMinutes(1));

        assertThat(shortId()).isEqualTo(7);
    }

    @Test
    void nicknamesAndAddressesOfAbsentPeersAreSaved() throws IOException {
        ManualScheduler hand = new ManualScheduler();
        StateWriter writer = hand.writer();
        hand.change(writer, 2000, 7);

        known.onRing(List.of(new AllocatorStatus.Entry("10.32.0.0", 256, PeerName.of(3), "web", false, 1)));
        hand.change(writer, 2001, 7);
        hand.change(writer, 2002, 7);

        assertThat(saved().knownPeers())
                .isEqualTo(Map.of(
                        PeerName.of(2), new KnownPeers.Entry("db", Optional.of(InetAddresses.forString("192.0.2.2"))),
                        PeerName.of(3), new KnownPeers.Entry("web", Optional.empty())));
    }

    @Test
    void changesOfALargeStateAreSavedWithoutANewSnapshot() throws IOException {
        ManualScheduler hand = new ManualScheduler();
        StateWriter writer = hand.writer();
        hand.change(writer, 2000, 7);
        byte[] whole = Files.readAllBytes(file().path());

        hand.change(writer, 2001, 7);
        hand.change(writer, 1999, 8);
        hand.change(writer, 2002, 8);

        assertThat(file().path()).hasBinaryContent(whole);
        assertThat(Files.size(journal())).isLessThan(2000);
        assertThat(saved().shortId()).isEqualTo(8);
        assertThat(saved().endpointClaims()).isEqualTo(hand.endpoints.claims());
    }

    @Test
    void aTruncatedLineLosesOnlyItsOwnChange() throws IOException {
        ManualScheduler hand = new ManualScheduler();
        StateWriter writer = hand.writer();
        hand.change(writer, 2000, 7);
        hand.change(writer, 2001, 7);
        EndpointClaims before = hand.endpoints.claims();
        hand.change(writer, 2002, 7);
        byte[] lines = Files.readAllBytes(journal());

        Files.write(journal(), Arrays.copyOf(lines, lines.length - 5));

        assertThat(saved().endpointClaims()).isEqualTo(before);
    }

    @Test
    void aJournalDoesNotApplyToAStateThatAnotherReleaseHasWritten() throws IOException {
        ManualScheduler hand = new ManualScheduler();
        StateWriter writer = hand.writer();
        hand.change(writer, 2000, 7);
        hand.change(writer, 2001, 8);

        file().write(SavedState.of(state(9), EndpointClaims.NONE).toJson());

        assertThat(saved()).isEqualTo(SavedState.of(state(9), EndpointClaims.NONE));
    }

    @Test
    void aSnapshotIsWrittenWhenTheJournalIsFullAndAtShutdown() throws IOException {
        ManualScheduler hand = new ManualScheduler();
        StateWriter writer = hand.writer();
        hand.change(writer, 2000, 7);
        hand.change(writer, 4000, 7);
        hand.change(writer, 4001, 7);
        assertThat(journal()).doesNotExist();
        hand.change(writer, 4002, 7);
        assertThat(journal()).exists();

        writer.close();

        assertThat(journal()).doesNotExist();
        assertThat(SavedState.fromJson(file().read().orElseThrow()).endpointClaims())
                .isEqualTo(hand.endpoints.claims());
    }

    private Path journal() {
        return Path.of(file().path() + StateJournal.SUFFIX);
    }

    private SavedState saved() throws IOException {
        return StateJournal.read(file().path(), file().read().orElseThrow());
    }

    @Test
    void aDeletedStateIsNotWrittenAgain() throws IOException {
        file().write(new byte[] {1});
        StateWriter writer = writer();

        writer.delete();
        writer.save(state(7));
        writer.close();

        assertThat(file().read()).isEmpty();
    }

    @Test
    void nothingIsWrittenWithoutAState() {
        writer().close();

        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aFailedWriteIsRetriedWithExponentialBackoff() throws IOException {
        ManualScheduler hand = new ManualScheduler();
        StateWriter writer = hand.writer();
        blockDisk();

        writer.save(state(7));
        hand.pass(Duration.ofMinutes(4));
        unblockDisk();
        hand.pass(Duration.ofMinutes(1));

        assertThat(hand.delays).startsWith(1000L, 1000L, 2000L, 4000L, 8000L, 16_000L, 32_000L, 60_000L, 60_000L);
        assertThat(shortId()).isEqualTo(7);
        assertThat(hand.queue).isEmpty();
    }

    @Test
    void repeatedFailuresAreLoggedOnceAndSoIsTheRecovery() throws IOException {
        ManualScheduler hand = new ManualScheduler();
        StateWriter writer = hand.writer();
        blockDisk();
        writer.save(state(7));
        hand.pass(Duration.ofSeconds(10));
        assertThat(hand.problems.all())
                .extracting(Problem::text)
                .containsExactly("Cannot write " + file().path() + ": " + folder.resolve("db")
                        + " is not a directory; a restart would drop traffic");
        unblockDisk();
        hand.pass(Duration.ofSeconds(10));

        assertThat(hand.problems.all()).extracting(Problem::text).isEmpty();
        assertThat(hand.log.lines()).hasSize(2);
        assertThat(hand.log.lines().get(0))
                .startsWith("WARN Cannot write " + file().path() + ": ")
                .contains(folder.resolve("db") + " is not a directory", "--db-prefix");
        assertThat(hand.log.lines().get(1)).isEqualTo("INFO " + file().path() + " was written after 4 failed attempts");
    }

    @Test
    void changesDoNotShortenTheBackoff() throws IOException {
        ManualScheduler hand = new ManualScheduler();
        StateWriter writer = hand.writer();
        blockDisk();

        for (int second = 0; second < 100; second++) {
            writer.save(state(second));
            hand.pass(Duration.ofSeconds(1));
        }
        unblockDisk();
        hand.pass(Duration.ofMinutes(1));

        assertThat(hand.delays).hasSizeLessThan(12);
        assertThat(shortId()).isEqualTo(99);
    }

    @Test
    void shutdownMakesOneMoreAttempt() throws IOException {
        ManualScheduler hand = new ManualScheduler();
        StateWriter writer = hand.writer();
        blockDisk();
        writer.save(state(7));
        hand.pass(Duration.ofSeconds(40));

        unblockDisk();
        writer.close();

        assertThat(shortId()).isEqualTo(7);
    }

    private int shortId() throws IOException {
        return SavedState.fromJson(file().read().orElseThrow()).shortId();
    }

    /** Puts a file where the directory should be created. */
    private void blockDisk() throws IOException {
        Files.createFile(folder.resolve("db"));
    }

    private void unblockDisk() throws IOException {
        Files.delete(folder.resolve("db"));
    }

    /** An executor that runs tasks only when the test advances its clock. */
    private final class ManualScheduler extends ScheduledThreadPoolExecutor {
        private final RecordedLog log = new RecordedLog();
        private final EndpointGossip endpoints = gossip();
        private final OpenProblems problems = new OpenProblems();
        private final List<Long> delays = new ArrayList<>();
        private final PriorityQueue<Due> queue = new PriorityQueue<>(Comparator.comparing(Due::at));
        private Duration now = Duration.ZERO;

        private record Due(Duration at, Runnable work) {}

        ManualScheduler() {
            super(0);
        }

        StateWriter writer() {
            return new StateWriter(file(), endpoints, known, log, this, problems);
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable work, long delay, TimeUnit unit) {
            delays.add(unit.toMillis(delay));
            queue.add(new Due(now.plusNanos(unit.toNanos(delay)), work));
            return super.schedule(() -> {}, 0, unit);
        }

        @Override
        public void execute(Runnable work) {
            work.run();
        }

        /** Gives this node the containers and the short id, and advances the clock until they are saved. */
        void change(StateWriter writer, int containers, int shortId) {
            endpoints.announce(
                    NOWHERE,
                    IntStream.rangeClosed(1, containers)
                            .boxed()
                            .collect(Collectors.toMap(number -> MacAddress.of(number), number -> ImmutableSet.of())));
            writer.save(state(shortId));
            pass(StateWriter.DELAY);
        }

        void pass(Duration time) {
            Duration end = now.plus(time);
            for (Due next = queue.peek(); next != null && next.at().compareTo(end) <= 0; next = queue.peek()) {
                queue.remove(next);
                now = next.at();
                next.work().run();
            }
            now = end;
        }
    }
}
