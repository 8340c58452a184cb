package io.fastdp.controller.attach;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.device.TestNode;
import io.fastdp.ipam.address.Cidr;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Runs on the real kernel, in namespaces of its own. */
class GatewayRecordsKernelTest {
    private static final Cidr HOST = Cidr.parse("10.32.0.1/12");
    private static final Cidr OTHER = Cidr.parse("10.32.0.2/12");

    @Test
    void recordFollowsTheBridgesAddressAndKeepsTheRestOfTheAlias() throws IOException {
        try (TestNode node = new TestNode()) {
            Attachment made = attachBehind(node, HOST);
            GatewayRecords records = node.attacher().bridgeAddresses().gatewayRecords();
            assertThat(records.all()).containsExactly(HOST);

            records.replace(HOST, Optional.of(OTHER));
            records.replace(HOST, Optional.empty());
            assertThat(records.all()).containsExactly(OTHER);

            records.replace(OTHER, Optional.empty());
            assertThat(node.link(made.hostLink()).alias()).contains("fastdp:one");
        }
    }

    @Test
    void gatewayThatIsNotTheHostIsNotRecorded() throws IOException {
        try (TestNode node = new TestNode()) {
            attachBehind(node, OTHER);

            assertThat(node.attacher().bridgeAddresses().gatewayRecords().all()).isEmpty();
        }
    }

    private static Attachment attachBehind(TestNode node, Cidr gateway) throws IOException {
        InterfaceRequest plain = TestNode.request(node.container(), "10.32.0.5/12");
        InterfaceOptions options = new InterfaceOptions(true, OptionalInt.empty(), List.of(), List.of(PodRoute.DEFAULT))
                .via(gateway.address());
        return node.namespace.call(() -> {
            node.attacher().bridgeAddresses().expose(HOST.prefix());
            return node.attacher()
                    .attach(new InterfaceRequest(
                            plain.container(),
                            plain.namespace(),
                            plain.addresses(),
                            plain.interfaceName(),
                            Optional.of("one"),
                            options));
        });
    }
}
