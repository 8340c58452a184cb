package io.fastdp.tests.lab.faultplan.invariants;

import io.fastdp.tests.lab.faultplan.cluster.Attachment;
import io.fastdp.tests.lab.faultplan.cluster.Container;
import io.fastdp.tests.lab.faultplan.cluster.FaultCluster;
import io.fastdp.tests.lab.faultplan.cluster.Feature;
import io.fastdp.tests.lab.faultplan.cluster.Host;
import io.fastdp.tests.lab.faultplan.cluster.Stranger;
import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import io.fastdp.tests.lab.faultplan.cluster.Violations;

/** A host whose gateway the CNI plugin has assigned refuses what the stranger routes through it. */
record ClosedGateways(FaultCluster cluster) implements Invariant {

    @Override
    public void check(Violations found) {
        for (Host host : cluster.hosts()) {
            // The test runs 'expose' on hosts that isolate subnets, and no host has iptables rules to fall back on.
            if (host.isCurrent()
                    && !host.has(Feature.ISOLATE_SUBNETS)
                    && cluster.kernel().nftables()) {
                cluster.containers().all().stream()
                        .filter(each -> each.host() == host && each.attachment() == Attachment.CNI)
                        .findFirst()
                        .ifPresent(container -> checkRefused(container, found));
            }
        }
    }

    private void checkRefused(Container container, Violations found) {
        Host host = container.host();
        Stranger stranger = cluster.stranger();
        found.expect(!stranger.reaches(container), Kind.STRANGER, host + " routes the stranger to " + container);
        String refused = host.shell("nft list set ip fastdp-routed refused").output();
        found.expect(
                refused.contains(stranger.address()),
                Kind.STRANGER,
                host + " has not refused the stranger: " + refused);
    }
}
