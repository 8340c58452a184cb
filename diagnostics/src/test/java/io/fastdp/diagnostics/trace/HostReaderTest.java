package io.fastdp.diagnostics.trace;

import static com.google.common.net.InetAddresses.forString;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.diagnostics.testing.FakeNode;
import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.Neighbour;
import io.fastdp.odp.Action;
import io.fastdp.odp.FlowMatch;
import io.fastdp.odp.FlowPut;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.VportNumber;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HostReaderTest {
    private static final MacAddress MAC = MacAddress.parse("02:00:00:00:00:09");

    private FakeNode node;

    @BeforeEach
    void createNode() throws IOException {
        node = new FakeNode();
    }

    private static TraceContext.Host read(NetlinkKernel kernel, String target) throws IOException {
        try (HostReader reader = new HostReader(kernel, FakeNode.NAMES)) {
            return reader.host(
                    "node01",
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    forString(target),
                    forString(target),
                    Optional.empty());
        }
    }

    private void addIpv4FlowTo(MacAddress mac) throws IOException {
        node.kernel.routeAllBy(node.bridge, Optional.empty());
        FlowMatch match = FlowMatch.builder()
                .inPort(node.fromBridge)
                .ethernet(MacAddress.ZERO, MacAddress.ZERO, mac, MacAddress.BROADCAST)
                .etherType(EtherTypes.IPV4)
                .build();
        try (OdpClient odp = OdpClient.open(node.ovs)) {
            assertThat(odp.flows()
                            .put(
                                    node.datapath,
                                    List.of(FlowPut.of(match, List.of(new Action.Output(new VportNumber(0)))))))
                    .isEmpty();
        }
    }

    @Test
    void remoteContainerHasAPortAndAFlow() throws IOException {
        node.announce("10.32.0.9", MAC, "vethwe-bridge");
        addIpv4FlowTo(MAC);

        TraceContext.Host host = read(node.kernel, "10.32.0.9");

        assertThat(host.ports()).containsEntry(MAC, "vethwe-bridge");
        assertThat(host.flow().orElseThrow().outputs()).containsExactly("datapath");
        assertThat(host.own()).containsExactlyInAnyOrder(forString("10.32.0.1"), forString("192.0.2.1"));
    }

    @Test
    void flowOfAnotherAddressOrIpVersionDoesNotMatch() throws IOException {
        node.announce("fd00::9", MAC, "vethwe-bridge");
        node.announce("10.32.0.8", MacAddress.of(8), "vethwe-bridge");
        addIpv4FlowTo(MAC);

        assertThat(read(node.kernel, "fd00::9").flow()).isEmpty();
        assertThat(read(node.kernel, "10.32.0.8").flow()).isEmpty();
    }

    @Test
    void nextHopToAnotherNetworkIsTheGateway() throws IOException {
        node.kernel.routeAllBy(node.uplink, Optional.of(forString("192.0.2.254")));
        node.route.neighbours().put(Neighbour.permanent(node.uplink, forString("192.0.2.254"), MAC, 0));

        TraceContext.Hop hop = read(node.kernel, "198.51.100.7").hop().orElseThrow();

        assertThat(hop.device()).isEqualTo("eth0");
        assertThat(hop.address()).isEqualTo(forString("192.0.2.254"));
        assertThat(hop.mac()).contains(MAC);
    }

    @Test
    void unreachableDestinationHasAFaultAndNoNextHop() throws IOException {
        TraceContext.Host host = read(node.kernel, "198.51.100.7");

        assertThat(host.hop()).isEmpty();
        assertThat(host.refusal().orElseThrow().what()).contains("no route");
    }

    @Test
    void failedRequestIsNotMistakenForAMissingRouteOrFlow() throws IOException {
        node.announce("10.32.0.9", MAC, "vethwe-bridge");
        addIpv4FlowTo(MAC);

        node.assertEachFailureIsReported(kernel -> read(kernel, "10.32.0.9"));
    }
}
