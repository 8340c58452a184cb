package io.fastdp.tests.lab.faultplan.invariants;

import io.fastdp.tests.lab.faultplan.cluster.FaultCluster;
import io.fastdp.tests.lab.faultplan.cluster.Feature;
import io.fastdp.tests.lab.faultplan.cluster.Host;
import io.fastdp.tests.lab.faultplan.cluster.Violation;
import io.fastdp.tests.lab.faultplan.cluster.Violations;
import java.util.List;

/** With a password, the eBPF cache carries the background traffic between hosts, and only through tunnel ports. */
record CachedEncryption(FaultCluster cluster) implements Invariant {
    @Override
    public void check(Violations found) {
        for (Host host : cluster.hosts()) {
            if (host.has(Feature.PASSWORD)
                    && host.has(Feature.EBPF)
                    && cluster.kernel().tcx()
                    && talksToOtherHosts(host)) {
                for (String path : List.of("to_tunnel_port", "from_tunnel_port", "to_tunnel", "from_tunnel")) {
                    double packets = host.agent().api().metric("fastdp_ebpf_packets_total{path=\"" + path + "\"}");
                    found.expect(
                            (packets > 0) == path.endsWith("_port"),
                            Violation.Kind.EBPF,
                            host + " has cached " + packets + " packets on " + path);
                }
            }
        }
    }

    private boolean talksToOtherHosts(Host host) {
        return cluster.containers().on(host).stream()
                .anyMatch(own -> cluster.containers().all().stream()
                        .anyMatch(other -> other.host() != host && other.isIsolated() == own.isIsolated()));
    }
}
