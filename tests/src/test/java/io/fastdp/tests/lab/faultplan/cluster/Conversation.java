package io.fastdp.tests.lab.faultplan.cluster;

import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** A long-lived TCP connection and numbered datagrams in both directions between two containers. Not thread-safe. */
final class Conversation {
    /** A datagram is lost if it has not arrived after so many ticks. Ticks stretch when the machine is busy. */
    private static final int TICKS_IN_FLIGHT = 20;

    private static final int TICKS_PER_BLOCK = 4;
    private static final int DATAGRAM = 32;
    private static final int BLOCK = 2000;

    private final Family family;
    private final TcpConnection connection;
    private final List<End> ends;
    private final ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
    private long ticks;

    private static final class End {
        final Container container;
        final SocketChannel tcp;
        final DatagramChannel udp;

        /** The datagrams that must still arrive here: their ticks, and when they were sent. */
        final NavigableMap<Long, Instant> expected = new TreeMap<>();

        long lastBlock;
        String tcpError = "";

        End(Container container, SocketChannel tcp, Family family) throws IOException {
            this.container = container;
            this.tcp = tcp;
            udp = container.openUdp(family);
            udp.configureBlocking(false);
        }
    }

    Conversation(Container one, Container other, Family family) throws IOException {
        this.family = family;
        connection = TcpConnection.open(one, other, family);
        ends = List.of(new End(one, connection.client(), family), new End(other, connection.server(), family));
    }

    boolean involves(Predicate<Container> test) {
        return ends.stream().anyMatch(end -> test.test(end.container));
    }

    void tick(boolean mustArrive) {
        ticks++;
        for (End end : ends) {
            passDatagram(opposite(end), end, mustArrive);
            if (ticks % TICKS_PER_BLOCK == 0 && end.tcpError.isEmpty()) {
                passBlock(end);
            }
        }
    }

    private End opposite(End end) {
        return ends.get(1 - ends.indexOf(end));
    }

    private void passDatagram(End from, End to, boolean mustArrive) {
        if (mustArrive) {
            to.expected.put(ticks, Instant.now().truncatedTo(ChronoUnit.MILLIS));
        }
        try {
            from.udp.send(
                    WireTap.mark(buffer.clear().putLong(0, ticks), Long.BYTES).limit(DATAGRAM),
                    to.udp.getLocalAddress());
            for (long latest = 0; latest < ticks && to.udp.receive(buffer.clear()) != null; ) {
                latest = buffer.getLong(0);
                to.expected.remove(latest);
            }
        } catch (IOException e) {
            // The sender has no route. The datagram stays expected, so it counts as lost.
        }
    }

    private void passBlock(End end) {
        try {
            if (end.tcp.read(buffer.clear()) > 0) {
                end.lastBlock = ticks;
            }
            end.tcp.write(WireTap.mark(buffer.clear(), 0).limit(BLOCK));
        } catch (IOException e) {
            end.tcpError = ": " + e.getMessage();
        }
    }

    /** Excuses the latest datagrams, which a fault that begins now may still hit. */
    void excuseLatest() {
        ends.forEach(end -> end.expected.remove(ticks));
    }

    void checkProgress(Violations found) {
        for (End end : ends) {
            found.expect(
                    end.tcpError.isEmpty() && ticks - end.lastBlock < TICKS_IN_FLIGHT,
                    Kind.STALLED_CONNECTION,
                    directionTo(end) + end.tcpError);
        }
    }

    void checkLoss(Violations found) {
        for (End end : ends) {
            NavigableMap<Long, Instant> lost = end.expected.headMap(ticks - TICKS_IN_FLIGHT, true);
            if (!lost.isEmpty()) {
                found.add(
                        Kind.LOSS,
                        "%d datagrams, %s, between %s and %s"
                                .formatted(
                                        lost.size(),
                                        directionTo(end),
                                        lost.firstEntry().getValue(),
                                        lost.lastEntry().getValue()));
                lost.clear();
            }
        }
    }

    private String directionTo(End end) {
        return family + " from " + opposite(end).container + " to " + end.container;
    }

    void close() {
        try (connection) {
            for (End end : ends) {
                end.udp.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
