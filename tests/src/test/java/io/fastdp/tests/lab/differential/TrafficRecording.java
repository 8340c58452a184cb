package io.fastdp.tests.lab.differential;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.traffic.PayloadWatch;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;

/** What the applications and conntrack have seen in one run of all scenarios on all routes. */
public final class TrafficRecording {
    /** Longer than a delayed acknowledgement, and than the timeout of an entry in the state CLOSE. */
    private static final Duration SETTLING = Duration.ofMillis(1200);

    private final FastPaths paths;
    private final Map<Case, Conversation> conversations = new LinkedHashMap<>();
    private final Map<Stage, Map<Integer, SortedSet<String>>> tracked = new LinkedHashMap<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();

    private record Case(String scenario, Route route) {
        @Override
        public String toString() {
            return scenario + ", " + route;
        }
    }

    private TrafficRecording(FastPaths paths) {
        this.paths = paths;
    }

    /** Like the next method, on the configuration's data path. */
    public static TrafficRecording of(Uplink uplink, FastPaths paths, long seed) throws IOException {
        return of(uplink, paths, seed, !Environment.usesOpenvswitch());
    }

    /** Runs the traffic in a new network. The fast paths must carry it, and it must be readable on the wire only without a password. */
    public static TrafficRecording of(Uplink uplink, FastPaths paths, long seed, boolean vxlanDevices)
            throws IOException {
        TrafficRecording recording = new TrafficRecording(paths);
        try (TrafficNetwork network = new TrafficNetwork(paths, vxlanDevices);
                WireWatch wire = new WireWatch(network.lab())) {
            network.start(uplink);
            recording.play(network, new Random(seed));
            recording.checkCacheUse(network.filteredGreetings());
            recording.awaitPathCounters(network);
            List<PayloadWatch.Packet> readable = wire.finish();
            if (readable.isEmpty() != Environment.encrypts()) {
                recording.failures.add("packets with a readable payload: " + readable);
            }
        } finally {
            recording.conversations.values().forEach(Conversation::close);
        }
        return recording;
    }

    private void play(TrafficNetwork network, Random random) {
        Timeline timeline = new Timeline();
        List<Scenario> scenarios = Scenarios.all();
        Collections.shuffle(scenarios, random);
        for (Scenario scenario : scenarios) {
            for (Route route : Route.all()) {
                Case name = new Case(scenario.name(), route);
                int port = Conversation.FIRST_PORT + conversations.size();
                Conversation talk = new Conversation(network, timeline, route, port, random.nextLong());
                conversations.put(name, talk);
                timeline.start(() -> {
                    try {
                        talk.await(scenario.begin());
                        scenario.script().play(talk);
                    } catch (IOException | RuntimeException | AssertionError e) {
                        failures.add(name + ": " + e.getMessage() + " after "
                                + talk.transcript().size() + " steps, with the entries "
                                + tracked.values().stream()
                                        .map(byPort -> byPort.get(port))
                                        .toList());
                    }
                });
            }
        }
        for (Stage stage : Stage.values()) {
            long start = System.nanoTime();
            network.prepare(stage);
            timeline.runStage();
            Await.pause(SETTLING);
            tracked.put(stage, network.trackedConnections());
            System.out.printf(
                    "fast paths %s: stage %s took %d s%n",
                    paths, stage, Duration.ofNanos(System.nanoTime() - start).toSeconds());
        }
    }

    /** A conversation was cached if the rules of both nodes have missed some of its greetings. */
    private void checkCacheUse(Map<Integer, Integer> filteredGreetings) {
        Set<String> scenarios = new TreeSet<>();
        Set<Route> routes = new HashSet<>();
        conversations.forEach((name, talk) -> {
            if (filteredGreetings.getOrDefault(talk.port(), 0) < talk.greetings() - 1) {
                scenarios.add(name.scenario());
                routes.add(name.route());
            }
        });
        if (paths.caches()) {
            Route.all().stream()
                    .filter(route -> !routes.contains(route))
                    .forEach(route -> failures.add(route + ": never cached"));
            Scenarios.all().stream()
                    .filter(scenario -> !scenarios.contains(scenario.name()))
                    .forEach(scenario -> failures.add(scenario.name() + ": never cached"));
        } else {
            scenarios.forEach(name -> failures.add(name + ": has bypassed the hosts' rules"));
        }
    }

    private void awaitPathCounters(TrafficNetwork network) {
        List<String> counters = new ArrayList<>();
        if (paths.routesDirectly()) {
            counters.add("fastdp_direct_sent_packets_total");
        }
        if (paths.caches()) {
            String tunnel = Environment.encrypts() ? "tunnel_port" : "tunnel";
            String path = paths.routesDirectly() ? "direct" : tunnel;
            counters.add("fastdp_ebpf_packets_total{path=\"to_" + path + "\"}");
            counters.add("fastdp_ebpf_packets_total{path=\"from_" + path + "\"}");
        }
        for (String counter : counters) {
            Await.until(
                    "traffic in " + counter,
                    Lab.COMMAND_LIMIT,
                    network::describe,
                    () -> network.metric(counter) > conversations.size());
        }
    }

    /** The scenarios that could not be played to their end, or that took the wrong path. */
    public List<String> failures() {
        return failures.stream().sorted().toList();
    }

    /** The failures, and all else that differs from the ordinary path and that the guides do not list. */
    public List<String> differencesFrom(TrafficRecording ordinary) {
        List<String> differences = new ArrayList<>(failures);
        conversations.forEach((name, talk) -> {
            firstDifference(talk.transcript(), ordinary.conversations.get(name).transcript())
                    .ifPresent(text -> differences.add(name + ": the application got " + text));
            firstDifference(entries(name, paths), ordinary.entries(name, paths))
                    .ifPresent(text -> differences.add(name + ": conntrack held " + text));
        });
        Collections.sort(differences);
        return differences;
    }

    private List<String> entries(Case name, FastPaths compared) {
        List<String> entries = new ArrayList<>();
        tracked.forEach((stage, byPort) -> {
            // The entry of a connection that has timed out expires during the first stages. With the cache, it may
            // stay.
            if (!name.scenario().equals(Scenarios.TIMEOUT) || (stage != Stage.START && !compared.caches())) {
                entries.add(byPort.getOrDefault(conversations.get(name).port(), new TreeSet<>()) + " at " + stage);
            }
        });
        return entries;
    }

    /** A transcript is shorter than the other only after a failure. */
    private static Optional<String> firstDifference(List<String> actual, List<String> expected) {
        for (int i = 0; i < Math.min(actual.size(), expected.size()); i++) {
            if (!actual.get(i).equals(expected.get(i))) {
                return Optional.of(actual.get(i) + " instead of " + expected.get(i));
            }
        }
        return Optional.empty();
    }
}
