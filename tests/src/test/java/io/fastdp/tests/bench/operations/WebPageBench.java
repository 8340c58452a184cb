package io.fastdp.tests.bench.operations;

import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.MeasuresMemory;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import io.fastdp.tests.page.Browser;
import io.fastdp.tests.page.ClusterOnPage;
import io.fastdp.tests.page.DiagnosticsMemory;
import io.fastdp.tests.page.DiagnosticsMemory.Octets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Measures the load time of the web page, and what the page and the flight recorder cost an agent. */
@OnKernel(LabKernel.ANY)
@MeasuresMemory
class WebPageBench {
    private static final int NODES = 100;
    private static final int VIEWS = 5;
    private static final int IDLE_SECONDS = Environment.number("FASTDP_E2E_IDLE_SECONDS", 60);
    private static final int PROCESSES = 5;
    /** Of each second, as the kernel counts a thread's time. */
    private static final double TICKS = 100;

    /** The recorder's own, and the one that remembers the last hour and answers. */
    private static final Set<String> THREADS = Set.of("fastdp-recorder", "fastdp-http");

    @Test
    void firstPaint() throws IOException {
        try (ClusterOnPage.Served cluster = ClusterOnPage.of(NODES).serve();
                Browser browser = Browser.start()) {
            List<Double> paints = new ArrayList<>();
            for (int i = 0; i < VIEWS; i++) {
                browser.open(cluster.address());
                browser.await("performance.getEntriesByName('first-contentful-paint').length === 1");
                paints.add(
                        browser.evaluate("performance.getEntriesByName('first-contentful-paint')[0].startTime / 1000")
                                .asDouble());
            }
            double octets = browser.evaluate("performance.getEntriesByType('navigation')[0].transferSize")
                    .asDouble();

            String page = "web page with %d nodes: ".formatted(NODES);
            Figures.record(Subject.PAGE, page + "first paint, new browser", paints.get(0), "s", Goal.atMost(1));
            paints.sort(null);
            Figures.record(Subject.PAGE, page + "first paint, median", paints.get(VIEWS / 2), "s", Goal.atMost(1));
            Figures.record(Subject.PAGE, page + "size", octets / 1000, "kB", Goal.atMost(300));
        }
    }

    /** Of the recorder, and of the hour of a hundred nodes: in processes that differ from an agent by their main class only. */
    @Test
    void memoryOfRecorderAndLastHour() {
        try (Cluster cluster = Cluster.start(1)) {
            cluster.agent(1).awaitAnswer();
            List<Octets> measured = new ArrayList<>();
            for (int i = 0; i < PROCESSES; i++) {
                List<String> command = likeAnAgent(cluster.agent(1), DiagnosticsMemory.class);
                command.add(cluster.lab().directory("memory" + i).toString());
                measured.add(Octets.parse(cluster.node(1)
                        .run(command.toArray(String[]::new))
                        .orFail()
                        .output()));
            }

            String what = "memory of the recorder and the page's history, 100 nodes: ";
            Figures.record(Subject.PAGE, what + "heap, median", median(measured, Octets::heap), "MiB");
            Figures.record(
                    Subject.PAGE, what + "classes, code and buffers, median", median(measured, Octets::others), "MiB");
            double most = measured.stream()
                    .mapToDouble(octets -> mebibytes(octets.heap() + octets.others()))
                    .max()
                    .orElseThrow();
            Figures.record(Subject.PAGE, what + "total, largest of " + PROCESSES, most, "MiB", Goal.atMost(4));
        }
    }

    /** An agent's command with another main class, and without its arguments. */
    private static List<String> likeAnAgent(Agent agent, Class<?> main) {
        try {
            List<String> words = List.of(Files.readString(Path.of("/proc", String.valueOf(agent.pid()), "cmdline"))
                    .split("\0"));
            int classPath = words.indexOf("-cp") + 1;
            List<String> command = new ArrayList<>(words.subList(0, classPath));
            command.add(words.get(classPath) + ":"
                    + Path.of(main.getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .getPath()));
            command.add(main.getName());
            return command;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static double median(List<Octets> measured, ToLongFunction<Octets> part) {
        return mebibytes(measured.stream().mapToLong(part).sorted().toArray()[measured.size() / 2]);
    }

    private static double mebibytes(long octets) {
        return octets / 1048576.0;
    }

    @Test
    void anAgentAtRest() throws IOException {
        try (Cluster cluster = Cluster.start(2)) {
            Agent agent = cluster.agent(1);
            agent.awaitEstablished("fastdp", 1);
            Await.pause(Duration.ofSeconds(IDLE_SECONDS / 4));

            Shares rest = Shares.measure(agent, () -> {});
            double unseen = agent.resourceUsage().residentMebibytes();
            Shares viewed = Shares.measure(agent, () -> view(cluster.node(1)));
            double seen = agent.resourceUsage().residentMebibytes();

            Figures.record(
                    Subject.PAGE, "CPU use of the recorder and the page, idle", rest.ours(), "%", Goal.atMost(1));
            Figures.record(Subject.PAGE, "CPU use of the whole agent, idle", rest.all(), "%");
            Figures.record(Subject.PAGE, "CPU use of the whole agent while the page is open", viewed.all(), "%");
            Figures.record(Subject.PAGE, "additional memory while the page is open", seen - unseen, "MiB");
        }
    }

    private static void view(Node node) {
        node.run("curl", "-sSf", "http://127.0.0.1:6784/status/page").orFail();
    }

    /**
     * Parts of one processor in hundredths.
     *
     * @param ours of the threads that record and remember
     * @param all of the whole process
     */
    private record Shares(double ours, double all) {
        /** While something is done every ten seconds. */
        static Shares measure(Agent agent, Runnable work) {
            Path process = Path.of("/proc", String.valueOf(agent.pid()));
            double ours = threads(process);
            double all = ticks(stat(process));
            long start = System.nanoTime();
            for (int i = 0; i < IDLE_SECONDS / 10; i++) {
                work.run();
                Await.pause(Duration.ofSeconds(10));
            }
            double hundredths = TICKS * (System.nanoTime() - start) / 1e9 / 100;
            return new Shares((threads(process) - ours) / hundredths, (ticks(stat(process)) - all) / hundredths);
        }

        private static double threads(Path process) {
            try (Stream<Path> threads = Files.list(process.resolve("task"))) {
                return threads.map(Shares::stat)
                        .filter(stat -> THREADS.contains(stat.substring(stat.indexOf('(') + 1, stat.indexOf(')'))))
                        .mapToDouble(Shares::ticks)
                        .sum();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private static String stat(Path task) {
            try {
                return Files.readString(task.resolve("stat"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** User and system time. */
        private static double ticks(String stat) {
            String[] fields = stat.substring(stat.indexOf(')') + 2).split(" ", -1);
            return Double.parseDouble(fields[11]) + Double.parseDouble(fields[12]);
        }
    }
}
