package io.fastdp.tests.lab.faultplan.invariants;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.faultplan.cluster.Container;
import io.fastdp.tests.lab.faultplan.cluster.Family;
import io.fastdp.tests.lab.faultplan.cluster.TcpConnection;
import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import io.fastdp.tests.lab.faultplan.cluster.Violations;
import io.fastdp.tests.lab.faultplan.cluster.WireTap;
import java.io.IOException;
import java.net.DatagramPacket;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.ArrayList;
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
            DatagramPacket received = receive(receiver, packetSize);
            return received.getSocketAddress().equals(sender.getLocalAddress())
                    && payload(received).equals(sent);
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
        DatagramChannel member = to.membership(family);
        ByteBuffer counted = randomBytes(SMALL);
        ByteBuffer last = randomBytes(SMALL);
        try (DatagramChannel sender = from.openUdp(family)) {
            sender.send(counted.duplicate(), member.getLocalAddress());
            sender.send(last.duplicate(), member.getLocalAddress());
            List<ByteBuffer> received = new ArrayList<>();
            while (!received.contains(last)) {
                received.add(payload(receive(member, SMALL)));
            }
            return Collections.frequency(received, counted);
        } catch (IOException e) {
            return 0;
        }
    }

    private static DatagramPacket receive(DatagramChannel channel, int size) throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[size], size);
        channel.socket().setSoTimeout(TIMEOUT_MILLIS);
        channel.socket().receive(packet);
        return packet;
    }

    private static ByteBuffer payload(DatagramPacket packet) {
        return ByteBuffer.wrap(packet.getData(), 0, packet.getLength());
    }

    private static boolean isInTime(long start) {
        return System.nanoTime() - start < TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
    }

    /** Unlike the background traffic, these packets begin new flows, which a new NAT rule translates. */
    private static ByteBuffer randomBytes(int size) {
        byte[] bytes = new byte[size];
        new SplittableRandom().nextBytes(bytes);
        return WireTap.mark(ByteBuffer.wrap(bytes), 0);
    }
}
