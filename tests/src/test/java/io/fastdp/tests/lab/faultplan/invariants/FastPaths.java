package io.fastdp.tests.lab.faultplan.invariants;

import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.direct.status.DirectRoutingReport;
import io.fastdp.tests.lab.faultplan.cluster.Family;
import io.fastdp.tests.lab.faultplan.cluster.FaultCluster;
import io.fastdp.tests.lab.faultplan.cluster.Feature;
import io.fastdp.tests.lab.faultplan.cluster.Host;
import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import io.fastdp.tests.lab.faultplan.cluster.Violations;
import java.io.IOException;

/** Direct routing and the eBPF cache work wherever their flags are set and the kernel allows them. */
record FastPaths(FaultCluster cluster) implements Invariant {
    @Override
    public void check(Violations found) throws IOException {
        for (Host host : cluster.hosts()) {
            AgentReport report = host.agent().report();
            if (host.has(Feature.EBPF) && cluster.kernel().tcx()) {
                int containers = cluster.containers().on(host).size();
                found.expect(
                        report.ebpf()
                                .filter(cache -> cache.state().equals("on") && cache.containers() == containers)
                                .isPresent(),
                        Kind.EBPF,
                        host + " should serve " + containers + " containers: " + report.ebpf());
            }
            cluster.peersOf(host).stream()
                    .filter(peer -> routesDirectly(host, peer))
                    .forEach(peer -> checkDirect(report, peer, found));
        }
    }

    private boolean routesDirectly(Host host, Host peer) {
        return cluster.kernel().nftables()
                && host.has(Feature.DIRECT_ROUTING)
                && peer.has(Feature.DIRECT_ROUTING)
                && !host.has(Feature.PASSWORD);
    }

    private static void checkDirect(AgentReport report, Host peer, Violations found) {
        for (Family family : Family.values()) {
            var path = report.section(DirectRoutingReport.SECTION)
                    .flatMap(routing -> routing.path(peer.node().peerName(), family == Family.IPV6));
            found.expect(
                    path.filter(DirectRoutingReport.Path::direct).isPresent(),
                    Kind.DIRECT_ROUTING,
                    family + " from " + report.router().nickName() + " to " + peer + ": "
                            + path.flatMap(DirectRoutingReport.Path::reason));
        }
    }
}
