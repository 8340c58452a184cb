package io.fastdp.policy.enforcement;

import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.PolicyState;
import io.fastdp.policy.table.Ranges.Range;
import java.util.List;

/** Passes the pod network, and this node's share of it, to the policy compiler. Confined to one thread. */
final class PodNetworkTracker {
    /** Checks can be rare, because addresses are assigned long after a node got their range. */
    private static final int CALLS_PER_CHECK = 10;

    private final PolicyHost.Network host;
    private final PolicyState state;
    private List<IpPrefix> own = List.of();
    private List<IpPrefix> all = List.of();
    private int callsUntilCheck;

    PodNetworkTracker(PolicyHost.Network host, PolicyState state) {
        this.host = host;
        this.state = state;
    }

    /** Only one in several calls asks the host. */
    void refreshIfDue() {
        if (--callsUntilCheck <= 0) {
            callsUntilCheck = CALLS_PER_CHECK;
            refresh();
        }
    }

    void refresh() {
        List<IpPrefix> ownNow = host.ownNetworks();
        List<IpPrefix> allNow = host.podNetworks();
        if (!ownNow.equals(own) || !allNow.equals(all)) {
            own = ownNow;
            all = allNow;
            state.own(own.stream().map(Range::of).toList());
            state.network(all.stream().map(Range::of).toList());
        }
    }
}
