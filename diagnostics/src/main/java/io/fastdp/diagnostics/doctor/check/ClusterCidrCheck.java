package io.fastdp.diagnostics.doctor.check;

import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.Finding.Severity;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.IpamReport;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.route.IpPrefix;
import java.util.List;
import java.util.Optional;

/**
 * Checks that kube-proxy's {@code --cluster-cidr} covers the pods' range. kube-proxy masquerades connections to Services
 * from all other addresses, so the pods behind a Service and their network policies see a node instead of the client.
 */
final class ClusterCidrCheck implements Check {
    @Override
    public List<Finding> of(NodeReadings readings) {
        if (readings.devices().isSecondary()) {
            return List.of(); // its pods reach Services through the primary network
        }
        return readings.filter().clusterCidrs().stream()
                .flatMap(cidr -> podRange(readings, cidr.isIpv6())
                        .filter(pods -> pods.length() < cidr.length() || !cidr.contains(pods.address()))
                        .map(pods -> mismatch(cidr, pods))
                        .stream())
                .toList();
    }

    private static Optional<IpPrefix> podRange(NodeReadings readings, boolean ipv6) {
        Optional<Ipv6Range> derived = readings.agent().report().flatMap(AgentReport::ipv6);
        Optional<Cidr> range = readings.agent().ipam().map(IpamReport::range);
        if (ipv6) {
            return range.flatMap(ipv4 -> derived.map(it -> it.derive(ipv4)));
        }
        return derived.filter(Ipv6Range::only).isPresent() ? Optional.empty() : range.map(Cidr::prefix);
    }

    private static Finding mismatch(IpPrefix cidr, IpPrefix pods) {
        return Finding.of(
                Severity.WARNING,
                "kube-proxy's cluster CIDR " + cidr + " does not cover the pods' range " + pods
                        + ", so network policies cannot select the pods that connect through a Service",
                "start kube-proxy with --cluster-cidr=" + pods + ", or install a new cluster with "
                        + (cidr.isIpv6() ? "IPALLOC_RANGE6=" : "IPALLOC_RANGE=") + cidr,
                "kube-proxy's rules masquerade connections to Services from outside " + cidr);
    }
}
