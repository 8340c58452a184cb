package io.fastdp.tests.lab;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.common.collect.ObjectArrays;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A running {@code fastdp launch} process on a lab node, with access to its log and HTTP API. */
public final class Agent {

    private static final Duration START_LIMIT = Duration.ofSeconds(90);
    private static final int PEERS_PER_START_LIMIT = 4;

    private final Node node;
    private final RunningCommand process;

    private Agent(Node node, RunningCommand process) {
        this.node = node;
        this.process = process;
        node.lab().addAgent(process);
    }

    /** How an agent is stopped, and which build starts next. */
    public enum End {
        TERM,
        KILL,
        UPGRADE;

        public void of(Agent agent) {
            if (this == KILL) {
                agent.kill();
            } else {
                assertThat(agent.stop().status()).isZero();
            }
        }

        /** Returns the program to start next, which an upgrade installs afresh. */
        public Path next(Lab lab) {
            return this == UPGRADE ? NextVersion.install(lab.directory("next")) : Environment.program();
        }
    }

    /** Wraps an agent that was started by other means and listens on the default ports. */
    public static Agent of(Node node, RunningCommand process) {
        return new Agent(node, process);
    }

    /** Starts the given build of the program. */
    public static Agent launch(Path program, Node node, List<Node> peers, String... more) {
        List<String> command = launchCommand(program.toString(), node, List.of(more));
        // Running iptables would take CPU time from the test. HostFirewallIT covers the host rules.
        command.add("--host-rules=off");
        if (Environment.routesDirectly()) {
            command.add("--direct-routing");
        }
        if (Environment.cachesConnections()) {
            command.add("--ebpf");
        }
        command.addAll(List.of(more));
        peers.forEach(peer -> command.add(peer.address()));
        return new Agent(node, node.lab().start(node.name(), "agent", command));
    }

    /** Returns a command with the default flags in the run's configuration, to which the caller appends {@code own}. */
    public static List<String> launchCommand(String program, Node node, List<String> own) {
        List<String> command = new ArrayList<>(
                Environment.configuration().hostVariables(node.lab().directory("secret"), own));
        if (!command.isEmpty()) {
            command.add(0, "env");
        }
        command.addAll(List.of(program, "launch"));
        command.addAll(flags(node));
        command.addAll(Environment.configuration().flags());
        return command;
    }

    /** Returns the default flags, which Weave Net's router accepts too. */
    public static List<String> flags(Node node) {
        return List.of(
                "--port",
                "6783",
                "--datapath=datapath",
                "--name=" + node.peerName(),
                "--nickname=" + node.name(),
                "--http-addr=127.0.0.1:6784",
                "--status-addr=127.0.0.1:6782",
                "--docker-api=",
                "--no-dns",
                "--db-prefix=" + node.lab().directory(node.name()).resolve("weave"),
                "--ipalloc-range=10.32.0.0/12",
                "--ipalloc-init=consensus=2");
    }

    /**
     * A running {@code fastdp kube-launch}.
     *
     * @param apiServer URL
     */
    public static Agent launchInPod(Node node, String apiServer, String... variables) {
        Agent agent = startInPod(node, apiServer, ObjectArrays.concat("EXPECT_NPC=0", variables));
        // An agent exits if it cannot list the nodes within 30 s, and no kubelet restarts it here. Several agents
        // that start together on one emulated CPU take longer than that.
        if (Environment.isEmulated()) {
            agent.awaitAnswer();
        }
        return agent;
    }

    /** Starts {@code kube-launch} with the DaemonSet's variables and further ones, and returns before it runs. */
    public static Agent startInPod(Node node, String apiServer, String... variables) {
        return startInPod(Environment.program(), node, apiServer, variables);
    }

    /** The same with another release's program. */
    public static Agent startInPod(Path program, Node node, String apiServer, String... variables) {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "INIT_CONTAINER=true",
                "DIRECT_ROUTING=" + Environment.routesDirectly(),
                "EBPF=" + Environment.cachesConnections(),
                "HOSTNAME=" + node.name(),
                "FASTDP_KUBE_API=" + apiServer,
                "DB_PREFIX=" + node.lab().directory(node.name()).resolve("weave")));
        command.addAll(Environment.configuration().podVariables(node.lab().directory("secret"), List.of(variables)));
        command.addAll(List.of(variables));
        command.addAll(List.of(
                program.toString(),
                "kube-launch",
                "--name=" + node.peerName(),
                "--cni-socket=" + node.lab().directory(node.name()).resolve("cni.sock")));
        command.addAll(Environment.configuration().flags());
        return new Agent(node, node.start("agent", command.toArray(String[]::new)));
    }

    /** Waits until this many connections are established over the overlay, and returns the elapsed time. */
    public Duration awaitEstablished(String overlay, int peers) {
        String what = peers + " × established " + overlay;
        // All agents of a lab share its processor time, so a large cluster takes longer to start.
        Duration limit = START_LIMIT.multipliedBy(1 + peers / PEERS_PER_START_LIMIT);
        // The log is polled first, because HTTP requests would take CPU time from the handshake on a
        // single CPU.
        Duration logged = Await.until(what, limit, this::describe, () -> {
            failIfDead();
            return log().split("connection fully established", -1).length > peers;
        });
        return logged.plus(Await.until(what, limit, this::describe, () -> {
            failIfDead();
            return connections()
                            .lines()
                            .filter(line -> line.contains("established") && line.contains(overlay))
                            .count()
                    >= peers;
        }));
    }

    /** Waits until the agent answers, ready or not. */
    public void awaitAnswer() {
        Await.until("answer from the agent", START_LIMIT, this::describe, () -> {
            failIfDead();
            return http("/metrics").succeeded();
        });
    }

    /** Waits until the agent says that it is ready. */
    public Duration awaitReady() {
        return Await.until("answer from the agent", START_LIMIT, this::describe, () -> {
            failIfDead();
            return http("/status").succeeded();
        });
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    private void failIfDead() {
        if (!isAlive()) {
            throw new AssertionError("the agent ended: " + describe());
        }
    }

    public String connections() {
        return http("/status/connections").output();
    }

    public CommandResult http(String path) {
        return request("GET", path, Duration.ofSeconds(5));
    }

    /** Returns a status page, whether the agent is ready or not. It fails without one, so it can show that a text is absent. */
    public String page(String path) {
        CommandResult result = request("GET", path);
        List<String> parts = Splitter.on("\r\n\r\n").limit(2).splitToList(result.errors());
        return parts.getFirst().matches("(?s)HTTP/\\S+ 503 .*")
                ? parts.getLast()
                : result.orFail().output();
    }

    /** Returns the main status page, or the error if there is none. It suits polling, but cannot show that a text is absent. */
    public String statusOrError() {
        CommandResult response = http("/status");
        return response.output() + response.errors();
    }

    /** A request that may take some time, such as one that waits for other nodes. */
    public CommandResult request(String method, String path) {
        return request(method, path, Lab.COMMAND_LIMIT);
    }

    /** Uses a socket instead of curl, whose start costs more CPU time than the request. */
    private CommandResult request(String method, String path, Duration limit) {
        String question = method + " " + path + " HTTP/1.0\r\nHost: agent\r\nContent-Length: 0\r\n\r\n";
        List<String> asked = List.of(method, path);
        try {
            String answer = node.inside(() -> answer(question, (int) limit.toMillis() * Await.SLOWNESS));
            int body = answer.indexOf("\r\n\r\n") + 4;
            return answer.startsWith("2", answer.indexOf(' ') + 1)
                    ? new CommandResult(asked, 0, answer.substring(body), "")
                    : new CommandResult(asked, 1, "", answer);
        } catch (UncheckedIOException e) {
            return new CommandResult(asked, 1, "", String.valueOf(e.getMessage()));
        }
    }

    /** Sends a raw HTTP request, which must ask to close the connection, and returns the whole response. */
    public static String answer(String question, int limitMillis) throws IOException {
        try (Socket socket = new Socket()) {
            socket.setSoTimeout(limitMillis);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), 6784), limitMillis);
            socket.getOutputStream().write(question.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Allocates an address for this identifier, and returns it without the prefix length. */
    public String allocate(String identifier) {
        return request("POST", "/ip/" + identifier).orFail().output().replaceAll("/.*", "");
    }

    /** Returns the agent's list of allocations. */
    public String addresses() {
        return request("GET", "/ip").orFail().output();
    }

    public RingReport ring() {
        return RingReport.parse(request("GET", "/report").orFail());
    }

    public String log() {
        return process.output() + process.errors();
    }

    /** Returns the value of one metric. */
    public double metric(String name) {
        String page = http("/metrics").output();
        return page.lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no metric " + name + " in: " + page));
    }

    /** Returns the agent's non-zero drop, loss and miss counters, one per line. */
    String drops() {
        return http("/metrics")
                .output()
                .lines()
                .filter(line -> line.matches("fastdp_\\w*(drop|lost|miss).* [^0]\\S*"))
                .collect(Collectors.joining("\n"));
    }

    private String describe() {
        return node + ": " + connections() + "\nlog:\n" + log();
    }

    /** Sends SIGTERM and waits for the exit. */
    public CommandResult stop() {
        process.terminate();
        return process.await(Duration.ofSeconds(10));
    }

    /** SIGKILL. */
    public void kill() {
        process.close();
    }

    /** Makes the agent hang with SIGSTOP. Its sockets stay open. */
    public void pause() {
        Lab.shell("kill -STOP " + pid()).orFail();
    }

    /** Ends a {@link #pause}. */
    public void resume() {
        Lab.shell("kill -CONT " + pid()).orFail();
    }

    /** Resident memory in MiB, threads and open files of the process, from /proc. */
    public ResourceUsage resourceUsage() {
        return resourceUsage(process.pid());
    }

    public long pid() {
        return process.pid();
    }

    /** The CPU time of all its threads so far, including their time in the kernel. */
    public Duration cpuTime() {
        return ProcessHandle.of(pid())
                .flatMap(handle -> handle.info().totalCpuDuration())
                .orElseThrow();
    }

    /** Returns the resource usage of any process. */
    public static ResourceUsage resourceUsage(long pid) {
        Path proc = Path.of("/proc", String.valueOf(pid));
        try (Stream<Path> files = Files.list(proc.resolve("fd"))) {
            List<String> status = Files.readAllLines(proc.resolve("status"));
            return new ResourceUsage(
                    number(status, "VmRSS:") / 1024.0, (int) number(status, "Threads:"), (int) files.count());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The resident memory that is no page of a file, and that the kernel therefore cannot reclaim. */
    public static double anonymousMebibytes(long pid) throws IOException {
        return number(Files.readAllLines(Path.of("/proc", String.valueOf(pid), "status")), "RssAnon:") / 1024.0;
    }

    /** How often each of the agent's threads has gone to sleep, by the thread's name and id. */
    public Map<String, Long> sleeps() throws IOException {
        Map<String, Long> all = new HashMap<>();
        try (Stream<Path> threads = Files.list(Path.of("/proc", String.valueOf(pid()), "task"))) {
            for (Path thread : threads.toList()) {
                try {
                    all.put(
                            Files.readString(thread.resolve("comm")).strip() + " " + thread.getFileName(),
                            number(Files.readAllLines(thread.resolve("status")), "voluntary_ctxt_switches:"));
                } catch (NoSuchFileException e) {
                    // The thread has just ended.
                }
            }
        }
        return all;
    }

    /** Returns the live heap in MiB after a full garbage collection. */
    public double liveMebibytes() {
        String histogram = RunningCommand.run(
                        Lab.COMMAND_LIMIT, "jcmd", String.valueOf(process.pid()), "GC.class_histogram")
                .orFail()
                .output();
        return histogram
                        .lines()
                        .filter(line -> line.startsWith("Total"))
                        .mapToLong(line -> Long.parseLong(line.replaceAll(".* ", "")))
                        .findFirst()
                        .orElseThrow(() -> new AssertionError("no total in: " + histogram))
                / 1048576.0;
    }

    private static long number(List<String> lines, String key) {
        return lines.stream()
                .filter(line -> line.startsWith(key))
                .map(line -> line.replaceAll("\\D", ""))
                .mapToLong(Long::parseLong)
                .findFirst()
                .orElseThrow();
    }

    /** The memory, threads and file descriptors of a process. */
    public record ResourceUsage(double residentMebibytes, int threads, int files) {}
}
