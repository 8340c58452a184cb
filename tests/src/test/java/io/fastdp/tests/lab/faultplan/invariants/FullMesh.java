package io.fastdp.tests.lab.faultplan.invariants;

import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.tests.lab.faultplan.cluster.FaultCluster;
import io.fastdp.tests.lab.faultplan.cluster.Feature;
import io.fastdp.tests.lab.faultplan.cluster.Host;
import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import io.fastdp.tests.lab.faultplan.cluster.Violations;
import java.io.IOException;
import java.util.Optional;

/** Each agent is connected to every other, over the best overlay that both have, and encrypts if it has a password. */
public record FullMesh(FaultCluster cluster) implements Invariant {
    @Override
    public void check(Violations found) throws IOException {
        for (Host host : cluster.hosts()) {
            AgentReport report = host.agent().report();
            for (Host peer : cluster.peersOf(host)) {
                String overlay = host.hasOnlySleeve() || peer.hasOnlySleeve() ? "sleeve" : "fastdp";
                Optional<ConnectionReport> connection =
                        report.router().connectionTo(peer.node().peerName());
                Optional<String> actual = connection
                        .filter(ConnectionReport::isEstablished)
                        .filter(each -> each.encrypted() || !host.has(Feature.PASSWORD))
                        .flatMap(ConnectionReport::overlay);
                found.expect(
                        actual.equals(Optional.of(overlay)),
                        Kind.OVERLAY,
                        "%s to %s should use %s: %s"
                                .formatted(
                                        host,
                                        peer,
                                        overlay,
                                        connection
                                                .map(each -> each.state() + " " + each.attributes())
                                                .orElse("no connection")));
            }
        }
    }
}
