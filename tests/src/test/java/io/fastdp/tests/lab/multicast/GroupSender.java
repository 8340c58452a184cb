package io.fastdp.tests.lab.multicast;

import com.google.common.net.InetAddresses;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.traffic.CapturedPacket;
import io.fastdp.tests.lab.traffic.PacketCapture;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/**
 * Sends numbered datagrams from a pod to a group, and counts their copies on a node's uplink. The copies are recognised
 * by their size, so they are counted alike over VXLAN, sleeve and ESP. Only one sender may send while they are counted.
 * The numbers start at 0. Thread-safe.
 */
public final class GroupSender implements AutoCloseable {
    /** So large that sleeve never puts two datagrams, or a datagram and a marker, into one packet. */
    private static final int DATAGRAM_SIZE = 900;

    private static final int MARKER_SIZE = 600;

    /** More than the headers of any overlay. */
    private static final int MAX_OVERHEAD = 290;

    private static final int DATAGRAMS_PER_COUNT = 10;

    private final GroupSocket socket;
    private final long id = ThreadLocalRandom.current().nextLong();
    private int next;

    /**
     * The result of one count.
     *
     * @param numbers the datagrams that were sent
     * @param copies how many packets with one of them have left the node
     */
    public record Count(List<Integer> numbers, long copies) {
        public double perDatagram() {
            return (double) copies / numbers.size();
        }
    }

    private GroupSender(GroupSocket socket) {
        this.socket = socket;
    }

    /** Sends on the pod's only interface. For an IPv6 group, the pod needs an address: {@link TestPod#addIpv6}. */
    public static GroupSender open(TestPod pod, String group) {
        return open(pod, pod.device(), group);
    }

    public static GroupSender open(TestPod pod, String device, String group) {
        return new GroupSender(GroupSocket.open(pod, device, group, false));
    }

    long id() {
        return id;
    }

    /** Sends some datagrams without a pause, and returns their numbers. */
    public synchronized List<Integer> send(int count) {
        List<Integer> numbers = new ArrayList<>();
        ByteBuffer datagram = ByteBuffer.allocate(DATAGRAM_SIZE).putLong(0, id);
        for (int i = 0; i < count; i++) {
            send(datagram.clear().putInt(Long.BYTES, next), socket.group());
            numbers.add(next++);
        }
        return numbers;
    }

    private void send(ByteBuffer datagram, InetSocketAddress destination) {
        try {
            socket.channel().send(datagram, destination);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Sends some datagrams, and counts the copies that leave a node.
     *
     * @param node the sender's node, or one that relays its broadcasts
     */
    public Count count(Node node) {
        node.lab().disableGso(node);
        try (PacketCapture capture = PacketCapture.onSwitch(node.lab())) {
            List<Integer> numbers = send(DATAGRAMS_PER_COUNT);
            // The marker is always flooded, and leaves the node behind the datagrams.
            String allHosts = socket.group().getAddress() instanceof Inet4Address ? "224.0.0.1" : "ff02::1";
            InetSocketAddress marker = new InetSocketAddress(
                    InetAddresses.forString(allHosts), socket.group().getPort() + 1);
            Await.until("flooded datagram from " + node, Lab.COMMAND_LIMIT, capture.packets()::toString, () -> {
                send(ByteBuffer.allocate(MARKER_SIZE), marker);
                Await.pause(Duration.ofMillis(20));
                return leaving(capture.packets(), node, MARKER_SIZE) > 0;
            });
            return new Count(numbers, leaving(capture.packets(), node, DATAGRAM_SIZE));
        }
    }

    private static long leaving(List<CapturedPacket> packets, Node node, int size) {
        return packets.stream()
                .filter(packet -> packet.link().equals(node.underlayPort()) && !packet.isTcp())
                .filter(packet -> packet.length() > size && packet.length() < size + MAX_OVERHEAD)
                .count();
    }

    /**
     * Repeats {@link #count} until each datagram leaves a node so many times.
     *
     * @return the numbers of the datagrams of the last count
     */
    public List<Integer> awaitCopies(Node node, int perDatagram, Supplier<String> describe) {
        List<Count> counts = new ArrayList<>();
        Await.until(
                perDatagram + " copies of each datagram from " + node,
                Lab.COMMAND_LIMIT,
                () -> counts.get(counts.size() - 1).perDatagram() + " copies\n" + describe.get(),
                () -> {
                    Count count = count(node);
                    counts.add(count);
                    return count.copies() == (long) perDatagram * DATAGRAMS_PER_COUNT;
                });
        return counts.get(counts.size() - 1).numbers();
    }

    @Override
    public void close() {
        socket.close();
    }
}
