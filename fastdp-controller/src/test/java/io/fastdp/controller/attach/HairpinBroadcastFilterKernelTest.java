package io.fastdp.controller.attach;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.KernelFeature;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NativeMemory;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.TestNamespace;
import io.fastdp.netlink.packet.FrameBatch;
import io.fastdp.netlink.packet.FrameQueue;
import io.fastdp.netlink.packet.FrameSocket;
import io.fastdp.netlink.packet.PacketPoll;
import io.fastdp.netlink.route.BridgePortOption;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.LinkSpec;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Sends frames through a bridge of the running kernel. */
@Timeout(120)
class HairpinBroadcastFilterKernelTest {
    /** IEEE 802 local experimental EtherType: nothing in the kernel answers. */
    private static final short EXPERIMENTAL = (short) 0x88b5;

    private static final long BROADCAST = 0xffff_ffff_ffffL;
    private static final long UNKNOWN = 0x0200_0000_0001L;

    @Test
    void aBridgeInHairpinModeSendsBackAllButGroups() throws IOException {
        KernelFeature.NFTABLES_BRIDGE.require();
        try (TestNamespace host = TestNamespace.create();
                NetworkNamespace pod = NetworkNamespace.create();
                PortFilter filter = HairpinBroadcastFilter.open(host.kernel())) {
            LinkIndex port = plug(host, pod);
            LinkIndex inPod = start(pod.kernel(), "eth0");
            try (FrameSocket socket = pod.call(() -> FrameSocket.open(inPod, "eth0", 1 << 20))) {
                sentBack(socket, 0); // a bridge notices with a delay that the other end of its port is up
                assertThat(sentBack(socket, 10)).containsExactly(10, 11);

                filter.listed(List.of(onPort(port)));
                assertThat(sentBack(socket, 20)).containsExactly(21);
            }
        }
    }

    private static LinkIndex plug(TestNamespace host, NetworkNamespace pod) throws IOException {
        try (RouteNetlink route = RouteNetlink.open(host.kernel())) {
            route.links().create(LinkSpec.bridge("bridge"));
            route.links()
                    .create(LinkSpec.veth("port", LinkSpec.peer("eth0").inNamespace(pod))
                            .withMaster(start(host.kernel(), "bridge")));
            LinkIndex port = start(host.kernel(), "port");
            route.links().setPortOptions(port, Map.of(BridgePortOption.HAIRPIN, true));
            return port;
        }
    }

    private static LinkIndex start(NetlinkKernel kernel, String name) throws IOException {
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            LinkIndex link = route.links().get(name).map(Link::index).orElseThrow();
            route.links().setUp(link);
            return link;
        }
    }

    /** Sends a broadcast with a number, and a frame to an unknown address with the next, until the latter comes back. */
    private static Set<Integer> sentBack(FrameSocket socket, int number) throws IOException {
        Set<Integer> numbers = new TreeSet<>();
        FrameBatch batch = new FrameBatch(8);
        try (PacketPoll poll = PacketPoll.open(socket)) {
            while (!numbers.contains(number + 1)) {
                send(socket, number, BROADCAST);
                send(socket, number + 1, UNKNOWN);
                poll.await(10);
                socket.receive(batch);
                for (int frame = 0; frame < batch.count(); frame++) {
                    ByteBuffer bytes = batch.memory().bytes();
                    if (bytes.getShort(batch.offset(frame) + 12) == EXPERIMENTAL) {
                        numbers.add(bytes.getInt(batch.offset(frame) + 14));
                    }
                }
            }
        }
        numbers.removeIf(each -> each < number); // late ones
        return numbers;
    }

    private static void send(FrameSocket socket, int number, long destination) throws IOException {
        NativeMemory memory = NativeMemory.ofNetworkOrder(60);
        memory.bytes().putLong(0, destination << 16).putInt(8, 3).putShort(6, (short) 0x0200);
        memory.bytes().putShort(12, EXPERIMENTAL).putInt(14, number);
        FrameQueue queue = new FrameQueue(1);
        queue.add(memory, 0, 60);
        socket.send(queue);
    }

    private static Attachment onPort(LinkIndex port) {
        return new Attachment(
                "port",
                port,
                MacAddress.of(2),
                Set.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }
}
