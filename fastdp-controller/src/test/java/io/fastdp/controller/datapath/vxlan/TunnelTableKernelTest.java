package io.fastdp.controller.datapath.vxlan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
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
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.packet.InetSocketName;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.route.VxlanDevice.Remote;
import io.fastdp.odp.Action;
import io.fastdp.odp.PacketOut;
import io.fastdp.odp.TunnelKey;
import io.fastdp.odp.VportNumber;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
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
    void auditReadsTheRemotesOfOnlyTheReportedDevices() throws IOException {
        inside((tables, route) -> {
            VxlanDeviceReconciler table = tables.get();
            LinkIndex bridge = route.links().get("weave").orElseThrow().index();
            table.want(peers(2));
            List<LinkIndex> ports = List.copyOf(table.peerPorts().values());
            for (LinkIndex port : ports) {
                route.vxlan()
                        .delete(port, Iterables.getOnlyElement(route.vxlan().remotes(bridge, port)));
            }

            table.onRemotesChanged(ports.get(0)::equals);
            table.audit(Duration.ZERO);

            assertThat(route.vxlan().remotes(bridge)).containsOnlyKeys(ports.get(0));
        });
    }

    @Test
    void heartbeatFromAVanishedAddressDoesNotStopTheOthers() throws IOException {
        inside((tables, route) -> {
            route.links().setUp(route.links().get("lo").orElseThrow().index());
            VxlanDeviceReconciler table = tables.get();
            table.want(peers(1));
            InetAddress loopback = InetAddress.getLoopbackAddress();
            try (DatagramSocket peer = new DatagramSocket(0, loopback)) {
                peer.setSoTimeout(30_000);
                List<PacketOut> batch = List.of(heartbeat(address(1), peer), heartbeat(loopback, peer));

                assertThatThrownBy(() -> table.send(batch)).isInstanceOf(NetlinkException.class);

                DatagramPacket received = new DatagramPacket(new byte[100], 100);
                peer.receive(received);
                assertThat(received.getAddress()).isEqualTo(loopback);
            }
        });
    }

    private static PacketOut heartbeat(InetAddress from, DatagramSocket to) {
        TunnelKey key = TunnelKey.builder()
                .id(new TunnelId(ShortId.of(1), ShortId.of(2)).value())
                .src(from)
                .dst(to.getLocalAddress())
                .ttl(1)
                .build();
        return PacketOut.of(
                ByteBuffer.allocate(24),
                List.of(new Action.SetTunnel(key), new Action.Output(new VportNumber(to.getLocalPort()))));
    }

    @Test
    @Tag("slow")
    void thousandPeersFitOnTheBridge() throws IOException {
        inside((tables, route) -> {
            VxlanDeviceReconciler table = tables.get();
            LinkIndex bridge = route.links().get("weave").orElseThrow().index();
            OpenProblems problems = new OpenProblems();

            table.want(peers(999));

            table.report(new ProgrammerCounters(), problems);
            assertThat(problems.all()).isEmpty();
            assertThat(table.peerPorts()).hasSize(999);
            assertThat(route.links().portsOf(bridge)).hasSizeBetween(PortAssignment.MAX_OWN_PORTS, 770);
            Map<LinkIndex, Set<Remote>> remotes = route.vxlan().remotes(bridge);
            assertThat(remotes.values().stream().mapToInt(Set::size).sum()).isEqualTo(999);
            table.peerPorts()
                    .forEach((peer, port) ->
                            assertThat(remotes.get(port)).map(Remote::address).contains(address((int) peer.value())));

            VxlanDeviceReconciler next = tables.get();
            next.adopt();
            next.want(peers(800));
            next.removeUnwanted();
            assertThat(route.vxlan().remotes(bridge))
                    .as("remotes while the next agent has not heard of all peers")
                    .isEqualTo(remotes);
            assertThat(table.peerPorts()).containsAllEntriesOf(next.peerPorts());
        });
    }

    @Test
    @Tag("slow")
    void limitOfRelaysIsReportedBeforeItIsMet() throws IOException {
        inside((tables, route) -> {
            VxlanDeviceReconciler table = tables.get();
            OpenProblems problems = new OpenProblems();
            ProgrammerCounters counters = new ProgrammerCounters();
            table.want(tunnels(500));
            table.report(counters, problems);
            assertThat(problems.all()).extracting(Problem::text).isEmpty();

            table.want(tunnels(700));
            table.report(counters, problems);
            assertThat(problems.all())
                    .extracting(Problem::text)
                    .containsExactly(
                            "700 VXLAN devices are needed to relay, and the limit is 750: use openvswitch on this node");

            table.want(tunnels(760));
            table.report(counters, problems);
            assertThat(problems.all())
                    .extracting(Problem::text)
                    .singleElement()
                    .asString()
                    .contains("10 are missing");
            assertThat(counters.get(Count.TUNNELS_WANTED)).isEqualTo(760);
            assertThat(counters.get(Count.TUNNELS_WORKING)).isEqualTo(VxlanDeviceReconciler.MAX_RELAYS);
        });
    }

    private static TunnelPlan peers(int count) {
        return tunnels(count, Role.DELIVERS, Role.BROADCASTS, Role.HEARTBEATS);
    }

    /** Without a role, these are devices for relayed frames. */
    private static TunnelPlan tunnels(int count, Role... roles) {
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
                            ImmutableSet.copyOf(roles),
                            ImmutableSet.of()));
        }
        return new TunnelPlan(tunnels.buildOrThrow());
    }

    private static Inet4Address address(int node) {
        return InetSocketName.toAddress(0xac110000 + node);
    }
}
