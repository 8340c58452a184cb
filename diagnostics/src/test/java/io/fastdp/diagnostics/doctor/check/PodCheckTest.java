package io.fastdp.diagnostics.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.attach.PodInterfaceSnapshot;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.HostFiles;
import io.fastdp.diagnostics.host.CniDirectories;
import io.fastdp.diagnostics.packetpath.LinuxDistribution;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PodCheckTest {
    @Test
    void wrongChecksumsIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.pod = pod(true, 1450, true, 400)))
                .contains("pod default/web drops TCP segments with bad checksums");
    }

    @Test
    void interfaceSetDownIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.pod = pod(false, 1450, true, 0)))
                .contains("eth0 in pod default/web is down");
    }

    @Test
    void missingRouteIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.pod = pod(true, 1450, false, 0)))
                .contains("eth0 in pod default/web has an address, but no route");
    }

    @Test
    void wrongMtuIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.pod = pod(true, 1500, true, 0)))
                .contains("has an MTU of 1500, more than the 1450");
    }

    @Test
    void podWithoutInterfaceIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.files = new HostFiles(
                        "/weavedb/weave",
                        Optional.empty(),
                        1L << 30,
                        List.of("10-weave.conflist"),
                        Optional.of("10-weave.conflist"),
                        Map.of("cni-1", Instant.EPOCH),
                        LinuxDistribution.UNKNOWN,
                        CniDirectories.USUAL)))
                .contains("the container of network namespace cni-1 has no interface");
    }

    private static PodInterfaceSnapshot pod(boolean up, int mtu, boolean routed, long broken) {
        return new PodInterfaceSnapshot(
                "vethweplabcdefg",
                "pod default/web",
                "eth0",
                up,
                mtu,
                Set.of(SimulatedReadings.prefix("10.32.0.2/12")),
                routed ? List.of(SimulatedReadings.prefix("10.32.0.0/12")) : List.of(),
                5000,
                broken);
    }
}
