package io.fastdp.fixed;

import io.fastdp.fixed.gossip.Holder;
import io.fastdp.ipam.address.Cidr;
import java.net.Inet4Address;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A snapshot of the fixed range. Immutable.
 *
 * @param holders the uses of its addresses on all nodes, sorted by address
 */
public record FixedStatus(Cidr range, List<Holder> holders) {
    /** The uids of the pods that have each address on a reachable node. */
    Map<Inet4Address, Set<String>> podUids() {
        Map<Inet4Address, Set<String>> uids = new HashMap<>();
        for (Holder each : holders) {
            each.holding()
                    .pod()
                    .filter(pod -> each.isReachable() && !pod.uid().isEmpty())
                    .ifPresent(pod -> uids.computeIfAbsent(each.holding().address(), any -> new HashSet<>())
                            .add(pod.uid()));
        }
        return uids;
    }
}
