package io.fastdp.controller.neighbour;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.device.TestNode;
import io.fastdp.netlink.MessageFlags;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.testing.RecordingTransport;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A container announces its address, on the real kernel. */
class NeighbourRelayKernelTest {
    /** Of {@code nlmsghdr}. */
    private static final int FLAGS_OFFSET = 6;

    private final List<RecordingTransport> sockets = new CopyOnWriteArrayList<>();
    private final LinkedBlockingQueue<String> announced = new LinkedBlockingQueue<>();
    private TestNode node;

    @BeforeEach
    void start() throws IOException {
        node = new TestNode();
    }

    @AfterEach
    void stop() {
        if (node != null) {
            node.close();
        }
    }

    /** Dumps would be slow, with thousands of neighbours and a hundred announcements a second. */
    @Test
    void anAnnouncementIsRecognisedAsLocalWithoutADump() throws Exception {
        long container = node.container();
        Attachment attachment =
                node.namespace.call(() -> node.attacher().attach(TestNode.request(container, "10.32.0.5/12")));
        NetlinkKernel recording = RecordingTransport.around(node.kernel(), sockets::add);

        try (NeighbourRelay relay = node.namespace.call(() -> NeighbourRelay.start(
                recording,
                node.link("weave").index(),
                "weave",
                true,
                new PeerPorts(Optional.of(node.link(DeviceNames.ROUTER_PORT).index())),
                (address, mac, local) -> announced.add(address.getHostAddress() + " " + mac + " " + local)))) {
            assertThat(relay).isNotNull();
            // Makes its kernel announce all addresses.
            String[] command = {
                "nsenter", "-t", "" + container, "-n", "ip", "link", "set", "ethwe", "address", "" + attachment.mac()
            };
            assertThat(new ProcessBuilder(command).inheritIO().start().waitFor())
                    .isZero();

            assertThat(announced.poll(30, TimeUnit.SECONDS)).isEqualTo("10.32.0.5 " + attachment.mac() + " true");
        }

        assertThat(sockets)
                .flatExtracting(RecordingTransport::sent)
                .isNotEmpty()
                .noneMatch(request ->
                        (request.getShort(FLAGS_OFFSET) & MessageFlags.NLM_F_DUMP) == MessageFlags.NLM_F_DUMP);
    }
}
