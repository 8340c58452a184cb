package io.fastdp.diagnostics.doctor.reading;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.fastdp.base.log.Problem;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.IpamReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.StatusSource.Counter;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The agent's state as one run of {@code fastdp doctor} found it: whether the agent responds, its status report, and
 * how much its metric counters increased during the run. Immutable.
 *
 * @param address the address of its HTTP API
 * @param earlier its report at the start of the run; empty unless the report could be read both then and at the end
 * @param report its latest report; empty unless it responds
 * @param grown the increase of each counter that grew during the run
 */
public record AgentSnapshot(
        State state,
        String address,
        Optional<AgentReport> earlier,
        Optional<AgentReport> report,
        List<Problem> problems,
        Map<Counter, Long> grown) {

    /** Whether the agent responds and, if not, what its process is doing. */
    public enum State {
        RESPONDING,
        /** It started a moment ago and is not listening yet. */
        STARTING,
        /** The request timed out, but the agent is slow or its process is not visible, so its state is unknown. */
        TIMED_OUT,
        /** It responds with a report that cannot be parsed, so its state is unknown. */
        UNREADABLE,
        /** It does not respond although it gets CPU time: its HTTP thread is blocked. */
        HUNG,
        /** It is stopped by a signal, or its container is paused. */
        STOPPED,
        /** It runs, but does not listen at this address. */
        NOT_LISTENING,
        NOT_RUNNING
    }

    public static AgentSnapshot without(State state, String address) {
        return new AgentSnapshot(state, address, Optional.empty(), Optional.empty(), List.of(), Map.of());
    }

    public boolean isDown() {
        return state == State.NOT_RUNNING;
    }

    public Optional<RouterReport> router() {
        return report.map(AgentReport::router);
    }

    public Optional<IpamReport> ipam() {
        return report.flatMap(AgentReport::ipam);
    }

    /** Its connections and connection attempts. */
    public List<ConnectionReport> connections() {
        return connections(report);
    }

    /** The connections that were in the same state at the start of the scan; a transient state is not a fault. */
    public List<ConnectionReport> stableConnections() {
        ListMultimap<String, ConnectionReport> before =
                Multimaps.index(connections(earlier), ConnectionReport::address);
        return connections().stream()
                .filter(now -> before.get(now.address()).stream()
                        .anyMatch(was -> was.state() == now.state() || (was.isBroken() && now.isBroken())))
                .toList();
    }

    static List<ConnectionReport> connections(Optional<AgentReport> report) {
        return report.map(it -> it.router().connections()).orElse(List.of());
    }
}
