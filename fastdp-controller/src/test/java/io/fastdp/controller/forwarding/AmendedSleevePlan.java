package io.fastdp.controller.forwarding;

import com.google.common.collect.ImmutableMap;
import io.fastdp.controller.forwarding.plan.IncrementalSleevePlanner;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.sleeve.forwarder.SleevePlan;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Adds up the changes that a planner makes to sleeve's table. */
final class AmendedSleevePlan implements IncrementalSleevePlanner.Table {
    private final Map<MacAddress, SleevePlan.Hop> endpoints = new HashMap<>();
    private SleevePlan paths = SleevePlan.empty(PeerName.UNKNOWN);

    @Override
    public void replace(SleevePlan plan) {
        paths = plan;
        endpoints.clear();
        endpoints.putAll(plan.endpoints());
    }

    @Override
    public void change(Optional<SleevePlan> next, Map<MacAddress, Optional<SleevePlan.Hop>> changed) {
        paths = next.orElse(paths);
        changed.forEach((mac, hop) -> endpoints.compute(mac, (key, was) -> hop.orElse(null)));
    }

    SleevePlan plan() {
        return new SleevePlan(
                paths.self(),
                paths.local(),
                ImmutableMap.copyOf(endpoints),
                paths.ownBroadcast(),
                paths.peers(),
                paths.shortIds());
    }
}
