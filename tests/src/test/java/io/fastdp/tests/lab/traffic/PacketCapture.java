package io.fastdp.tests.lab.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.packet.FrameBatch;
import io.fastdp.netlink.packet.FrameSocket;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Captures the IP packets that arrive on some interfaces. Unlike {@code tcpdump}, it is ready as soon as it is open, and
 * it fails instead of missing a packet.
 */
public final class PacketCapture implements AutoCloseable {
    private static final int BUFFER = 16 << 20;
    /** Shared by all captures, because its native memory is large. Only the test's thread captures. */
    private static final FrameBatch BATCH = new FrameBatch(16);

    private final Map<String, FrameSocket> sockets = new LinkedHashMap<>();
    private final List<CapturedPacket> packets = new ArrayList<>();

    private PacketCapture(Path namespace, List<String> links) {
        try (NetworkNamespace opened = NetworkNamespace.ofPath(namespace);
                RouteNetlink route = RouteNetlink.open(opened.kernel())) {
            for (String link : links) {
                LinkIndex index = route.links().get(link).orElseThrow().index();
                sockets.put(link, opened.call(() -> FrameSocket.openForHost(index, link, BUFFER)));
            }
        } catch (IOException e) {
            close();
            throw new UncheckedIOException(e);
        }
    }

    /** Captures what the nodes send to the lab's switch, including what the switch then drops. */
    public static PacketCapture onSwitch(Lab lab) {
        return new PacketCapture(
                Path.of("/proc/thread-self/ns/net"),
                lab.nodes().stream().map(Node::underlayPort).toList());
    }

    /** Returns what the nodes send to the lab's switch while the action runs. */
    public static List<CapturedPacket> onSwitch(Lab lab, Runnable action) {
        try (PacketCapture capture = onSwitch(lab)) {
            action.run();
            return capture.packets();
        }
    }

    /** Captures what a pod receives. */
    public static PacketCapture in(TestPod pod) {
        return new PacketCapture(pod.namespace(), List.of(pod.device()));
    }

    /** Returns all packets since the capture was opened. */
    public List<CapturedPacket> packets() {
        try {
            for (Map.Entry<String, FrameSocket> each : sockets.entrySet()) {
                while (each.getValue().receive(BATCH)) {
                    for (int i = 0; i < BATCH.count(); i++) {
                        ByteBuffer frame = BATCH.memory().bytes().slice(BATCH.offset(i), BATCH.length(i));
                        CapturedPacket.parse(each.getKey(), frame, false).ifPresent(packets::add);
                    }
                }
                assertThat(each.getValue().drops())
                        .as("frames that the capture on %s has missed", each.getKey())
                        .isZero();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return List.copyOf(packets);
    }

    /** Waits until such a packet has arrived. */
    public void await(String what, Predicate<CapturedPacket> wanted) {
        Await.until(
                what,
                Lab.COMMAND_LIMIT,
                packets::toString,
                () -> packets().stream().anyMatch(wanted));
    }

    @Override
    public void close() {
        sockets.values().forEach(FrameSocket::close);
    }
}
