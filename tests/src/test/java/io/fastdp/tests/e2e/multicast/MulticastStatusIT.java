package io.fastdp.tests.e2e.multicast;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.multicast.GroupMember;
import io.fastdp.tests.lab.multicast.GroupSender;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** What {@code fastdp status}, the metrics and the doctor say about multicast on real nodes. */
@AnyConfiguration
@Thorough
class MulticastStatusIT {
    private static final String FLAG = "--multicast-snooping";
    private static final String GROUP = "239.1.1.1";
    private static final String MDNS = "224.0.0.251";
    private static final String SUGGESTION = "note: multicast that is flooded";

    @Test
    @SuppressWarnings("try") // The members only have to be in the group.
    void statusAndMetricsShowTheSubscribersAndTheCopies() {
        try (Cluster cluster = Cluster.start(3, FLAG)) {
            Node first = cluster.node(1);
            TestPod camera = first.pod("camera");
            TestPod viewer = cluster.node(2).pod("viewer");
            try (GroupSender sender = GroupSender.open(camera, GROUP);
                    GroupMember local = GroupMember.join(camera, GROUP);
                    GroupMember remote = GroupMember.join(viewer, GROUP)) {
                String row = "239.1.1.1 +2 +camera \\(" + camera.address() + "\\) +"
                        + cluster.node(2).name() + "\n$";
                await(first, row, "status", "multicast");
                await(first, "Multicast: snooping, 1 group joined here, filtered to 2 of 2 peers", "status");
                sender.awaitCopies(first, 1, cluster::logs);

                assertThat(first.fastdp("status", "multicast", GROUP).orFail().output())
                        .startsWith("239.1.1.1 has 2 subscribers on 2 nodes.");
                assertThat(first.fastdp("status", "multicast", "--json")
                                .orFail()
                                .output())
                        .contains("\"Name\": \"camera\"", "\"NodeCount\": 1");
                assertThat(cluster.agent(1).http("/status/multicast").output()).containsPattern(row);
                Await.until(
                        "counted copies",
                        Lab.COMMAND_LIMIT,
                        cluster::logs,
                        () -> cluster.agent(1).metric("fastdp_multicast_sent_packets_total") >= 10
                                && cluster.agent(1).metric("fastdp_multicast_suppressed_packets_total") >= 10);
                assertThat(first.fastdp("doctor", "--local").output()).doesNotContain("multicast");
            }

            await(first, "^No container has joined a multicast group", "status", "multicast");
        }
    }

    @Test
    void aNodeWithoutTheFlagIsNamedWithItsReason() {
        try (Cluster cluster = Cluster.start(2)) {
            cluster.agent(1).stop();
            cluster.relaunchWith(1, FLAG).awaitEstablished("fastdp", 1);
            String other = cluster.node(2).name();

            await(cluster.node(1), other + ": the agent runs without " + FLAG, "status", "multicast");
            await(cluster.node(1), "note: " + other + " is sent all multicast groups", "doctor", "--local");
            CommandResult off = cluster.node(2).fastdp("status", "multicast");

            assertThat(off.status()).isEqualTo(1);
            assertThat(off.errors()).contains("start the agents with " + FLAG);
        }
    }

    @Test
    @SuppressWarnings("try") // The streams and the member only have to exist.
    void theDoctorSuggestsSnoopingOnlyWhereItCouldSaveTraffic() {
        try (Cluster cluster = Cluster.start(3)) {
            TestPod camera = cluster.node(1).pod("camera");
            TestPod viewer = cluster.node(2).pod("viewer");
            try (Stream video = new Stream(camera, GROUP);
                    GroupMember member = GroupMember.join(viewer, GROUP)) {
                await(cluster.node(1), SUGGESTION + ".*each node gets a copy", "doctor", "--local");
                await(cluster.node(3), SUGGESTION + ".*none of its containers has joined", "doctor", "--local");

                assertNoSuggestion(cluster.node(2));

                cluster.agent(3).stop();
                cluster.relaunchWith(3, FLAG + "=false").awaitEstablished("", 2);
                assertNoSuggestion(cluster.node(3));
            }
            try (Stream discovery = new Stream(camera, MDNS)) {
                assertNoSuggestion(cluster.node(1));
            }
        }
    }

    @Test
    @SuppressWarnings("try") // The stream only has to exist.
    void theDoctorDoesNotSuggestSnoopingForTwoNodes() {
        try (Cluster cluster = Cluster.start(2);
                Stream video = new Stream(cluster.node(1).pod("camera"), GROUP)) {
            assertNoSuggestion(cluster.node(1));
        }
    }

    /** On a busy machine the doctor may run out of time for its sample, and says so. Such a run proves nothing. */
    private static void assertNoSuggestion(Node node) {
        AtomicReference<CommandResult> last = new AtomicReference<>();
        Await.until("a complete check", Lab.COMMAND_LIMIT, last::toString, () -> {
            CommandResult doctor = node.fastdp("doctor", "--local");
            last.set(doctor);
            assertThat(doctor.output()).doesNotContain(SUGGESTION);
            return !doctor.errors().contains("timed out");
        });
    }

    /** Repeats a command until its output has a match of the pattern. */
    private static void await(Node node, String pattern, String... command) {
        AtomicReference<CommandResult> last = new AtomicReference<>();
        Await.until(pattern, Lab.COMMAND_LIMIT, last::toString, () -> {
            CommandResult result = node.fastdp(command);
            last.set(result);
            return Pattern.compile(pattern).matcher(result.output()).find();
        });
    }

    /** Sends about 3.6 Mbit/s to a group until it is closed. */
    private static final class Stream implements AutoCloseable {
        private static final Duration PERIOD = Duration.ofMillis(20);

        private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        private final GroupSender sender;

        Stream(TestPod pod, String group) {
            sender = GroupSender.open(pod, group);
            var _ = timer.scheduleAtFixedRate(() -> sender.send(10), 0, PERIOD.toMillis(), TimeUnit.MILLISECONDS);
        }

        @Override
        public void close() {
            timer.shutdownNow();
            sender.close();
        }
    }
}
