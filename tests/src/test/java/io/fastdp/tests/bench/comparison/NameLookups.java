package io.fastdp.tests.bench.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.tests.lab.Lab;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/** Times the lookups of a container, which asks Docker's resolver. */
final class NameLookups {
    private static final InetSocketAddress RESOLVER = new InetSocketAddress("127.0.0.11", 53);
    private static final int LOOKUPS = 50;
    private static final int MESSAGE_BYTES = 512;

    /** Asks for the IPv4 address of the name {@code server}. */
    private static final byte[] QUERY =
            HexFormat.of().parseHex("000101000001000000000000" + "0673657276657200" + "00010001");

    /** An address record for the name of the question, up to its data. */
    private static final byte[] RECORD = HexFormat.of().parseHex("c00c00010001000000010004");

    private NameLookups() {}

    /** Returns the median time in which the client learns the server's address. */
    static double micros(Ends ends) throws IOException {
        byte[] expected = InetAddresses.forString(ends.dialled()).getAddress();
        try (DatagramSocket socket = Traffic.inside(ends.client(), DatagramSocket::new)) {
            socket.connect(RESOLVER);
            socket.setSoTimeout((int) Lab.COMMAND_LIMIT.toMillis());
            List<Double> times = new ArrayList<>();
            while (times.size() < LOOKUPS) {
                DatagramPacket answer = new DatagramPacket(new byte[MESSAGE_BYTES], MESSAGE_BYTES);
                long start = System.nanoTime();
                socket.send(new DatagramPacket(QUERY, QUERY.length));
                socket.receive(answer);
                times.add((System.nanoTime() - start) / 1e3);
                assertThat(Arrays.copyOf(answer.getData(), answer.getLength())).endsWith(expected);
            }
            return new Samples(times).median();
        }
    }

    /** Answers each query with one address, until the channel is closed. No server behind Docker's resolver can do less. */
    static void answerAll(DatagramChannel channel, String address) {
        byte[] data = InetAddresses.forString(address).getAddress();
        ByteBuffer message = ByteBuffer.allocateDirect(MESSAGE_BYTES);
        try {
            while (true) {
                SocketAddress client = channel.receive(message.clear());
                // The flags of a response, and the number of answers.
                message.putShort(2, (short) 0x8580).putShort(6, (short) 1);
                channel.send(message.put(RECORD).put(data).flip(), client);
            }
        } catch (IOException e) {
            if (channel.isOpen()) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
