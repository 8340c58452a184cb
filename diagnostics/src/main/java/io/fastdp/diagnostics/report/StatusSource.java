package io.fastdp.diagnostics.report;

import io.fastdp.netlink.MacAddress;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Supplies an agent's status to the diagnostic tools, over HTTP or inside the agent's process. Calls may block. */
public interface StatusSource {

    /** The agent's counters whose increase indicates a fault. */
    enum Counter {
        UPCALLS_LOST("fastdp_upcalls_lost_total"),
        SLEEVE_QUEUE_FULL("fastdp_sleeve_drops_total{reason=\"queue_full\""),
        SLEEVE_FRAME_OVERRUN("fastdp_sleeve_drops_total{reason=\"frame_overrun\""),
        FOREIGN_FLOWS("fastdp_foreign_flows_total"),
        DRIFT_REPAIRED("fastdp_drift_repaired_total");

        private final String series;

        Counter(String series) {
            this.series = series;
        }

        /** How the counter's lines in {@code /metrics} begin. */
        public String series() {
            return series;
        }
    }

    /** Where the agent is, for messages. */
    String address();

    /** Returns the report without its large tables. */
    AgentReport report() throws IOException;

    /** Returns the peer at which a MAC address is located. */
    Optional<RouterReport.MacOwner> ownerOf(MacAddress mac) throws IOException;

    /** Returns the values of those counters that the agent has. */
    Map<Counter, Long> counters() throws IOException;

    /** Returns the identifiers to which addresses are assigned. */
    Set<String> addressHolders() throws IOException;
}
