package io.fastdp.diagnostics.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.device.BridgeFeature;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DeviceCheckTest {
    @Test
    void devicesThatWereNotSeenAreNotMissing() {
        SimulatedReadings node = new SimulatedReadings();
        node.links.clear();
        node.vports = Optional.empty();

        assertThat(node.findings()).isEmpty();
    }

    @Test
    void missingBridgeIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.remove("weave"))).contains("the bridge weave is missing");
    }

    @Test
    void bridgeSetDownIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.setDown("weave"))).contains("weave is down");
    }

    @Test
    void bridgeWithoutAFreePortIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> IntStream.range(100, 100 + 1021)
                        .forEach(index -> node.links.add(SimulatedReadings.link(
                                index,
                                "vethwepl" + index,
                                "veth",
                                3,
                                node.links.get(0).flags())))))
                .contains("the bridge weave has no free port");
    }

    @Test
    void missingVethIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.remove("vethwe-bridge")))
                .contains("vethwe-bridge is missing");
    }

    @Test
    void vethOffTheBridgeIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.release("vethwe-bridge")))
                .contains("vethwe-bridge is not attached to the bridge");
    }

    @Test
    void portOfPodOffTheBridgeIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.release("vethweplabcdefg")))
                .contains("vethweplabcdefg is not attached to the bridge");
    }

    @Test
    void missingVxlanVportIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(
                        node -> node.vports = Optional.of(Set.of("datapath", "vethwe-datapath", "vethwe-sleeve"))))
                .contains("the VXLAN vport was removed");
    }

    @Test
    void vxlanVportSetDownIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.setDown("vxlan-6784")))
                .contains("vxlan-6784 is down: traffic to other nodes uses sleeve");
    }

    @Test
    void missingVportIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(
                        node -> node.vports = Optional.of(Set.of("datapath", "vethwe-sleeve", "vxlan-6784"))))
                .contains("vport vethwe-datapath was removed");
    }

    @Test
    void missingDatapathIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.vports = Optional.empty()))
                .contains("the datapath datapath is missing");
    }

    @Test
    void removedFlowsIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.flows = 0)).contains("the datapath has no flows");
    }

    @Test
    void removedNeighboursIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.lostNeighbours = List.of("10.32.2.1")))
                .contains("another program removed 1 neighbour entries");
    }

    @Test
    void managerOfOurDevicesIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.managers = Map.of("weave", "NetworkManager")))
                .contains("NetworkManager manages weave");
    }

    @Test
    void managerIsNamedOnceForAllDevicesAndBeforeWhatItChanges() {
        assertThat(SimulatedReadings.firstAfter(node -> {
                    node.managers = Map.of("vethwe-bridge", "systemd-networkd", "weave", "systemd-networkd");
                    node.release("vethwe-bridge");
                }))
                .contains("systemd-networkd manages weave and 1 more");
    }

    @Test
    void snoopingIsReported() {
        assertThat(SimulatedReadings.firstAfter(node -> node.features = List.of(BridgeFeature.SNOOPING)))
                .contains("IGMP and MLD snooping is enabled on the bridge weave");
    }

    @Test
    void devicesThatCarryNothingAreNoFault() {
        SimulatedReadings node = new SimulatedReadings();
        node.links.add(SimulatedReadings.link(20, "vethwepg1234567", "veth", 0, 0));
        node.links.add(SimulatedReadings.link(21, "vethwepl1234567", "veth", 0, 0));
        node.links.add(SimulatedReadings.link(22, "vethwe-probe", "vxlan", 0, 0));
        node.links.add(SimulatedReadings.link(23, "vethwedu", "dummy", 0, 0));

        assertThat(node.findings()).isEmpty();
    }
}
