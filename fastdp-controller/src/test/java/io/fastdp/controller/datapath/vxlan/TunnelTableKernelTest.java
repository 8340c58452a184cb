package io.fastdp.controller.datapath.vxlan;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.Problem;
import io.fastdp.controller.datapath.BridgePlan;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.controller.datapath.selection.DataPathSelector;
import io.fastdp.controller.device.BridgeType;
import io.fastdp.controller.forwarding.plan.TunnelPlan;
import io.fastdp.controller.forwarding.plan.TunnelPlan.Role;
import io.fastdp.controller.forwarding.plan.TunnelPlan.Tunnel;
import io.fastdp.controller.forwarding.routing.TunnelId;
import io.fastdp.controller.kernel.ProgrammerCounters;
import io.fastdp.controller.kernel.ProgrammerCounters.Count;
import io.fastdp.controller.neighbour.PeerPorts;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.netlink.KernelFeature;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.packet.InetSocketName;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.net.Inet4Address;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Runs on the real kernel, in a network namespace of its own. */
class TunnelTableKernelTest {
    private static final BridgePlan BRIDGE =
            new BridgePlan(BridgeType.VXLAN, "weave", "datapath", MacAddress.of(1), 1450, 6784);

    /** A test inside the namespace. */
    private interface Work {
        void run(Supplier<VxlanDeviceReconciler> tables, RouteNetlink route) throws IOException;
    }

    private static void inside(Work work) throws IOException {
        KernelFeature.VXLAN.require();
        try (NetworkNamespace own = NetworkNamespace.create();
                RouteNetlink route = RouteNetlink.open(own.kernel())) {
            own.call(() -> {
                BridgeState bridge = DataPathSelector.of(own.kernel()).select(BRIDGE);
                assertThat(bridge.type()).isEqualTo(BridgeType.VXLAN);
                try (TunnelReader reader = TunnelReader.start(
                                bridge.routerPort().orElseThrow(), event -> {}, (source, destination, frame) -> {});
                        TunnelSender sender = new TunnelSender()) {
                    work.run(
                            () -> new VxlanDeviceReconciler(
                                    route, bridge, new PeerPorts(bridge.routerPort()), reader, sender),
                            route);
                }
                return true;
            });
        }
    }

    @Test
    void nextAgentAdoptsDevicesAndRemovesUnwantedOnesLater() throws IOException {
        inside((tables, route) -> {
            VxlanDeviceReconciler first = tables.get();
            first.want(peers(3));
            VxlanDeviceReconciler next = tables.get();

            next.adopt();
            next.want(peers(2));
            next.removeUnwanted();

            assertThat(first.peerPorts()).hasSize(3).containsAllEntriesOf(next.peerPorts());
            assertThat(route.vxlan().list()).hasSize(3);
            next.endAdoption();
            assertThat(route.vxlan().list())
                    .map(device -> device.link().index())
                    .containsExactlyInAnyOrderElementsOf(next.peerPorts().values())
                    .hasSize(2);
        });
    }

    @Test
    void aDeviceSendsUntilItsForwardingEntriesHaveMovedToSleeve() throws IOException {
        inside((tables, route) -> {
            VxlanDeviceReconciler table = tables.get();
            LinkIndex bridge = route.links().get("weave").orElseThrow().index();
            table.want(peers(1));

            table.want(new TunnelPlan(ImmutableMap.copyOf(Maps.transformValues(
                    peers(1).tunnels(),
                    it -> new Tunnel(
                            it.source(),
                            it.destination(),
                            it.local(),
                            it.udpPort(),
                            Optional.empty(),
                            it.roles(),
                            it.onward())))));

            assertThat(table.peerPorts()).isEmpty();
            assertThat(route.vxlan().remotes(bridge)).hasSize(1);
            table.removeUnwanted();
            assertThat(route.vxlan().remotes(bridge)).isEmpty();
        });
    }

    @Test
    void limitIsReportedBeforeItIsMet() throws IOException {
        inside((tables, route) -> {
            VxlanDeviceReconciler table = tables.get();
            OpenProblems problems = new OpenProblems();
            ProgrammerCounters counters = new ProgrammerCounters();
            table.want(peers(500));
            table.report(counters, problems);
            assertThat(problems.all()).extracting(Problem::text).isEmpty();

            table.want(peers(700));
            table.report(counters, problems);
            assertThat(problems.all())
                    .extracting(Problem::text)
                    .containsExactly(
                            "700 VXLAN devices are needed, and the limit per bridge is 750: use openvswitch on this node");

            table.want(peers(760));
            table.report(counters, problems);
            assertThat(problems.all())
                    .extracting(Problem::text)
                    .singleElement()
                    .asString()
                    .contains("10 are missing");
            assertThat(table.peerPorts()).hasSize(VxlanDeviceReconciler.MAX_DEVICES);
            assertThat(counters.get(Count.TUNNELS_WANTED)).isEqualTo(760);
            assertThat(counters.get(Count.TUNNELS_WORKING)).isEqualTo(VxlanDeviceReconciler.MAX_DEVICES);
        });
    }

    private static TunnelPlan peers(int count) {
        ImmutableMap.Builder<TunnelId, Tunnel> tunnels = ImmutableMap.builder();
        for (int peer = 2; peer < 2 + count; peer++) {
            tunnels.put(
                    new TunnelId(ShortId.of(peer), ShortId.of(1)),
                    new Tunnel(
                            PeerName.of(peer),
                            PeerName.of(1),
                            address(1),
                            6784,
                            Optional.of(address(peer)),
                            Sets.immutableEnumSet(Role.DELIVERS, Role.BROADCASTS, Role.HEARTBEATS),
                            ImmutableSet.of()));
        }
        return new TunnelPlan(tunnels.buildOrThrow());
    }

    private static Inet4Address address(int node) {
        return InetSocketName.toAddress(0xac110000 + node);
    }
}
