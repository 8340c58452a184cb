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
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Makes random changes in a cluster whose API server fails in various ways, and checks that listeners converge. */
class WatchSimulationTest {
    private static final List<String> RESOURCES = List.of("pods", "namespaces", "networkpolicies");
    private static final int CHANGES = 400;
    private static final int LONGEST = 5000;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    @Tag("slow")
    void listenersKnowTheExistingObjects(long seed) throws IOException {
        Random random = new Random(seed);
        Map<String, RecordingListener> pictures = new TreeMap<>();
        AcceleratedScheduler timer = new AcceleratedScheduler();
        try (FakeApiServer server = new FakeApiServer(InetAddress.getLoopbackAddress(), 0)) {
            ApiServerClient api = new ApiServerClient(
                    new ApiServerConfig(server.uri(), Path.of("/nonexistent")), Duration.ofSeconds(10));
            ClusterWatch watch = new ClusterWatch(
                    api, new ClusterWatch.Limits(Duration.ofSeconds(10), Duration.ofSeconds(2), 5, LONGEST), timer);
            for (String resource : RESOURCES) {
                pictures.put(resource, new RecordingListener());
                String group = resource.equals("networkpolicies") ? "networking.k8s.io" : "";
                watch.watch(new WatchedResource(resource, group, List.of("spec")), pictures.get(resource));
            }
            Random chance = new Random(seed);
            server.failing(request -> fault(chance));

            for (int i = 0; i < CHANGES; i++) {
                change(server, random);
                LockSupport.parkNanos(random.nextInt(3_000_000));
            }
            server.failing(request -> Optional.empty());

            for (String resource : RESOURCES) {
                RecordingListener picture = pictures.get(resource);
                long end = System.nanoTime() + 30_000_000_000L;
                while (!picture.versions().equals(truth(server, resource)) && System.nanoTime() < end) {
                    LockSupport.parkNanos(2_000_000);
                }
                assertThat(picture.versions()).as(resource).isEqualTo(truth(server, resource));
                assertThat(picture.contradictions()).as(resource).isEmpty();
            }
        } finally {
            timer.shutdownNow();
        }
    }

    private static Optional<Fault> fault(Random chance) {
        return switch (chance.nextInt(12)) {
            case 0 -> Optional.of(Fault.status(0));
            case 1 -> Optional.of(Fault.status(410));
            case 2 -> Optional.of(Fault.status(503));
            case 3 -> Optional.of(new Fault(429, "3", 0));
            case 4, 5, 6 -> Optional.of(Fault.cutAfter(chance.nextInt(5000)));
            default -> Optional.empty();
        };
    }

    private static void change(FakeApiServer server, Random random) {
        String resource = RESOURCES.get(random.nextInt(RESOURCES.size()));
        String namespace = resource.equals("namespaces") ? "" : "n" + random.nextInt(2);
        String name = "o" + random.nextInt(15);
        switch (random.nextInt(20)) {
            case 0 -> server.cutWatches();
            case 1 -> server.compact();
            case 2 -> server.bookmark();
            case 3 -> server.repeat(random.nextInt(10));
            case 4, 5, 6, 7, 8 -> server.delete(resource, namespace, name);
            case 9 -> {
                // A state that is too large to read; the next one is not.
                server.put(resource, object(namespace, name, "x".repeat(LONGEST)));
                server.put(resource, object(namespace, name, ""));
            }
            default -> server.put(resource, object(namespace, name, "x".repeat(random.nextInt(1000))));
        }
    }

    private static Map<String, Object> object(String namespace, String name, String text) {
        Map<String, Object> metadata =
                namespace.isEmpty() ? Map.of("name", name) : Map.of("name", name, "namespace", namespace);
        return Map.of("metadata", metadata, "spec", Map.of("text", text));
    }

    private static Map<String, String> truth(FakeApiServer server, String resource) {
        Map<String, String> versions = new TreeMap<>();
        server.objects(resource).stream()
                .map(JsonField::root)
                .map(ClusterObject::of)
                .forEach(object -> versions.put(object.name().toString(), object.version()));
        return versions;
    }
}
