package io.fastdp.agent.cli;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import io.fastdp.agent.cli.launch.KubeadmNetwork;
import io.fastdp.agent.kubernetes.ServiceRangeDiscovery;
import io.fastdp.base.file.StateFile;
import io.fastdp.base.log.LogLevel;
import io.fastdp.base.log.LogOutput;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.state.SavedState;
import io.fastdp.controller.state.StateJournal;
import io.fastdp.diagnostics.events.EventFile;
import io.fastdp.diagnostics.events.FlightRecorder;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.kubernetes.api.ApiException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that the HTTP API and the commands answer as in 0.7.0 and later releases, and that the stored files of all
 * releases open. The file {@code answers.txt} of a release has each call with that release's answer, and the files beside
 * it are those that it wrote.
 *
 * <p>To record a new release, add it to {@link Release}, copy the newest {@code answers.txt} into its folder, add the
 * new calls, and run {@link #callsAreAnsweredAsBefore} in a build of that release with {@code
 * -Dfastdp.released=ITS_NAME}. That run also saves the files that {@link Release} lists. Write the other files with
 * the release's own classes. The features that store files have their own recordings, each for a {@code
 * ReleasedFilesTest}.
 */
class LastReleaseTest {
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(20);

    enum Release {
        COMMIT_71D7803("", false, "state.json", "ipam.journal", "exposed"),
        COMMIT_88542840("88542840", true, "state.json", "ipam.journal", "exposed", "names"),
        COMMIT_290DA586("290da586", true, "state.json", "ipam.journal", "exposed", "names"),
        VERSION_0_5_0("0.5.0", true, "state.json", "ipam.journal", "exposed", "names", "owners"),
        COMMIT_6AE3D3F6("6ae3d3f6", true, "state.json", "ipam.journal", "exposed", "names", "owners"),
        VERSION_0_6_0("0.6.0", true, "state.json", "ipam.journal", "exposed", "names", "owners"),
        COMMIT_19BD310C("19bd310c", true, "state.json", "ipam.journal", "exposed", "names", "owners"),
        VERSION_0_7_0("0.7.0", true, "state.json", "ipam.journal", "exposed", "names", "owners");

        private final Path folder;
        private final boolean servesNames;
        private final ImmutableList<String> files;

        Release(String folder, boolean servesNames, String... files) {
            this.folder = Path.of("src/test/resources/released", folder);
            this.servesNames = servesNames;
            this.files = ImmutableList.copyOf(files);
        }
    }

    @TempDir
    private Path folder;

    @ParameterizedTest
    @EnumSource(from = "VERSION_0_7_0")
    @Tag("slow")
    void callsAreAnsweredAsBefore(Release release) throws IOException {
        SoftAssertions all = new SoftAssertions();
        StringBuilder answers = new StringBuilder();
        Path recording = release.folder.resolve("answers.txt");
        try (SimulatedAgentPair agents = new SimulatedAgentPair(folder, release.servesNames)) {
            agents.start(2);
            agents.start(1);
            agents.awaitConnection();
            List<RecordedAnswer> recorded = RecordedAnswer.read(Files.readString(recording));
            for (RecordedAnswer before : recorded) {
                RecordedAnswer now = answerLike(before, agents);
                answers.append(now);
                all.assertThat(now.outcome()).as(before.call()).isEqualTo(before.outcome());
                all.assertThat(before.missingIn(now))
                        .as("missing in %s%s", now, now.text())
                        .isEmpty();
            }
        }
        if (!release.name().equals(System.getProperty("fastdp.released"))) {
            all.assertAll();
            return;
        }
        Files.writeString(recording, answers);
        for (String file : release.files) {
            Files.copy(folder.resolve("node1-" + file), release.folder.resolve(file), REPLACE_EXISTING);
        }
    }

    /** Pages show a snapshot that is published a moment after a change was answered, so calls that only read are repeated. */
    private static RecordedAnswer answerLike(RecordedAnswer before, SimulatedAgentPair agents) throws IOException {
        boolean reads = before.call().matches("(GET|fastdp status|fastdp report)\\b(?!.*--help).*");
        long deadline = System.nanoTime() + SNAPSHOT_TIMEOUT.toNanos();
        while (true) {
            RecordedAnswer now = RecordedAnswer.of(before.call(), agents.answer(before.call()));
            if (!reads || before.missingIn(now).isEmpty() || System.nanoTime() - deadline > 0) {
                return now;
            }
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
    }

    @ParameterizedTest
    @EnumSource
    void storedFilesOpenWhole(Release release) throws IOException {
        try (SimulatedAgentPair agents = startedOn(release)) {
            assertThat(agents.answer("fastdp ip list").text().lines().map(line -> line.replaceAll(" +", " ")))
                    .contains("db 10.34.0.7/24", "first 10.32.0.1/12", "web 10.32.0.2/12 10.33.0.1/24");
            assertThat(agents.answer("fastdp status ipam").text()).contains("\n00:00:00:00:00:02(");
            assertThat(agents.answer("GET /metrics").text().lines())
                    .contains("fastdp_peers_held 1.0", "fastdp_endpoints{where=\"remote\"} 1.0");
            assertThat(agents.answer("fastdp hide 10.35.0.1/24").text()).isEqualToIgnoringNewLines("10.35.0.1");
            // The bridge's other address is not masqueraded, then as now.
            assertThat(folder.resolve("node1-exposed")).content().endsWith("\n10.36.0.1/24 skipNAT\n");
        }
    }

    @ParameterizedTest
    @EnumSource(from = "COMMIT_88542840")
    @Tag("slow")
    void storedNamesResolve(Release release) throws IOException {
        try (SimulatedAgentPair agents = startedOn(release)) {
            assertThat(agents.answer("fastdp dns-lookup web").text().lines()).containsExactly("10.32.0.2", "10.33.0.1");
            assertThat(agents.answer("fastdp dns-lookup db.prod.weave.local")
                            .text()
                            .lines())
                    .containsExactly("10.34.0.7");
            assertThat(agents.answer("GET /name?container=web").text().lines())
                    .containsExactly("10.32.0.2", "10.33.0.1");
            assertThat(agents.answer("GET /name?fqdn=removed").text()).isEmpty();
        }
    }

    /** Each file is that of an agent process which started and ended. */
    @ParameterizedTest
    @CsvSource({"COMMIT_88542840, 48, The agent ends, 51", "COMMIT_290DA586, 18, The agent is stopping, 19"})
    void storedEventsStayBeforeNewOnes(Release release, int endIndex, String endText, int stored) throws IOException {
        EventFile file = new EventFile(Files.copy(release.folder.resolve("events"), folder.resolve("events")));

        try (FlightRecorder recorder = FlightRecorder.start(file, LogOutput.standardError())) {
            recorder.onLine(Instant.now(), LogLevel.INFO, "after the upgrade");
        }

        List<String> events = new ArrayList<>();
        file.read(-1, event -> events.add(event.text()));
        assertThat(events.get(5)).isEqualTo("Our name is 00:00:00:00:00:01(node01)");
        assertThat(events.get(endIndex)).isEqualTo(endText);
        assertThat(events.subList(stored, events.size())).contains("after the upgrade");
    }

    /** The release wrote this journal by {@link StateJournal#append}, as it does for a state with many claims. */
    @ParameterizedTest
    @EnumSource(from = "COMMIT_88542840", to = "COMMIT_290DA586")
    void storedStateChangesApply(Release release) throws IOException {
        Path state = release.folder.resolve("journalled/state.json");

        SavedState read = StateJournal.read(state, new StateFile(state).read().orElseThrow());

        assertThat(read.shortId()).isEqualTo(77);
        assertThat(read.claims())
                .contains(
                        new SavedState.ClaimEntry(
                                "00:00:00:00:00:02", "02:00:00:00:00:0a", 5, true, List.of("10.40.0.9")),
                        new SavedState.ClaimEntry("00:00:00:00:00:02", "02:00:00:00:00:0b", 6, false, List.of()));
    }

    @ParameterizedTest
    @EnumSource(from = "COMMIT_88542840", to = "COMMIT_290DA586")
    void storedKubeadmNetworkServesWithoutApiServer(Release release) throws IOException {
        Files.copy(release.folder.resolve("kubeadm-network"), folder.resolve("kubeadm-network"));

        KubeadmNetwork read = KubeadmNetwork.read(
                () -> {
                    throw ApiException.noResponse("GET", new IOException("refused"));
                },
                folder + "/",
                line -> {});

        assertThat(read.pods()).containsExactly("10.32.0.0/12", "fd00:32::/64");
        assertThat(read.services()).containsExactly("10.96.0.0/16", "fd00:96::/112");
    }

    @Test
    void storedServiceRangesServeWithoutApiServer() throws IOException {
        String file = "service-ranges";
        Files.copy(Release.COMMIT_290DA586.folder.resolve(file), folder.resolve(file));
        LaunchConfig.Ipam ipam = new LaunchConfig.Ipam(
                Optional.of(Cidr.parse("10.32.0.0/12")),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                IsolatedSubnets.NONE);
        ServiceRangeDiscovery discovery = new ServiceRangeDiscovery(ipam, folder + "/", "");
        List<String> routed = new ArrayList<>();

        discovery.useFallback(List.of(), "no response");
        discovery.follow(ranges -> ranges.routed().forEach(range -> routed.add(range.toString())));

        assertThat(routed).containsExactly("10.43.0.0/24", "10.45.0.0/16");
    }

    /** The first agent alone, on the files of a release. */
    private SimulatedAgentPair startedOn(Release release) throws IOException {
        for (String file : release.files) {
            Files.copy(release.folder.resolve(file), folder.resolve("node1-" + file));
        }
        SimulatedAgentPair agents = new SimulatedAgentPair(folder, release.servesNames);
        agents.start(1);
        return agents;
    }
}
