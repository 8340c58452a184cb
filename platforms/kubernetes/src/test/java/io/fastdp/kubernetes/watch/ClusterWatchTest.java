package io.fastdp.kubernetes.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.json.JsonField;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.api.ApiServerConfig;
import io.fastdp.kubernetes.testing.AcceleratedScheduler;
import io.fastdp.kubernetes.testing.FakeApiServer;
import io.fastdp.kubernetes.testing.FakeApiServer.Fault;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the watch against a fake API server over real HTTP, with shortened delays. */
class ClusterWatchTest {
    private static final ClusterWatch.Limits LIMITS =
            new ClusterWatch.Limits(Duration.ofSeconds(20), Duration.ofSeconds(60), 3, 10_000);

    private final FakeApiServer server;
    private final ApiServerClient api;
    private final AcceleratedScheduler timer = new AcceleratedScheduler();
    private final RecordingListener pods = new RecordingListener();

    ClusterWatchTest() throws IOException {
        server = new FakeApiServer(InetAddress.getLoopbackAddress(), 0);
        api = new ApiServerClient(new ApiServerConfig(server.uri(), Path.of("/nonexistent")), Duration.ofSeconds(10));
    }

    @AfterEach
    void stop() {
        timer.shutdownNow();
        server.close();
        assertThat(pods.contradictions()).isEmpty();
    }

    @Test
    void allObjectsAndThenEachChangeAreReported() {
        putPods(7);

        watch(LIMITS);
        server.put("pods", pod("p0", "changed"));
        server.delete("pods", "default", "p1");
        server.put("pods", pod("new", ""));

        until(() -> pods.news().size() == 11);
        assertThat(pods.news())
                .containsExactly(
                        "added default/p0",
                        "added default/p1",
                        "added default/p2",
                        "added default/p3",
                        "added default/p4",
                        "added default/p5",
                        "added default/p6",
                        "listed",
                        "changed default/p0",
                        "deleted default/p1",
                        "added default/new");
        assertThat(requests("continue=")).hasSize(2);
    }

    @Test
    void eachResourceIsRequestedFromItsPath() {
        RecordingListener others = new RecordingListener();
        server.put("namespaces", Map.of("metadata", Map.of("name", "blue")));
        server.putNode("node-a", "192.0.2.11");
        server.put("networkpolicies", Map.of("metadata", Map.of("name", "deny", "namespace", "blue")));

        ClusterWatch watch = new ClusterWatch(api, LIMITS, timer);
        watch.watch(WatchedResource.namespaces("metadata.labels"), others);
        watch.watch(WatchedResource.nodes(), others);
        watch.watch(WatchedResource.networkPolicies("spec"), others);

        until(() -> server.watches() == 3);
        assertThat(others.versions()).containsOnlyKeys("blue", "node-a", "blue/deny");
        watch.close();
        until(timer::isTerminated);
    }

    @Test
    void customResourceFollowsItsDefinition() {
        server.put("things", Map.of("metadata", Map.of("name", "one")));
        watchThings();
        until(() -> pods.news().contains("listed"));
        assertThat(requests("things")).isEmpty();

        server.define("example.org", "things", "v0", "v1alpha1");
        until(() -> server.watches() == 1);
        server.define("example.org", "things", "v1");
        until(() -> !requests("/v1/things?watch").isEmpty());
        assertThat(pods.news())
                .as("across the change of version")
                .containsOnlyOnce("added one")
                .doesNotContain("deleted one");

        server.define("example.org", "things");
        until(() -> pods.news().contains("deleted one"));
    }

    @Test
    void missingPermissionForACustomResourceIsReportedOnlyOnceItIsDefined() {
        server.failing(request -> Optional.of(Fault.status(403)).filter(fault -> request.contains("things")));
        watchThings();
        until(() -> requests("/apis/example.org").size() >= 3);
        assertThat(pods.news()).containsOnly("listed");

        server.define("example.org", "things", "v1");

        until(() -> pods.news().stream().anyMatch(news -> news.contains("must grant list and watch on things")));
    }

    @ParameterizedTest
    @ValueSource(ints = {403, 404})
    void serverThatRefusesEverythingSaysNothingAboutACustomResource(int status) {
        server.define("example.org", "things", "v1");
        server.put("things", Map.of("metadata", Map.of("name", "one")));
        watchThings();
        until(() -> server.watches() == 1);

        server.failing(request -> Optional.of(Fault.status(status)));
        server.cutWatches();
        until(() -> requests("/apis/example.org").size() > 12);
        server.failing(request -> Optional.empty());

        until(() -> pods.news().contains("back"));
        assertThat(pods.news()).doesNotContain("deleted one");
    }

    @Test
    void startingServerIsNotTakenForAMissingPermission() {
        server.define("example.org", "things", "v1");
        server.failing(request -> Optional.of(Fault.status(403)));

        watchThings();

        until(() -> requests("things").size() > 4);
        assertThat(pods.news()).singleElement().asString().contains("403").doesNotContain("must grant");
    }

    private void watchThings() {
        new ClusterWatch(api, LIMITS, timer)
                .watch(WatchedResource.custom("things", "example.org", List.of("v1alpha1", "v1"), "spec"), pods);
    }

    @Test
    void changesDuringABrokenWatchAreReportedWithoutANewList() {
        putPods(2);
        watch(LIMITS);

        server.cutWatches();
        server.delete("pods", "default", "p0");

        until(() -> pods.news().contains("deleted default/p0"));
        assertThat(requests("limit=")).hasSize(1);
        assertThat(pods.news())
                .doesNotContain("back")
                .filteredOn("listed"::equals)
                .hasSize(1);
    }

    @Test
    void differencesAreReportedAfterLostChanges() {
        putPods(4);
        watch(LIMITS);
        server.failing(request -> request.contains("watch=true") ? Optional.of(Fault.status(0)) : Optional.empty());
        server.cutWatches();
        server.delete("pods", "default", "p0");
        server.delete("pods", "default", "p1");
        server.put("pods", pod("p1", ""));
        server.put("pods", pod("p2", "changed"));
        server.compact();
        int before = pods.news().size();

        server.failing(request -> Optional.empty());

        until(() -> pods.news().stream().filter("listed"::equals).count() == 2);
        assertThat(pods.news().subList(before, pods.news().size()))
                .filteredOn(news -> !news.startsWith("away") && !news.equals("back"))
                .containsExactly(
                        "deleted default/p1", "added default/p1", "changed default/p2", "deleted default/p0", "listed");
    }

    @Test
    void bookmarksAvoidANewListWhenOldChangesAreForgotten() {
        putPods(1);
        watch(LIMITS);
        server.putNode("node-a", "192.0.2.11");
        server.compact();
        server.bookmark();

        for (int i = 2; i < 5; i++) {
            int watches = i;
            server.cutWatches();
            until(() -> requests("watch=true").size() == watches && server.watches() == 1);
        }

        server.put("pods", pod("new", ""));
        until(() -> pods.news().contains("added default/new"));
        assertThat(requests("limit=")).hasSize(1);
    }

    @Test
    void listWithAnExpiredTokenStartsAgain() {
        putPods(10);
        AtomicInteger pages = new AtomicInteger();
        server.failing(request -> {
            if (request.contains("limit=") && pages.incrementAndGet() == 3) {
                server.delete("pods", "default", "p0");
                server.compact();
            }
            return Optional.empty();
        });

        watch(LIMITS);

        assertThat(pods.versions()).hasSize(9).doesNotContainKey("default/p0");
        assertThat(requests("limit=")).hasSize(2 + 1 + 3);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 403, 429, 503})
    void failedPageIsRepeatedWithItsToken(int status) {
        putPods(10);
        failLaterPages(status);

        watch(LIMITS);

        assertThat(pods.versions()).hasSize(10);
        assertThat(server.requests()).containsOnlyOnce("GET /api/v1/pods?limit=3");
    }

    @Test
    void listWithAnInvalidTokenStartsAgain() {
        putPods(4);
        server.failing(request -> Optional.of(Fault.status(400))
                .filter(fault ->
                        request.contains("continue=") && requests("limit=").size() == 2));

        watch(LIMITS);

        assertThat(requests("limit=")).hasSize(2 + 2);
    }

    @Test
    void listThatKeepsExpiringIsAnOutage() {
        server.failing(request -> Optional.of(Fault.status(410)));

        new ClusterWatch(api, LIMITS, timer).watch(WatchedResource.pods(), pods);

        until(() -> pods.news().contains("away: list pods: the API server returned 410 as the test wishes"));
    }

    @Test
    void singleListOfNodesRepeatsAFailedPageWithItsToken() throws IOException {
        IntStream.range(0, 120).forEach(i -> server.putNode("node-" + i, "192.0.2." + i));
        failLaterPages(429);

        assertThat(api.nodes(Duration.ofMinutes(1), time -> {}).nodes()).hasSize(120);
        assertThat(server.requests()).containsOnlyOnce("GET /api/v1/nodes?limit=50");
    }

    /** Lets only every fifth request for a later page succeed. */
    private void failLaterPages(int status) {
        server.failing(request -> Optional.of(Fault.status(status))
                .filter(fault ->
                        request.contains("continue=") && requests("continue=").size() % 5 != 0));
    }

    /** The second list shows a later revision than the first. */
    @Test
    void objectThatIsGoneWhenABrokenListIsRepeatedIsDeleted() {
        putPods(2);
        AtomicInteger lists = new AtomicInteger();
        server.failing(request -> {
            if (lists.incrementAndGet() == 1) {
                return Optional.of(Fault.cutAfter(300));
            }
            server.delete("pods", "default", "p0");
            return Optional.empty();
        });

        watch(LIMITS);

        assertThat(pods.news()).containsExactly("added default/p0", "added default/p1", "deleted default/p0", "listed");
    }

    @Test
    void brokenAnswerIsRequestedAgain() {
        putPods(8);
        AtomicInteger octets = new AtomicInteger();
        server.failing(
                request -> octets.get() < 2000 ? Optional.of(Fault.cutAfter(octets.addAndGet(97))) : Optional.empty());

        watch(LIMITS);

        server.put("pods", pod("new", ""));
        until(() -> pods.versions().size() == 9);
    }

    @Test
    void outageAndItsEndAreReportedOnce() {
        putPods(1);
        server.failing(request -> Optional.of(Fault.status(500)));
        ClusterWatch watch = new ClusterWatch(api, LIMITS, timer);
        watch.watch(WatchedResource.pods(), pods);
        until(() -> requests("limit=").size() == 8);

        server.failing(request -> Optional.empty());

        until(() -> pods.news().size() == 4);
        assertThat(pods.news())
                .containsExactly(
                        "away: list pods: the API server returned 500 as the test wishes",
                        "added default/p0",
                        "listed",
                        "back");
        assertThat(timer.passed()).as("for the server to recover").isGreaterThan(Duration.ofSeconds(31));
    }

    @Test
    @Tag("slow")
    void missingRightIsNamedAndRetriedSlowly() {
        server.failing(request -> Optional.of(Fault.status(timer.passed().toHours() < 1 ? 403 : 500)));
        ClusterWatch watch = new ClusterWatch(api, LIMITS, timer);

        watch.watch(WatchedResource.networkPolicies(), pods);

        until(() -> timer.passed().toHours() >= 1);
        assertThat(pods.news())
                .containsExactly("away: list networkpolicies: the API server returned 403 as the test wishes;"
                        + " the agent's role must grant list and watch on networkpolicies of the API group"
                        + " \"networking.k8s.io\"");
        assertThat(requests("limit=")).hasSizeBetween(12, 30);
    }

    @Test
    void retryAfterOfTheServerIsRespected() {
        AtomicInteger refused = new AtomicInteger();
        server.failing(
                request -> refused.incrementAndGet() < 3 ? Optional.of(new Fault(429, "60", 0)) : Optional.empty());

        watch(LIMITS);

        assertThat(timer.passed()).isGreaterThan(Duration.ofMinutes(2));
    }

    @Test
    void requestWithoutAnAnswerIsRepeated() {
        AtomicInteger silent = new AtomicInteger();
        server.failing(
                request -> silent.incrementAndGet() < 3 ? Optional.of(new Fault(500, "", 60_000)) : Optional.empty());

        watch(new ClusterWatch.Limits(Duration.ofMillis(300), Duration.ofSeconds(60), 3, 10_000));

        assertThat(pods.news())
                .first()
                .asString()
                .startsWith("away: list pods: no response from the API server: no data for 3");
    }

    /** As after a restore from an old backup: the server waits for versions that are far away. */
    @Test
    @Tag("slow")
    void silentWatchIsFollowedByAList() {
        watch(new ClusterWatch.Limits(Duration.ofSeconds(20), Duration.ofSeconds(9), 3, 10_000));

        until(() -> requests("limit=").size() > 1);
    }

    @Test
    void repeatedAndReorderedChangesAreTolerated() {
        putPods(5);
        watch(LIMITS);
        server.delete("pods", "default", "p1");
        server.put("pods", pod("p2", "changed"));
        server.repeat(1);
        server.put("pods", pod("p3", "changed"));

        server.repeat(7);
        server.reverse(() -> {
            server.put("pods", pod("new", ""));
            server.put("pods", pod("p0", "changed"));
        });

        until(() -> pods.versions().equals(truth()));
    }

    @Test
    void tooLargeObjectIsSkippedAndItsLastStateRemains() {
        putPods(2);
        server.put("pods", pod("large", "x".repeat(20_000)));
        watch(LIMITS);
        server.put("pods", pod("p0", "x".repeat(20_000)));
        server.put("pods", pod("p1", "changed"));
        until(() -> pods.news().contains("changed default/p1"));

        server.put("pods", pod("p0", "small"));
        server.delete("pods", "default", "large");

        until(() -> pods.news().contains("changed default/p0"));
        assertThat(pods.news())
                .filteredOn(news -> news.startsWith("skipped"))
                .containsExactly(
                        "skipped default/large: it is larger than 10000 bytes",
                        "skipped default/p0: it is larger than 10000 bytes");
    }

    @Test
    void objectReplacedByATooLargeOneIsDeleted() {
        putPods(1);
        watch(LIMITS);

        server.reverse(() -> {
            // The deletion arrives last, with a uid that is not the known one.
            server.delete("pods", "default", "p0");
            server.put("pods", pod("p0", "x".repeat(20_000)));
        });

        until(() -> pods.news().contains("skipped default/p0: it is larger than 10000 bytes"));
        assertThat(pods.versions()).isEmpty();
        assertThat(pods.news()).filteredOn("deleted default/p0"::equals).hasSize(1);
    }

    @Test
    void exceptionOfAListenerAffectsThatCallOnly() {
        putPods(2);
        pods.throwOnNextCall();

        watch(LIMITS);

        assertThat(pods.news()).containsExactly("added default/p1", "listed");
    }

    /** Starts a watch, and waits until all objects are listed. */
    private void watch(ClusterWatch.Limits limits) {
        new ClusterWatch(api, limits, timer).watch(WatchedResource.pods("metadata.labels", "spec"), pods);
        until(() -> pods.news().contains("listed") && server.watches() == 1);
    }

    private void putPods(int count) {
        for (int i = 0; i < count; i++) {
            server.put("pods", pod("p" + i, ""));
        }
    }

    private static Map<String, Object> pod(String name, String label) {
        return Map.of("metadata", Map.of("name", name, "namespace", "default", "labels", Map.of("a", label)));
    }

    private Map<String, String> truth() {
        Map<String, String> versions = new TreeMap<>();
        server.objects("pods").stream()
                .map(JsonField::root)
                .map(ClusterObject::of)
                .forEach(object -> versions.put(object.name().toString(), object.version()));
        return versions;
    }

    private List<String> requests(String with) {
        Predicate<String> isOne = request -> request.contains(with);
        return server.requests().stream().filter(isOne).toList();
    }

    private static void until(BooleanSupplier isTrue) {
        long end = System.nanoTime() + 30_000_000_000L;
        while (!isTrue.getAsBoolean()) {
            assertThat(System.nanoTime()).as("in time").isLessThan(end);
            LockSupport.parkNanos(2_000_000);
        }
    }
}
