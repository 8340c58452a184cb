package io.fastdp.diagnostics.doctor.reading;

import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.host.ProtocolCounters;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.StatusSource;
import io.fastdp.diagnostics.report.StatusSource.Counter;
import io.fastdp.mesh.MeshConfig;
import io.fastdp.netlink.MacAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/**
 * Reads the agent's status report and metrics for {@code fastdp doctor}. It reads them at the start and at the end of
 * the doctor's run, so that checks can tell a persistent fault from a transient state. If the agent does not respond,
 * this class inspects the agent's process to find out why. Confined to one thread.
 */
public final class AgentReader {
    private static final Pattern PORT_FLAG = Pattern.compile("(?:^| )--?port[= ](\\d{1,5})(?= |$)");

    /** An agent that gets CPU time is listening by this age. */
    private static final Duration STARTUP_TIME = Duration.ofMinutes(1);
    /**
     * The length of the scan if the agent does not respond. A thread that is not blocked runs within the extra two
     * seconds.
     */
    private static final Duration EXTENDED_SCAN = Duration.ofMillis(5500);

    private final StatusSource agent;
    private final DoctorScan scan;
    private final CpuLoadReader load;
    private AgentSnapshot.State state = AgentSnapshot.State.NOT_RUNNING;
    /** The agent's process at the moment when the first request timed out. */
    private Optional<AgentProcess> atTimeout = Optional.empty();
    /** Whether a response has arrived, even after the timeout. */
    private volatile boolean hasResponded;

    private Optional<AgentReport> earlier = Optional.empty();
    private Map<Counter, Long> counters = Map.of();

    public AgentReader(StatusSource agent, DoctorScan scan, CpuLoadReader load) {
        this.agent = agent;
        this.scan = scan;
        this.load = load;
    }

    public void begin() {
        try {
            earlier = Optional.of(scan.await(scan.start("agent", this::report)));
            state = AgentSnapshot.State.RESPONDING;
            counters = metrics();
        } catch (TimeoutException e) {
            state = AgentSnapshot.State.TIMED_OUT;
            atTimeout = load.agent();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof ReportReader.MalformedException malformed) {
                state = AgentSnapshot.State.UNREADABLE;
                scan.markUnknown("agent", String.valueOf(malformed.getMessage()));
            } else {
                state = AgentSnapshot.State.NOT_RUNNING;
            }
        }
    }

    public boolean responds() {
        return state == AgentSnapshot.State.RESPONDING;
    }

    /** Whether no agent is running, not even one that is not listening yet. */
    public boolean isDown() {
        return state == AgentSnapshot.State.NOT_RUNNING && load.agent().isEmpty();
    }

    /** The names of the agent's devices and files; empty for a release that does not report them. */
    public Optional<HostResourceNames> parts() {
        return earlier.flatMap(AgentReport::host);
    }

    /** The report at the start of the scan; empty if no agent responds. */
    public Optional<AgentReport> firstReport() {
        return earlier;
    }

    /** The agent's connections at the start of the scan. */
    public List<ConnectionReport> connections() {
        return AgentSnapshot.connections(earlier);
    }

    /** Asks the agent on which node a MAC address is. */
    public Optional<String> nodeOf(MacAddress mac) {
        if (!responds()) {
            return Optional.empty();
        }
        try {
            return agent.ownerOf(mac).map(RouterReport.MacOwner::nickName);
        } catch (IOException e) {
            return Optional.empty(); // the agent has exited; the duplicate is reported without the name
        }
    }

    /** Returns the identifiers to which addresses are assigned. */
    public List<String> holders() {
        return responds()
                ? scan.read("agent's addresses", List.of(), () -> List.copyOf(agent.addressHolders()))
                : List.of();
    }

    /** The mesh port: that of the running agent, or else the one that its service is configured with. */
    public int port(Optional<NodeReadings.Service> service) {
        int port = earlier.map(report -> report.router().settings().port()).orElse(0);
        return port != 0
                ? port
                : configuredPort(service.map(NodeReadings.Service::flags).orElse(List.of()));
    }

    static int configuredPort(List<String> flags) {
        return PORT_FLAG
                .matcher(String.join(" ", flags))
                .results()
                .map(found -> Integer.valueOf(found.group(1)))
                .reduce((first, last) -> last)
                .orElse(MeshConfig.DEFAULT_PORT);
    }

    public AgentSnapshot end() {
        if (state == AgentSnapshot.State.NOT_RUNNING) {
            state = load.agent().map(this::stateWithoutListener).orElse(AgentSnapshot.State.NOT_RUNNING);
        } else if (state == AgentSnapshot.State.TIMED_OUT) {
            state = stateAfterTimeout();
        }
        if (!responds()) {
            return AgentSnapshot.without(state, agent.address());
        }
        Optional<AgentReport> second = scan.read("agent's report", Optional.empty(), () -> Optional.of(report()));
        AgentReport latest = second.or(() -> earlier).orElseThrow();
        Map<Counter, Long> grown = ProtocolCounters.increases(counters, metrics());
        // Without a second report, no state is known to be persistent.
        return new AgentSnapshot(
                state,
                agent.address(),
                second.isPresent() ? earlier : Optional.empty(),
                Optional.of(latest),
                latest.problems().orElse(List.of()),
                grown);
    }

    private AgentSnapshot.State stateWithoutListener(AgentProcess process) {
        boolean starts = process.age().compareTo(STARTUP_TIME) < 0 || load.isAgentSlow();
        if (!starts) {
            return AgentSnapshot.State.NOT_LISTENING;
        }
        scan.markUnknown("agent", "it started " + process.age().toSeconds() + " s ago and is not listening yet");
        return AgentSnapshot.State.STARTING;
    }

    private AgentSnapshot.State stateAfterTimeout() {
        if (atTimeout.filter(AgentProcess::stopped).isPresent()) {
            return AgentSnapshot.State.STOPPED;
        }
        scan.extendTo(EXTENDED_SCAN);
        Optional<AgentProcess> now = load.agent();
        boolean hangs =
                atTimeout.isPresent() && now.isPresent() && now.get().isStuckSince(atTimeout.get()) && !hasResponded;
        if (hangs && !load.isAgentSlow()) {
            return AgentSnapshot.State.HUNG;
        }
        scan.markUnknown("agent", DoctorScan.TIMED_OUT);
        return AgentSnapshot.State.TIMED_OUT;
    }

    private AgentReport report() throws IOException {
        try {
            AgentReport report = agent.report();
            hasResponded = true;
            return report;
        } catch (ReportReader.MalformedException e) {
            hasResponded = true;
            throw e;
        }
    }

    private Map<Counter, Long> metrics() {
        return scan.read("agent's counters", Map.of(), agent::counters);
    }
}
