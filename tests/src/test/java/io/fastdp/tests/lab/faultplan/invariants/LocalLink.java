package io.fastdp.tests.lab.faultplan.invariants;

import com.google.common.net.InetAddresses;
import io.fastdp.tests.lab.faultplan.cluster.Attachment;
import io.fastdp.tests.lab.faultplan.cluster.Container;
import io.fastdp.tests.lab.faultplan.cluster.Family;
import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import io.fastdp.tests.lab.faultplan.cluster.Violations;
import java.util.List;
import java.util.regex.Pattern;

/** A container has the MTU of its bridge. If CNI has attached it, both of its gateways answer a ping. */
record LocalLink(Container container) implements Invariant {
    private static final Pattern GATEWAY = Pattern.compile("default via (\\S+)");

    @Override
    public void check(Violations found) {
        int mtu = container.pod().mtu();
        int bridge = container.host().mtu("weave");
        found.expect(mtu == bridge, Kind.MTU, container + " has " + mtu + ", and its bridge " + bridge);
        if (container.attachment() == Attachment.CNI) {
            String routes = container
                    .pod()
                    .run("ip", "route", "show", "table", "all")
                    .orFail()
                    .output();
            List<String> gateways = GATEWAY.matcher(routes)
                    .results()
                    .map(match -> match.group(1))
                    .toList();
            found.expect(gateways.size() == Family.values().length, Kind.GATEWAY, container + " has " + gateways);
            gateways.forEach(
                    gateway -> found.expect(answers(gateway), Kind.GATEWAY, container + " does not reach " + gateway));
        }
    }

    private boolean answers(String gateway) {
        return container
                .lab()
                .inside(
                        container.name(),
                        () -> InetAddresses.forString(gateway).isReachable(Reachability.TIMEOUT_MILLIS));
    }
}
