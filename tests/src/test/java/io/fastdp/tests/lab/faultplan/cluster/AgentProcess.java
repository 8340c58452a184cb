package io.fastdp.tests.lab.faultplan.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.AllocatedAddresses;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The successive agents of one host. Those of one release share a log in the journal. */
public final class AgentProcess {
    private static final Duration START_LIMIT = Duration.ofMinutes(3);

    /** Hosts that all dial from new addresses need this setting. Unlike the flag, the latest release ignores it. */
    private static final String ADMIT_SECOND_ADDRESSES = "ADMIT=172.17.1.0/24";

    /** The mounts are private to the agent, because {@code ip netns exec} creates a mount namespace. */
    private static final String WRAPPER = """
            set -e; run=$1; exec >>"$2" 2>&1; shift 2
            mount --bind "$run/boot_id" /proc/sys/kernel/random/boot_id
            mount --bind -o X-mount.mkdir "$run" /run/fastdp
            exec "$@"
            """;

    private final FaultCluster cluster;
    private final Host host;
    private @Nullable RunningCommand process;
    private boolean paused;
    private volatile boolean admitsByAddress;

    AgentProcess(FaultCluster cluster, Host host) {
        this.cluster = cluster;
        this.host = host;
    }

    /** Whether an agent exists. One that has ended without being stopped is recorded as a violation. */
    public boolean isRunning() {
        if (process != null && !process.isAlive()) {
            cluster.violations().add(Kind.AGENT_EXIT, host + ", status " + awaitExit());
        }
        return process != null;
    }

    public boolean answers() {
        return isRunning() && !paused;
    }

    /** Whether the agent that was started last must refuse unknown addresses. Any thread may ask. */
    boolean admitsByAddress() {
        return admitsByAddress;
    }

    /** Boots the host and starts or resumes the agent, as far as that is needed. It does not wait for the agent. */
    public void launch() {
        if (isRunning()) {
            resume();
            return;
        }
        if (!host.isOn()) {
            host.boot();
        }
        admitsByAddress = host.isCurrent() && !host.has(Feature.PASSWORD);
        process = host.node().start("agent", command().toArray(String[]::new));
    }

    private List<String> command() {
        List<String> command = new ArrayList<>(List.of("env", ADMIT_SECOND_ADDRESSES, "sh", "-c", WRAPPER, "sh"));
        command.addAll(List.of(
                host.runDirectory().toString(),
                cluster.journal()
                        .file(host + (host.isCurrent() ? ".log" : "-release.log"))
                        .toString(),
                host.program().toString(),
                "launch"));
        command.addAll(arguments());
        return command;
    }

    /** Returns the flags and peers of the next agent. */
    public List<String> arguments() {
        List<String> command = new ArrayList<>(List.of(
                "--name=" + host.node().peerName(),
                "--nickname=" + host,
                host.dbPrefixFlag(),
                "--cni-socket=" + host.cniSocket(),
                "--docker-api=",
                "--dns-listen-address=127.0.0.1:53",
                "--resolv-conf=/dev/null",
                "--host-rules=" + (cluster.kernel().nftables() ? "nftables" : "off"),
                "--ipalloc-range=" + FaultCluster.RANGE,
                "--ipalloc-range6=" + Lab.IPV6_RANGE));
        Stream.of(Feature.values())
                .filter(host::has)
                .map(each -> each == Feature.PASSWORD ? host.passwords().flag() : each.flag())
                .forEach(command::add);
        cluster.peersOf(host).forEach(peer -> command.add(peer.node().address()));
        return command;
    }

    /** Launches the agent, and waits until its HTTP and CNI sockets listen. */
    public void start() {
        launch();
        Await.until("answer from " + host, START_LIMIT, cluster.journal()::toString, () -> {
            Await.pause(Duration.ofMillis(150));
            return procFile("net/unix").contains("cni.sock")
                    && api().http("/ip").succeeded();
        });
    }

    /** Reads a file of the agent below {@code /proc}. */
    public String procFile(String name) {
        try {
            return Files.readString(Path.of("/proc/" + api().pid(), name), ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void terminate() {
        if (isRunning()) {
            cluster.traffic().onHeld(host);
            process.terminate();
            resume();
            awaitExit();
        }
    }

    public void kill() {
        if (isRunning()) {
            cluster.traffic().onHeld(host);
            process.close();
            awaitExit();
        }
    }

    /** Waits for an agent that was told to end, and returns its exit status. */
    public int awaitExit() {
        int status = process.await(Lab.COMMAND_LIMIT).status();
        process = null;
        paused = false;
        return status;
    }

    /** Makes the agent hang until the next {@link #launch}. */
    public void pause() {
        cluster.traffic().onHeld(host);
        api().pause();
        paused = true;
    }

    private void resume() {
        if (paused) {
            api().resume();
            paused = false;
        }
    }

    public Agent api() {
        assertThat(isRunning()).as("the agent of %s runs", host).isTrue();
        return Agent.of(host.node(), process);
    }

    public AgentReport report() throws IOException {
        return ReportReader.parse(get(ReportReader.PATH));
    }

    /** Returns the identifier under which the agent has recorded each IPv4 address. */
    public Map<String, String> allocations() throws IOException {
        Map<String, String> owners = new TreeMap<>();
        AllocatedAddresses.read(get("/ip"))
                .byIdentifier()
                .forEach((identifier, addresses) -> addresses.forEach(
                        each -> owners.merge(each.address().getHostAddress(), identifier, (a, b) -> a + " and " + b)));
        return owners;
    }

    private String get(String path) throws IOException {
        CommandResult answer = api().http(path);
        if (!answer.succeeded()) {
            throw new IOException(host + ": " + answer);
        }
        return answer.output();
    }

    /** Returns the log of the program under test. */
    public String log() {
        return cluster.journal().read(host + ".log");
    }
}
