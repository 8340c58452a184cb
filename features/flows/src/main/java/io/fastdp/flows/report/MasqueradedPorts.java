package io.fastdp.flows.report;

import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.FlowRow;
import io.fastdp.flows.history.RecordedFlow;
import io.fastdp.flows.workload.Workload;
import io.fastdp.flows.workload.WorkloadCatalog;
import io.fastdp.policy.explain.Port;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The ports of workloads whose clients a node has forwarded and masqueraded, as for a NodePort. The workload's node saw
 * a node as the source of such a connection, while another row has the real client. Immutable.
 */
public final class MasqueradedPorts {
    private final WorkloadCatalog catalog;
    private final Set<Target> forwarded = new HashSet<>();

    private record Target(Optional<Workload> workload, Port port) {}

    /** @param rows the connections that count as allowed */
    public MasqueradedPorts(List<FlowRow> rows, WorkloadCatalog catalog, Cluster cluster) {
        this.catalog = catalog;
        Set<Target> withRealClient = new HashSet<>();
        for (FlowRow row : rows) {
            FlowEnd source = row.flow().source();
            boolean isUnreported = row.seenBy() == FlowRow.SeenBy.SENDER;
            if (source.kind() == FlowEnd.Kind.NODE) {
                forwarded.add(target(row.flow()));
            } else if (isUnreported || (source.kind() == FlowEnd.Kind.OUTSIDE && !cluster.isNode(source))) {
                withRealClient.add(target(row.flow()));
            }
        }
        forwarded.retainAll(withRealClient);
    }

    private Target target(RecordedFlow flow) {
        return new Target(catalog.of(flow.destination()), flow.port());
    }

    /** Whether a flow goes to such a port. */
    public boolean contains(RecordedFlow flow) {
        return flow.destination().isWorkload() && forwarded.contains(target(flow));
    }
}
