package io.fastdp.tests.lab.policy;

import io.fastdp.policy.testing.DnsMessages;
import io.fastdp.policy.testing.DnsMessages.Answer;
import io.fastdp.tests.lab.Lab;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/**
 * A DNS server in a network namespace, over UDP and TCP. Each name begins with a number, from which its address follows.
 * The second label may be {@code v6} for an IPv6 address, {@code alias} for a CNAME to {@code ok.test}, or {@code large}
 * for 200 more addresses before that one.
 */
public final class LabDnsServer implements Closeable {
    public static final int PORT = 53;

    private final DatagramSocket datagrams;
    private final ServerSocket streams;

    public LabDnsServer(Lab lab, String namespace, String address, int port) {
        InetSocketAddress local = new InetSocketAddress(address, port);
        datagrams = lab.inside(namespace, () -> new DatagramSocket(local));
        streams = lab.inside(namespace, () -> new ServerSocket(port, 50, local.getAddress()));
        repeat(this::answerDatagram);
        repeat(this::acceptStream);
    }

    /** Runs the step until its socket is closed. */
    static void repeat(Callable<?> step) {
        Thread thread = new Thread(new FutureTask<>(() -> {
            while (true) {
                step.call();
            }
        }));
        thread.setDaemon(true);
        thread.start();
    }

    public static String addressOf(String name) {
        int number = Integer.parseInt(name.substring(0, name.indexOf('.')));
        return name.contains(".v6.")
                ? "2001:db8:18::" + Integer.toHexString(number)
                : "198.18." + number / 256 + "." + number % 256;
    }

    private static byte[] response(byte[] query) {
        String name = DnsMessages.question(query);
        String target = name.replace(".alias.", ".ok.");
        List<Answer> answers = new ArrayList<>();
        if (!target.equals(name)) {
            answers.add(new Answer(name, target, 5));
        }
        for (int i = 0; name.contains(".large.") && i < 200; i++) {
            answers.add(new Answer(target, "198.19.0." + i, 5));
        }
        answers.add(new Answer(target, addressOf(name), 5));
        return DnsMessages.response(name, answers);
    }

    private boolean answerDatagram() throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[512], 512);
        datagrams.receive(packet);
        packet.setData(response(packet.getData()));
        datagrams.send(packet);
        return true;
    }

    private boolean acceptStream() throws IOException {
        Socket client = streams.accept();
        client.setTcpNoDelay(true);
        repeat(() -> answerStream(client));
        return true;
    }

    private static boolean answerStream(Socket client) throws IOException {
        try {
            DataInputStream in = new DataInputStream(client.getInputStream());
            byte[] response = DnsMessages.framed(response(in.readNBytes(in.readUnsignedShort())));
            client.getOutputStream().write(response, 0, 9);
            client.getOutputStream().write(response, 9, response.length - 9);
            return true;
        } catch (IOException e) {
            client.close();
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        datagrams.close();
        streams.close();
    }
}
