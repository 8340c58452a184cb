package io.fastdp.diagnostics.doctor.reading;

import static com.google.common.net.InetAddresses.forString;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.diagnostics.host.CniDirectories;
import io.fastdp.diagnostics.testing.FakeNode;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.Neighbour;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DeviceReaderTest {
    private static final MacAddress MAC = MacAddress.parse("02:00:00:00:00:09");

    private FakeNode node;

    @BeforeEach
    void createNode() throws IOException {
        node = new FakeNode();
    }

    private static final DoctorFileReader FILES = new DoctorFileReader(Path.of("/nonexistent"), CniDirectories.USUAL);

    private static NodeReadings.Devices read(NetlinkKernel kernel) throws IOException {
        return new DeviceReader(kernel, FakeNode.NAMES, false).read(FILES);
    }

    @Test
    void readsTheBridgesAddressesAndTheVports() throws IOException {
        NodeReadings.Devices devices = read(node.kernel);

        assertThat(devices.addresses()).containsExactly(Cidr.parse("10.32.0.1/12"));
        assertThat(devices.vports()).contains(Set.of("datapath", "vethwe-datapath"));
    }

    @Test
    void kernelWithoutOpenvswitchStillHasItsLinks() throws IOException {
        node.ovs.unloadModule();
        NodeReadings.Devices devices = read(node.kernel);

        assertThat(devices.vports()).isEmpty();
        assertThat(devices.link("weave")).isPresent();
    }

    @Test
    void onlyDynamicIpv4NeighboursCountTowardsTheLimit() throws IOException {
        int reachable = 2;
        node.announce("10.32.0.9", MAC, "vethwe-bridge");
        for (String address : List.of("192.0.2.2", "2001:db8::2")) {
            node.route.neighbours().put(new Neighbour(node.uplink, forString(address), Optional.of(MAC), reachable, 0));
        }
        DeviceReader reader = new DeviceReader(node.kernel, FakeNode.NAMES, false);

        reader.read(FILES);

        assertThat(reader.neighbours()).isEqualTo(1);
    }

    @Test
    void failedRequestIsNotMistakenForAMissingDevice() throws IOException {
        node.assertEachFailureIsReported(DeviceReaderTest::read);
    }
}
