package io.fastdp.agent.http;

import io.fastdp.agent.feature.FeatureSnapshot;
import io.fastdp.agent.status.AgentCounters;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.ProblemCollector;
import io.fastdp.base.log.Problem;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.mesh.MeshStatus.ConnectionState;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The agent's connection counts, traffic counters and problems at one moment, sampled for the plots of the web
 * status page. Immutable.
 *
 * @param time when the sample was taken
 * @param fastdp the number of peer connections that use the kernel data path
 * @param sleeve the number of peer connections that use sleeve, the slower user-space fallback
 * @param broken the number of connections that carry no traffic, plus failed connection attempts
 * @param octets counters of octets, by the name of their plot; none for traffic that this node does not count
 * @param blocked packets that network policies have dropped so far
 * @param lost frames and packets dropped so far because a queue of the agent was full
 * @param processor CPU time that the agent has used so far
 * @param conditions the key of each current problem and connection state, used to track how long each has lasted
 */
public record MetricsSample(
        Instant time,
        int fastdp,
        int sleeve,
        int broken,
        Map<String, Long> octets,
        long blocked,
        long lost,
        Duration processor,
        Set<Problem.Key> conditions) {
    /** Takes a sample. */
    static MetricsSample of(AgentStatus status, AgentCounters counters, Instant now) {
        int fastdp = 0;
        int sleeve = 0;
        int broken = 0;
        Set<Problem.Key> conditions = new HashSet<>();
        ProblemCollector.withNotReadyReason(status).forEach(problem -> conditions.add(problem.key()));
        for (ConnectionReport connection : status.router().connections()) {
            if (!connection.isHarmless()) {
                switch (overlayOrState(connection)) {
                    case "fastdp" -> fastdp++;
                    case "sleeve" -> sleeve++;
                    default -> broken++;
                }
                conditions.add(stateKey(connection));
            }
        }
        Map<String, Long> drops = counters.sleeve().drops();
        return new MetricsSample(
                now,
                fastdp,
                sleeve,
                broken,
                NodeTraffic.read(status).plotted(),
                FeatureSnapshot.all(status).stream()
                        .mapToLong(FeatureSnapshot::blockedPackets)
                        .sum(),
                counters.upcalls().lost()
                        + drops.getOrDefault("queue_full", 0L)
                        + drops.getOrDefault("frame_overrun", 0L),
                ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO),
                conditions);
    }

    /** The overlay of an established connection; otherwise the connection's state. */
    static String overlayOrState(ConnectionReport connection) {
        return connection.isEstablished()
                ? connection.overlay().orElse("none")
                : connection.state().text();
    }

    /** A key that is constant while a connection uses the same overlay, or while its attempts keep failing. */
    static Problem.Key stateKey(ConnectionReport connection) {
        boolean fails = !connection.info().isEmpty() && connection.attributes().isEmpty();
        return fails
                ? new Problem.Key(ConnectionState.FAILED, connection.address())
                : new Problem.Key(connection.state(), connection.address() + " " + overlayOrState(connection));
    }
}
