package io.fastdp.controller.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.controller.attach.Attacher;
import io.fastdp.controller.attach.GuestPort;
import io.fastdp.controller.datapath.BridgePlan;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.controller.datapath.selection.DataPathSelector;
import io.fastdp.controller.device.BridgeType;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.device.RepairBackoff;
import io.fastdp.controller.device.TestNode;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.KernelAccess;
import io.fastdp.netlink.KernelFeature;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.route.BridgeOption;
import io.fastdp.netlink.route.BridgePortOption;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.LinkSpec;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A host without a datapath whose devices another program changes, on the real kernel. */
public class DeviceKeeperKernelTest {
    private static final BridgePlan PLAN = plan(1400);

    private final AtomicInteger restarts = new AtomicInteger();
    private Duration now = Duration.ofMinutes(1);
    private Runnable meanwhile = () -> {};
    private NetworkNamespace host;
    private RouteNetlink route;
    private DeviceReconciler keeper;

    @BeforeEach
    void start() throws IOException {
        KernelAccess.requireRoot();
        host = NetworkNamespace.create();
        route = RouteNetlink.open(host.kernel());
        keeper = keeper();
        look();
    }

    private static BridgePlan plan(int mtu) {
        return new BridgePlan(BridgeType.BRIDGE, "weave", "datapath", MacAddress.parse("00:00:00:00:00:01"), mtu, 6784);
    }

    private DeviceReconciler keeper() throws IOException {
        DataPathSelector setup = DataPathSelector.of(host.kernel());
        BridgeState made = host.call(() -> setup.select(PLAN));
        RepairBackoff mending = new RepairBackoff(() -> {
            meanwhile.run();
            return now;
        });
        return new DeviceReconciler(setup, route, () -> PLAN, made, mending, restarts::incrementAndGet);
    }

    @AfterEach
    void stop() {
        if (host != null) {
            route.close();
            host.close();
        }
    }

    private boolean look() throws IOException {
        return host.call(() -> keeper.check());
    }

    private Link link(String name) throws IOException {
        return route.links().get(name).orElseThrow();
    }

    private void setHairpin() throws IOException {
        route.links().setPortOptions(link(DeviceNames.ROUTER_PORT).index(), Map.of(BridgePortOption.HAIRPIN, true));
    }

    private boolean isHairpin() throws IOException {
        return link(DeviceNames.ROUTER_PORT).details().port().orElseThrow().has(BridgePortOption.HAIRPIN);
    }

    @Test
    void hairpinModeFromBeforeIsEnded() throws IOException {
        setHairpin();
        DeviceReconciler next = keeper();

        host.call(() -> next.check());

        assertThat(isHairpin()).isFalse();
        assertThat(next.problem()).isEmpty();
    }

    @Test
    void thereIsTroubleOnlyWhileContainersAreCutOff() throws IOException {
        for (int i = 0; i < RepairBackoff.IMMEDIATE_REPAIRS; i++) {
            setHairpin();
            assertThat(look()).isTrue();
            assertThat(isHairpin()).isFalse();
        }
        setHairpin();

        assertThat(look()).as("a port that is changed repeatedly").isFalse();
        assertThat(keeper.problem()).as("frames pass it").isEmpty();
        route.links().setDown(link(DeviceNames.ROUTER_PORT).index());
        assertThat(look()).isFalse();
        assertThat(keeper.problem()).contains("another program changed vethwe-bridge");

        now = now.plusSeconds(10);
        assertThat(look()).isTrue();
        assertThat(keeper.problem()).isEmpty();
        assertThat(isHairpin()).isFalse();
        assertThat(restarts).hasValue(0);
    }

    @Test
    void aChangeDuringARepairIsRepairedNextTime() throws IOException {
        LinkIndex bridge = link("weave").index();
        meanwhile = () -> assertThatCode(() -> route.links().setDown(bridge)).doesNotThrowAnyException();
        route.links().setDown(bridge);
        look();

        meanwhile = () -> {};

        assertThat(link("weave").isUp()).isFalse();
        assertThat(look()).isTrue();
        assertThat(link("weave").isUp()).isTrue();
    }

    @Test
    void aDeviceThatIsGoneMakesTheAgentBeginAgain() throws IOException {
        route.links().delete(DeviceNames.CAPTURE);

        assertThat(look()).isFalse();

        assertThat(restarts).hasValue(1);
        assertThat(keeper.isStopped()).isTrue();
        assertThat(keeper.problem()).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"weave", DeviceNames.CAPTURE})
    void deviceDeletedBeforeTheFirstCheckRestartsTheAgent(String name) throws IOException {
        keeper = keeper();
        route.links().delete(name);

        look();

        assertThat(restarts).hasValue(1);
    }

    @Test
    void portDetachedBeforeTheFirstCheckIsAttachedOnce() throws IOException {
        keeper = keeper();
        route.links().setMaster(link(DeviceNames.ROUTER_PORT).index(), LinkIndex.NONE);

        assertThat(look()).isTrue();

        assertThat(link(DeviceNames.ROUTER_PORT).master())
                .contains(link("weave").index());
        assertThat(look()).isFalse();
    }

    @Test
    void bridgeWithASmallMtuFromBeforeIsAdopted() throws IOException {
        route.links().setMtu(link("weave").index(), 552);

        BridgeState adopted = host.call(() -> DataPathSelector.of(host.kernel()).select(plan(552)));

        assertThat(adopted.bridge()).isEqualTo(link("weave").index());
        assertThat(link("weave").mtu()).isEqualTo(552);
    }

    @Test
    void portThatTheKernelRefusesDoesNotKeepOthersFromBeingRepaired() throws IOException {
        // A bridge cannot be a port of another one.
        route.links().create(LinkSpec.bridge("vethwepl1"));
        route.links().create(LinkSpec.veth("vethwepl2", LinkSpec.peer("inside")));

        assertThatThrownBy(this::look).hasMessageContaining("ELOOP");

        assertThat(link("vethwepl2").master()).contains(link("weave").index());
        assertThat(link("vethwepl2").isUp()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(GuestPort.State.class)
    void reattachedPortGetsItsGuestsForwardingEntryOnlyIfItIsActive(GuestPort.State state) throws IOException {
        MacAddress guest = MacAddress.parse("0a:58:0a:2f:00:05");
        try (TestNode other = new TestNode();
                NetworkNamespace launcher = NetworkNamespace.ofProcess(other.container())) {
            route.links()
                    .create(LinkSpec.veth(
                            "vethwepl1", LinkSpec.peer("eth0").withMac(guest).inNamespace(launcher)));
            route.links().setAlias(link("vethwepl1").index(), "fastdp:vm" + " ".repeat(8) + state.code() + "=" + guest);

            look();

            assertThat(link("vethwepl1").master()).contains(link("weave").index());
            assertThat(route.fdb().get(link("weave").index(), guest).isPresent())
                    .isEqualTo(state == GuestPort.State.ACTIVE);
        }
    }

    private Map<BridgeOption, Boolean> bridgeOptions() throws IOException {
        return route.links().bridgeOptions(link("weave").index());
    }

    private void enable(BridgeOption option) throws IOException {
        if (option == BridgeOption.VLAN_FILTERING) {
            KernelFeature.VLAN_FILTERING.require();
        }
        route.links().setBridgeOptions(link("weave").index(), Map.of(option, true));
        assertThat(bridgeOptions()).containsEntry(option, true);
    }

    @Test
    void aNewBridgeDoesNotSnoop() throws IOException {
        route.links().delete("weave");

        keeper();

        assertThat(bridgeOptions()).isNotEmpty().doesNotContainValue(true);
    }

    @ParameterizedTest
    @EnumSource(BridgeOption.class)
    void filteringIsTurnedOffOnAnAdoptedBridge(BridgeOption option) throws IOException {
        enable(option);

        keeper();

        assertThat(bridgeOptions()).containsEntry(option, false);
    }

    @ParameterizedTest
    @EnumSource(BridgeOption.class)
    void filteringThatAnotherProgramTurnsOnIsTurnedOff(BridgeOption option) throws IOException {
        enable(option);

        look();

        assertThat(bridgeOptions()).containsEntry(option, false);
        assertThat(restarts).hasValue(0);
    }

    @ParameterizedTest
    @EnumSource(names = {"UNICAST_FLOOD", "MULTICAST_FLOOD", "BROADCAST_FLOOD"})
    void anAdoptedPortToOtherNodesFloods(BridgePortOption option) throws IOException {
        route.links().setPortOptions(link(DeviceNames.ROUTER_PORT).index(), Map.of(option, false));

        keeper();

        assertThat(link(DeviceNames.ROUTER_PORT).details().port().orElseThrow().options())
                .containsEntry(option, true);
    }

    @Test
    void hidingTheFirstAddressOfASubnetKeepsTheOthers() throws IOException {
        host.call(() -> Sysctl.write("ipv4/conf/all/promote_secondaries", 0));
        host.call(() -> Sysctl.write("ipv4/conf/weave/promote_secondaries", 0));
        keeper();
        Attacher attacher = new Attacher(route, "weave");
        host.call(() -> attacher.bridgeAddresses()
                        .expose(Cidr.parse("10.32.0.1/12").prefix())
                && attacher.bridgeAddresses().expose(Cidr.parse("10.32.0.2/12").prefix()));

        attacher.bridgeAddresses().hide(Cidr.parse("10.32.0.1/12"));

        assertThat(attacher.bridgeAddresses().all()).containsExactly(IpPrefix.parse("10.32.0.2/12"));
    }
}
