package io.fastdp.tests.lab.faultplan.invariants;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.faultplan.cluster.Container;
import io.fastdp.tests.lab.faultplan.cluster.Family;
import io.fastdp.tests.lab.faultplan.cluster.TcpConnection;
import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import io.fastdp.tests.lab.faultplan.cluster.Violations;
import io.fastdp.tests.lab.multicast.GroupMember;
import io.fastdp.tests.lab.multicast.GroupSender;
import java.io.IOException;
import java.net.DatagramPacket;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** One container reaches another with small, full-size and fragmented datagrams, with TCP, and by multicast. */
record Reachability(Container from, Container to, Family family) implements Invariant {
    /** The time for one attempt. A failed attempt is repeated. */
    static final int TIMEOUT_MILLIS = 2000;

    private static final int SMALL = 100;
    private static final int TRANSFER = 100_000;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    @Override
    public void check(Violations found) {
        String direction = family + " from " + from + " to " + to;
        if (!found.expect(delivers(SMALL), Kind.UNREACHABLE, direction)) {
            return;
        }
        int mtu = from.pod().mtu();
        for (int size : List.of(mtu, 2 * mtu)) {
            found.expect(delivers(size), Kind.LARGE_DATAGRAM, direction + ", " + size + " bytes");
        }
        found.expect(transfers(), Kind.TCP_TRANSFER, direction);
        int copies = multicastCopies();
        found.expect(copies == 1, Kind.MULTICAST, direction + ", " + copies + " copies");
    }

    private boolean delivers(int packetSize) {
        ByteBuffer sent = randomBytes(family.payload(packetSize));
        try (DatagramChannel sender = from.openUdp(family);
                DatagramChannel receiver = to.openUdp(family)) {
            sender.send(sent.duplicate(), receiver.getLocalAddress());
            DatagramPacket received = new DatagramPacket(new byte[packetSize], packetSize);
            receiver.socket().setSoTimeout(TIMEOUT_MILLIS);
            receiver.socket().receive(received);
            return received.getSocketAddress().equals(sender.getLocalAddress())
                    && ByteBuffer.wrap(received.getData(), 0, received.getLength())
                            .equals(sent);
        } catch (IOException e) {
            return false;
        }
    }

    private boolean transfers() {
        ByteBuffer sent = randomBytes(TRANSFER);
        ByteBuffer received = ByteBuffer.allocate(TRANSFER);
        try (TcpConnection connection = TcpConnection.open(from, to, family)) {
            for (long start = System.nanoTime(); received.hasRemaining() && isInTime(start); ) {
                connection.client().write(sent);
                if (connection.server().read(received) <= 0) {
                    Await.pause(POLL_INTERVAL);
                }
            }
            return received.flip().equals(sent.clear());
        } catch (IOException e) {
            return false;
        }
    }

    /** Counts the copies of a datagram that have arrived by the time that a second one has. */
    private int multicastCopies() {
        GroupMember member = to.membership(family);
        try (GroupSender sender = GroupSender.open(from.pod(), family.group(to.slot()))) {
            List<Integer> numbers = sender.send(2);
            for (long start = System.nanoTime(); !member.received(sender).containsAll(numbers) && isInTime(start); ) {
                Await.pause(POLL_INTERVAL);
            }
            return Collections.frequency(member.received(sender), numbers.get(0));
        }
    }

    private static boolean isInTime(long start) {
        return System.nanoTime() - start < TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
    }

    private static ByteBuffer randomBytes(int size) {
        byte[] bytes = new byte[size];
        new SplittableRandom().nextBytes(bytes);
        return ByteBuffer.wrap(bytes);
    }
}
