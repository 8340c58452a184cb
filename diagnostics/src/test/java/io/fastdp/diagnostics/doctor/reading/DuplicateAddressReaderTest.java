package io.fastdp.diagnostics.doctor.reading;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.attach.PodInterfaceSnapshot;
import io.fastdp.diagnostics.testing.FakeNode;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkSpec;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DuplicateAddressReaderTest {
    private static final MacAddress MAC = MacAddress.parse("02:00:00:00:00:09");

    private FakeNode node;

    @BeforeEach
    void createNode() throws IOException {
        node = new FakeNode();
    }

    private static List<NodeReadings.Duplicate> read(NetlinkKernel kernel, String... owners) throws IOException {
        List<PodInterfaceSnapshot> pods = Stream.of(owners)
                .map(owner -> new PodInterfaceSnapshot(
                        "vethwepl" + owner,
                        owner,
                        "eth0",
                        true,
                        1450,
                        Set.of(IpPrefix.parse("10.32.0.9/12")),
                        List.of(),
                        0,
                        0))
                .toList();
        return DuplicateAddressReader.read(kernel, "weave", pods, mac -> Optional.of("node02"));
    }

    @Test
    void twoLocalPodsWithOneAddressAreNamed() throws IOException {
        assertThat(read(node.kernel, "web", "db"))
                .containsExactly(new NodeReadings.Duplicate("10.32.0.9", "db", "by web"));
    }

    @Test
    void addressThatAnotherNodeAnnouncesIsNamedWithThatNode() throws IOException {
        node.announce("10.32.0.9", MAC, "vethwe-bridge");

        assertThat(read(node.kernel, "web"))
                .containsExactly(new NodeReadings.Duplicate("10.32.0.9", "web", "at node02 (" + MAC + ")"));
    }

    @Test
    void neighbourEntryOfTheLocalPodIsNoDuplicate() throws IOException {
        node.create(LinkSpec.veth("vethweplweb", LinkSpec.peer("inner")).withMaster(node.bridge));
        node.announce("10.32.0.9", MAC, "vethweplweb");

        assertThat(read(node.kernel, "web")).isEmpty();
    }

    @Test
    void failedRequestDoesNotHideADuplicate() throws IOException {
        node.announce("10.32.0.9", MAC, "vethwe-bridge");

        node.assertEachFailureIsReported(kernel -> read(kernel, "web"));
    }
}
