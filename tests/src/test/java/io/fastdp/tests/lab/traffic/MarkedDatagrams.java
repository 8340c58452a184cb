package io.fastdp.tests.lab.traffic;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.NodePair;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.List;

/** Sends datagrams with a known text from a pair's left pod to its right one, and looks for that text on the wire. */
public final class MarkedDatagrams implements AutoCloseable {
    private static final byte[] TEXT = "a card number".getBytes(US_ASCII);
    private static final int COUNT = 10;
    private static final int PORT = 514;

    /** Longer than it takes to notice a rule, and to move to sleeve. */
    private static final Duration RECOVERY = Duration.ofMinutes(2);

    private final NodePair pair;
    private final List<PayloadWatch> watches;

    public MarkedDatagrams(NodePair pair) {
        this.pair = pair;
        this.watches = pair.cluster().lab().nodes().stream()
                .map(node -> PayloadWatch.on(node, TEXT))
                .toList();
    }

    /** Sends a round of datagrams, each of which begins a flow. Returns whether all arrive within a few seconds. */
    public boolean send() throws IOException {
        Lab lab = pair.cluster().lab();
        InetSocketAddress to = new InetSocketAddress(pair.right().address(), PORT);
        int arrived = 0;
        try (DatagramChannel receiver = lab.inside(pair.right().toString(), DatagramChannel::open)) {
            receiver.bind(to).configureBlocking(false);
            for (int i = 0; i < COUNT; i++) {
                try (DatagramChannel sender = lab.inside(pair.left().toString(), DatagramChannel::open)) {
                    sender.send(ByteBuffer.wrap(TEXT), to);
                }
            }
            for (int polls = 0; arrived < COUNT && polls < 30; polls++) {
                Await.pause(Duration.ofMillis(100));
                while (receiver.receive(ByteBuffer.allocate(TEXT.length)) != null) {
                    arrived++;
                }
            }
        }
        assertThat(watches)
                .allSatisfy(
                        watch -> assertThat(watch.take()).as("readable packets").isEmpty());
        return arrived == COUNT;
    }

    /** Repeats {@link #send} until a whole round arrives. */
    public void awaitArrival() throws IOException {
        long deadline = System.nanoTime() + RECOVERY.toNanos();
        while (!send()) {
            assertThat(System.nanoTime() - deadline).as(pair.cluster()::logs).isNegative();
        }
    }

    @Override
    public void close() {
        watches.forEach(PayloadWatch::close);
    }
}
