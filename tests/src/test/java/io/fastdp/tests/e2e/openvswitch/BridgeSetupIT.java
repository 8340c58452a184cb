package io.fastdp.tests.e2e.openvswitch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableSet;
import io.fastdp.controller.attach.Attacher;
import io.fastdp.controller.attach.InterfaceOptions;
import io.fastdp.controller.attach.InterfaceRequest;
import io.fastdp.controller.attach.NamespaceRef;
import io.fastdp.controller.bridge.NetworkTeardown;
import io.fastdp.controller.datapath.BridgePlan;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.controller.datapath.DatapathState;
import io.fastdp.controller.datapath.openvswitch.UpcallReceiver;
import io.fastdp.controller.datapath.openvswitch.VportAdder;
import io.fastdp.controller.datapath.openvswitch.VportAttacher;
import io.fastdp.controller.datapath.selection.DataPathSelector;
import io.fastdp.controller.device.BridgeException;
import io.fastdp.controller.device.BridgeType;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.device.SkipReason;
import io.fastdp.controller.device.SkipReason.Code;
import io.fastdp.controller.forwarding.ContainerPorts;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.route.BridgePortOption;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.LinkSpec;
import io.fastdp.netlink.route.RouteEvent;
import io.fastdp.netlink.route.RouteEvents;
import io.fastdp.netlink.route.RouteGroup;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.testing.FailingKernel;
import io.fastdp.odp.DatapathIndex;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.Vport;
import io.fastdp.odp.VportNumber;
import io.fastdp.odp.VportType;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.faults.UnloadedKernelModule;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Creation, adoption and removal of a node's network devices, on a kernel with openvswitch. */
@OnKernel(LabKernel.FULL_GUEST)
class BridgeSetupIT {
    private static final MacAddress MAC = MacAddress.parse("00:00:00:00:00:01");
    private static final List<String> LINKS = List.of(
            "weave",
            "datapath",
            DeviceNames.ROUTER_PORT,
            DeviceNames.DATAPATH_PORT,
            DeviceNames.SLEEVE_PORT,
            DeviceNames.CAPTURE);

    private static final BridgePlan PLAN = plan(BridgeType.BRIDGED_FASTDP, 1376);
    private static final BridgePlan PLAIN = plan(BridgeType.BRIDGE, 1376);

    NetworkNamespace node;
    private RouteNetlink route;

    /** The plan's holds for what containers see; what lies between carries any. */
    private static int mtu(String link, int planned) {
        return Set.of("weave", "datapath").contains(link) ? planned : 65535;
    }

    static BridgePlan plan(BridgeType type, int mtu) {
        return new BridgePlan(type, "weave", "datapath", MAC, mtu, 6784);
    }

    @BeforeEach
    void openNode() throws IOException {
        Environment.requireKernel();
        node = NetworkNamespace.create();
        route = RouteNetlink.open(node.kernel());
    }

    @AfterEach
    void closeNode() {
        if (route != null) {
            route.close();
            node.close();
        }
    }

    BridgeState ensure(BridgePlan plan) throws IOException {
        return node.call(() -> DataPathSelector.of(NetlinkKernel.host()).select(plan));
    }

    private List<String> reset() throws IOException {
        return node.call(() -> NetworkTeardown.removeAll(NetlinkKernel.host(), "weave", "datapath"));
    }

    /** The host's end of a pod that was plugged in. */
    Link attach(long pod) throws IOException {
        InterfaceRequest request = new InterfaceRequest(
                Long.toString(pod),
                new NamespaceRef.OfProcess(pod),
                List.of(Cidr.parse("10.32.0.5/12")),
                "ethwe",
                Optional.empty(),
                InterfaceOptions.DEFAULT);
        if (link("weave").isOfKind("bridge")) {
            return attach(new Attacher(route, "weave"), request);
        }
        try (OdpClient odp = OdpClient.open(node.kernel())) {
            DatapathIndex datapath = odp.datapaths().get("weave").orElseThrow().index();
            return attach(new Attacher(route, "weave", new VportAttacher(odp, datapath, UpcallReceiver.NONE)), request);
        }
    }

    private Link attach(Attacher attacher, InterfaceRequest request) throws IOException {
        return link(node.call(() -> attacher.attach(request)).hostLink());
    }

    void assertPluggedIn(Link pod) throws IOException {
        assertThat(link(pod.name()).index()).isEqualTo(pod.index());
        assertThat(link(pod.name()).master()).contains(link("weave").index());
    }

    private Link link(String name) throws IOException {
        return route.links().get(name).orElseThrow();
    }

    List<String> links() throws IOException {
        return route.links().list().stream().map(Link::name).toList();
    }

    private Set<LinkIndex> indexes() throws IOException {
        return route.links().list().stream().map(Link::index).collect(Collectors.toSet());
    }

    private Optional<String> sysctl(String path) throws IOException {
        return node.call(() -> Sysctl.read(path));
    }

    @Test
    void everythingIsMadeAsPlanned() throws IOException {
        BridgeState state = ensure(PLAN);
        DatapathState datapath = state.openvswitch().orElseThrow();

        assertThat(state.type()).isEqualTo(BridgeType.BRIDGED_FASTDP);
        assertThat(link("weave").mac()).isEqualTo(MAC);
        assertThat(link("weave").isOfKind("bridge")).isTrue();
        assertThat(link("datapath").isOfKind("openvswitch")).isTrue();
        for (String name : LINKS) {
            assertThat(link(name).isUp()).as(name).isTrue();
            assertThat(link(name).mtu()).as(name).isEqualTo(mtu(name, 1376));
        }
        assertThat(link("vxlan-6784").isUp()).isTrue();
        Link routerPort = link(DeviceNames.ROUTER_PORT);
        assertThat(routerPort.index()).isEqualTo(state.routerPort().orElseThrow());
        assertThat(routerPort.master()).contains(state.bridge());
        assertThat(routerPort.details().port().orElseThrow().has(BridgePortOption.NEIGH_SUPPRESS))
                .isTrue();
        assertThat(link(DeviceNames.DATAPATH_PORT).master())
                .contains(new LinkIndex(datapath.index().value()));
        try (OdpClient odp = OdpClient.open(node.kernel())) {
            assertThat(odp.vports().list(datapath.index()))
                    .extracting(Vport::name, Vport::type, Vport::number)
                    .containsExactlyInAnyOrder(
                            org.assertj.core.groups.Tuple.tuple("datapath", VportType.INTERNAL, VportNumber.LOCAL),
                            org.assertj.core.groups.Tuple.tuple(
                                    DeviceNames.DATAPATH_PORT,
                                    VportType.NETDEV,
                                    ((ContainerPorts.Bridged) datapath.access()).bridge()),
                            org.assertj.core.groups.Tuple.tuple(
                                    DeviceNames.SLEEVE_PORT, VportType.NETDEV, datapath.sleeveVport()),
                            org.assertj.core.groups.Tuple.tuple(
                                    "vxlan-6784",
                                    Files.isDirectory(Path.of("/sys/module/vport_vxlan"))
                                            ? VportType.VXLAN
                                            : VportType.NETDEV,
                                    datapath.vxlanVports().get(6784)));
        }
    }

    @Test
    void theDevicesStaySilent() throws IOException {
        ensure(PLAN);

        for (String name : LINKS) {
            if (!name.equals("weave")) {
                assertThat(sysctl("ipv6/conf/" + name + "/disable_ipv6"))
                        .as(name)
                        .contains("1");
            }
        }
        assertThat(sysctl("ipv6/conf/vxlan-6784/disable_ipv6")).contains("1");
        assertThat(sysctl("ipv4/conf/vethwe-pcap/arp_ignore")).contains("8");
        assertThat(sysctl("ipv4/neigh/weave/ucast_solicit")).contains("1");
    }

    /** Weave Net's nodes with {@code --no-bridged-fastdp} are started with {@code --datapath=weave}. */
    @Test
    void oneDeviceIsTakenOverAsBridgeAndDatapath() throws IOException {
        ensure(plan(BridgeType.FASTDP, 1376));
        LinkIndex there = link("weave").index();

        BridgeState state = ensure(new BridgePlan(BridgeType.FASTDP, "weave", "weave", MAC, 1376, 6784));

        assertThat(state.type()).isEqualTo(BridgeType.FASTDP);
        assertThat(link("weave").index()).isEqualTo(there);
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void aRestartTouchesNothing(BridgeType type) throws IOException {
        BridgeState first = ensure(plan(type, 1376));
        try (RouteEvents events = RouteEvents.open(
                node.kernel(), EnumSet.of(RouteGroup.LINK, RouteGroup.NEIGHBOUR, RouteGroup.IPV4_ADDRESS))) {
            // What the kernel still has to say about the first run: it tells of carriers up to a second late.
            while (!events.receive(Duration.ofSeconds(3)).isEmpty()) {}

            BridgeState second = ensure(plan(type, 1376));

            List<RouteEvent> seen = events.receive(Duration.ofMillis(300));
            assertThat(seen).isEmpty();
            assertThat(second).isEqualTo(first);
        }
    }

    @Test
    void aPairThatLostAnEndIsMadeAgain() throws IOException {
        for (String lost : List.of(DeviceNames.CAPTURE, DeviceNames.DATAPATH_PORT)) {
            ensure(PLAN);
            route.links().delete(lost);

            BridgeState state = ensure(PLAN);

            assertThat(links()).containsAll(LINKS);
            assertThat(link(DeviceNames.CAPTURE).index()).isEqualTo(state.capture());
            assertThat(link(DeviceNames.ROUTER_PORT).master()).contains(state.bridge());
            try (OdpClient odp = OdpClient.open(node.kernel())) {
                assertThat(odp.vports().list(state.openvswitch().orElseThrow().index()))
                        .hasSize(4);
            }
        }
    }

    @Test
    void anotherMtuIsAppliedToWhatExists() throws IOException {
        ensure(PLAN);

        ensure(plan(BridgeType.BRIDGED_FASTDP, 1410));

        for (String name : LINKS) {
            assertThat(link(name).mtu()).as(name).isEqualTo(mtu(name, 1410));
        }
    }

    @Test
    void theBridgeKeepsItsMtuWhateverJoins() throws IOException {
        BridgeState state = ensure(plan(BridgeType.BRIDGED_FASTDP, 1500));

        route.links()
                .create(LinkSpec.veth("small", LinkSpec.peer("small-p"))
                        .withMtu(1300)
                        .withMaster(state.bridge()));

        assertThat(link("weave").mtu()).isEqualTo(1500);
    }

    @Test
    void aUdpPortInUseIsOneLineAndNothingIsLeft() throws IOException {
        List<String> before = links();
        try (DatagramSocket taken = node.call(() -> new DatagramSocket(6784))) {
            assertThat(taken.isBound()).isTrue();
            assertThatThrownBy(() -> ensure(PLAN))
                    .isInstanceOf(BridgeException.class)
                    .hasMessageStartingWith("UDP port 6784, needed for VXLAN, is in use")
                    .hasMessageNotContaining("\n");
        }

        assertThat(links()).isEqualTo(before);
    }

    @Test
    void aBridgeThatWorksStaysWhereADatapathCannotBeMade() throws IOException {
        ensure(PLAIN);
        List<String> before = links();
        try (DatagramSocket taken = node.call(() -> new DatagramSocket(6784))) {
            assertThat(taken.isBound()).isTrue();

            BridgeState state = ensure(PLAN);

            assertThat(state.type()).isEqualTo(BridgeType.BRIDGE);
            assertThat(SkipReason.describe(state.skipped())).startsWith("UDP port 6784, needed for VXLAN, is in use");
            assertThat(state.skipped())
                    .map(SkipReason::code)
                    .containsExactly(Code.OPENVSWITCH_SETUP_FAILED, Code.VXLAN_PORT_IN_USE);
            assertThat(state.awaitsOpenvswitch()).isFalse();
        }

        assertThat(links()).containsExactlyInAnyOrderElementsOf(before);
    }

    @Test
    void withoutTheModuleThereAreVxlanDevicesUntilItAppears(@TempDir Path empty) throws IOException {
        try (Pods pods = new Pods()) {
            Link pod;
            try (UnloadedKernelModule hidden = UnloadedKernelModule.hide(empty)) {
                assertThat(ensure(PLAN).type()).as("%s", hidden).isEqualTo(BridgeType.VXLAN);
                pod = attach(pods.start());

                BridgeState again = ensure(PLAN);

                assertThat(again.type()).isEqualTo(BridgeType.VXLAN);
                assertThat(again.awaitsOpenvswitch()).isTrue();
            }

            assertThat(ensure(PLAN).type()).isEqualTo(BridgeType.BRIDGED_FASTDP);

            assertThat(links()).containsAll(LINKS).doesNotContain(DeviceNames.TUNNEL_PARENT);
            assertPluggedIn(pod);
        }
    }

    @Test
    void tunnelsGiveWayToADatapathWithoutTheVxlanVportType(@TempDir Path empty) throws IOException {
        BridgeState first;
        try (UnloadedKernelModule hidden = UnloadedKernelModule.hide(empty, "vport_vxlan")) {
            ensure(plan(BridgeType.VXLAN, 1376));

            first = ensure(PLAN);

            assertThat(first.type()).as("%s", hidden).isEqualTo(BridgeType.BRIDGED_FASTDP);
            assertThat(links()).contains("vxlan-6784").doesNotContain(DeviceNames.TUNNEL_PARENT);
        }
        Set<LinkIndex> before = indexes();
        assertThat(ensure(PLAN)).as("after the module has returned").isEqualTo(first);
        assertThat(indexes()).isEqualTo(before);
    }

    @Test
    void tunnelsGetTheUdpPortOfADeletedDatapath() throws IOException {
        DatapathIndex datapath = ensure(PLAN).openvswitch().orElseThrow().index();
        try (OdpClient odp = OdpClient.open(node.kernel())) {
            odp.datapaths().delete(datapath);
        }

        assertThat(ensure(plan(BridgeType.VXLAN, 1376)).type()).isEqualTo(BridgeType.VXLAN);

        assertThat(links())
                .containsExactlyInAnyOrder("lo", "weave", DeviceNames.ROUTER_PORT, DeviceNames.TUNNEL_PARENT);
    }

    @Test
    void theVxlanVportIsNotAContainersVport() throws IOException {
        DatapathState datapath =
                ensure(plan(BridgeType.FASTDP, 1376)).openvswitch().orElseThrow();

        assertThat(datapath.access()).isEqualTo(new ContainerPorts.Direct(ImmutableSet.of(VportNumber.LOCAL)));
    }

    @Test
    void aKernelWithoutVxlanUsesSleeve(@TempDir Path empty) throws IOException {
        try (UnloadedKernelModule hidden = UnloadedKernelModule.hide(empty, "vport_vxlan", "vxlan")) {
            BridgeState state = ensure(PLAN);

            assertThat(state.type()).as("%s", hidden).isEqualTo(BridgeType.BRIDGE);
            assertThat(SkipReason.describe(state.skipped())).contains("load the module vxlan");
            assertThat(state.skipped())
                    .map(SkipReason::code)
                    .containsExactly(Code.OPENVSWITCH_LACKS_VXLAN, Code.VXLAN_MISSING);
            assertThat(links()).containsExactlyInAnyOrder("lo", "weave", DeviceNames.ROUTER_PORT, DeviceNames.CAPTURE);
        }
    }

    @Test
    void tunnelsThatCouldNotRelayAreMadeOnlyOnRequest(@TempDir Path empty) throws IOException {
        try (UnloadedKernelModule hidden =
                UnloadedKernelModule.hide(empty, "vport_vxlan", "openvswitch", "act_mirred")) {
            BridgeState chosen = ensure(PLAN);

            assertThat(chosen.type()).as("%s", hidden).isEqualTo(BridgeType.BRIDGE);
            assertThat(chosen.skipped())
                    .map(SkipReason::code)
                    .containsExactly(Code.OPENVSWITCH_MISSING, Code.TC_REDIRECT_MISSING);
            assertThat(SkipReason.describe(chosen.skipped())).contains("VXLAN devices could not relay");
            assertThat(ensure(plan(BridgeType.VXLAN, 1376)).type()).isEqualTo(BridgeType.VXLAN);
        }
    }

    @Test
    void theDatapathGoesWhereItIsNotWanted() throws IOException {
        try (Pods pods = new Pods()) {
            ensure(PLAN);
            Link pod = attach(pods.start());

            BridgeState plain = ensure(PLAIN);

            assertThat(plain.type()).isEqualTo(BridgeType.BRIDGE);
            assertThat(links())
                    .containsExactlyInAnyOrder("lo", "weave", DeviceNames.ROUTER_PORT, DeviceNames.CAPTURE, pod.name());
            assertPluggedIn(pod);
            assertThat(link(DeviceNames.ROUTER_PORT).details().peer()).contains(plain.capture());
            assertThat(sysctl("ipv4/conf/vethwe-pcap/arp_ignore")).contains("8");
        }
    }

    @Test
    void aTypeDoesNotChangeUnderAnAgent() throws IOException {
        ensure(PLAN);
        Set<LinkIndex> before = indexes();
        try (ServerSocket agent = node.call(() -> new ServerSocket(6783))) {
            assertThat(agent.isBound()).isTrue();
            assertThatThrownBy(() -> ensure(PLAIN))
                    .isInstanceOf(BridgeException.class)
                    .hasMessageContaining("TCP port 6783 is in use");
        }

        assertThat(indexes()).isEqualTo(before);
    }

    @Thorough
    @ParameterizedTest
    @CsvSource({"BRIDGED_FASTDP, BRIDGE", "BRIDGE, BRIDGED_FASTDP", "BRIDGED_FASTDP, FASTDP", "FASTDP, BRIDGED_FASTDP"})
    void aChangeOfTypeThatBreaksOffIsFinishedLater(BridgeType before, BridgeType wanted) throws IOException {
        BridgePlan from = plan(before, 1376);
        BridgePlan to = plan(wanted, 1376);
        ensure(to);
        List<String> complete = links();
        int failures = 0;
        boolean failed = true;
        while (failed) {
            ensure(from);
            FailingKernel kernel = new FailingKernel(NetlinkKernel.host(), ++failures);
            try {
                node.call(() -> DataPathSelector.of(kernel).select(to));
                failed = kernel.hasFailed();
            } catch (BridgeException e) {
                assertThat(e).hasMessageContaining("ENOMEM").hasMessageNotContaining("\n");
            }
            assertThat(ensure(to).type()).isEqualTo(wanted);
            assertThat(links()).as("after failure %s", failures).containsExactlyInAnyOrderElementsOf(complete);
        }
        assertThat(failures).isGreaterThan(10);
    }

    @Test
    void aDatapathAloneGetsItsBridgeBack() throws IOException {
        ensure(PLAN);
        route.links().delete(link("weave").index());

        assertThat(ensure(PLAN).type()).isEqualTo(BridgeType.BRIDGED_FASTDP);
        assertThat(link("vethwe-bridge").master()).contains(link("weave").index());
    }

    @Test
    void whereverItFailsNothingIsLeft() throws IOException {
        List<String> before = links();
        int failures = 0;
        boolean succeeded = false;
        while (!succeeded) {
            FailingKernel kernel = new FailingKernel(NetlinkKernel.host(), failures + 1);
            try {
                node.call(() -> DataPathSelector.of(kernel).select(PLAN));
                succeeded = !kernel.hasFailed();
                if (!succeeded) {
                    // A probe failed that set-up can do without.
                    failures++;
                    reset();
                }
            } catch (BridgeException e) {
                failures++;
                assertThat(e).hasMessageContaining("ENOMEM").hasMessageNotContaining("\n");
                assertThat(links())
                        .as("after failure %s: %s", failures, e.getMessage())
                        .isEqualTo(before);
            }
        }
        assertThat(failures).isGreaterThan(20);
    }

    @Test
    void furtherVxlanPortsAreMadeAndFoundAgain() throws IOException {
        DatapathIndex datapath = ensure(PLAN).openvswitch().orElseThrow().index();

        VportNumber made =
                node.call(() -> new VportAdder(NetlinkKernel.host(), datapath, UpcallReceiver.NONE).ensureVxlan(7784));
        VportNumber again =
                node.call(() -> new VportAdder(NetlinkKernel.host(), datapath, UpcallReceiver.NONE).ensureVxlan(7784));

        assertThat(again).isEqualTo(made);
        assertThat(ensure(PLAN).openvswitch().orElseThrow().vxlanVports())
                .containsEntry(7784, made)
                .containsOnlyKeys(6784, 7784);
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void resetRemovesAllOfOursAndNothingElse(BridgeType type) throws IOException {
        route.links().create(LinkSpec.bridge("foreign"));
        route.links().create(LinkSpec.veth("eth7", LinkSpec.peer("eth7-p")));
        List<String> before = links();
        ensure(plan(type, 1376));
        try (Pods pods = new Pods()) {
            attach(pods.start());

            List<String> removed = reset();

            assertThat(removed).contains("weave");
            assertThat(links()).isEqualTo(before);
            assertThat(reset()).isEmpty();
        }
        assertThat(node.call(() -> DataPathSelector.of(NetlinkKernel.host()).detect("weave", "datapath")))
                .isEqualTo(BridgeType.NONE);
    }

    @Test
    void resetRemovesWhatIsInconsistent() throws IOException {
        Set<String> before = Set.copyOf(links());
        ensure(PLAN);
        route.links().delete(link("weave").index());

        reset();

        assertThat(Set.copyOf(links())).isEqualTo(before);
        assertThat(ensure(PLAN).type()).isEqualTo(BridgeType.BRIDGED_FASTDP);
    }

    /** Processes in network namespaces of their own. */
    static final class Pods implements AutoCloseable {
        private final List<Process> processes = new java.util.ArrayList<>();

        long start() throws IOException {
            Process process = new ProcessBuilder("unshare", "--net", "sleep", "60").start();
            processes.add(process);
            Path its = Path.of("/proc/" + process.pid() + "/ns/net");
            String own = Files.readSymbolicLink(Path.of("/proc/self/ns/net")).toString();
            long deadline = System.nanoTime() + Duration.ofSeconds(10).toNanos();
            while (Files.readSymbolicLink(its).toString().equals(own) && System.nanoTime() < deadline) {
                Thread.onSpinWait();
            }
            return process.pid();
        }

        @Override
        public void close() {
            processes.forEach(Process::destroyForcibly);
        }
    }
}
