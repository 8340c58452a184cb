package io.fastdp.controller.forwarding.plan;

import com.google.common.collect.ImmutableSet;
import io.fastdp.controller.forwarding.ContainerPorts.Direct;
import io.fastdp.controller.forwarding.DatapathPorts;
import io.fastdp.controller.forwarding.learning.LearnedMacs;
import io.fastdp.controller.forwarding.learning.MacRange;
import io.fastdp.controller.forwarding.plan.FlowPlan.Purpose;
import io.fastdp.netlink.MacAddress;
import io.fastdp.odp.Action;
import io.fastdp.odp.FlowMatch;
import io.fastdp.odp.VportNumber;
import java.util.List;

/**
 * Plans the flows that switch frames between local containers when these are attached directly to the datapath, without
 * a Linux bridge. The rows below continue the table of {@link FlowPlanner}. In them, {@code p} is a vport of a
 * container or of this host, {@code q} is any vport, and a station is a local MAC address whose vport is known. A frame
 * is marked by recirculating it: as "switched" once its sender is recognised, and as "delivered" when it is to be
 * output on this node.
 *
 * <pre>
 * 13 p, src = a station behind it         mark as switched, for rows 1, 2, 9 and 10
 * 14 delivered, dst = a station           to its vport
 * 15 delivered, q, dst is a group         to each p but q
 * </pre>
 *
 * <p>Row 13 matches both the source address and the vport, so that an unknown or moved address is a miss. Each address
 * has three flows and each vport one, regardless of the number of communicating pairs. Pure.
 */
final class LocalSwitchingFlows {
    private LocalSwitchingFlows() {}

    static void plan(Direct direct, DatapathPorts ports, LearnedMacs<VportNumber> stations, FlowPlan.Builder plan) {
        stations.byMac().forEach((mac, station) -> plan(mac, station.location(), direct, plan));
        ImmutableSet<VportNumber> from = ImmutableSet.<VportNumber>builder()
                .addAll(direct.vports())
                .addAll(ports.vxlan().values())
                .add(ports.sleeve())
                .build();
        for (VportNumber vport : from) {
            FlowMatch.Builder group = Direct.marked(Direct.DELIVERED).inPort(vport);
            plan.add(MacRange.ethernet(group, MacRange.ANY, MacRange.GROUP), direct.flood(vport), Purpose.BROADCAST);
        }
    }

    private static void plan(MacAddress mac, VportNumber at, Direct direct, FlowPlan.Builder plan) {
        MacRange exactly = MacRange.exactly(mac);
        plan.add(
                MacRange.ethernet(direct.arriving(at), exactly, MacRange.ANY),
                List.of(new Action.Recirc(Direct.SWITCHED)),
                Purpose.FROM_STATION);
        plan.add(
                MacRange.ethernet(Direct.marked(Direct.DELIVERED), MacRange.ANY, exactly),
                List.of(new Action.Output(at)),
                Purpose.TO_STATION);
    }
}
