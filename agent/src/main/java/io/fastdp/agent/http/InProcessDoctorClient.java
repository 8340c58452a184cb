package io.fastdp.agent.http;

import io.fastdp.agent.status.AgentControl;
import io.fastdp.agent.status.AgentCounters;
import io.fastdp.base.concurrent.Futures;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.StatusSource;
import io.fastdp.netlink.MacAddress;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Gives the diagnostic tools the agent's status when they run inside the agent's own process. Thread-safe.
 *
 * @param agent the agent, which is queried anew for every request
 */
public record InProcessDoctorClient(AgentControl agent) implements StatusSource {
    @Override
    public String address() {
        return "this process";
    }

    @Override
    public AgentReport report() {
        return ReportBuilder.withoutTables(agent.status(), List.of());
    }

    @Override
    public Optional<RouterReport.MacOwner> ownerOf(MacAddress mac) {
        return agent.status().router().ownerOf(mac);
    }

    @Override
    public Map<Counter, Long> counters() {
        AgentCounters counters = agent.counters();
        Map<String, Long> drops = counters.sleeve().drops();
        return Map.of(
                Counter.UPCALLS_LOST, counters.upcalls().lost(),
                Counter.SLEEVE_QUEUE_FULL, drops.getOrDefault("queue_full", 0L),
                Counter.SLEEVE_FRAME_OVERRUN, drops.getOrDefault("frame_overrun", 0L),
                Counter.FOREIGN_FLOWS, counters.flows().foreign(),
                Counter.DRIFT_REPAIRED, counters.flows().driftRepaired());
    }

    @Override
    public Set<String> addressHolders() throws IOException {
        if (agent.addresses().isEmpty()) {
            return Set.of();
        }
        var holders = Futures.await(
                agent.addresses().get().allAddresses(),
                failure -> failure.reason() == Futures.Reason.INTERRUPTED
                        ? new InterruptedIOException("interrupted while waiting for the allocator")
                        : new IOException(failure.cause()));
        return holders.keySet();
    }
}
