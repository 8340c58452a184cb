package io.fastdp.tests.lab.policy;

import io.fastdp.policy.testing.DnsMessages;
import io.fastdp.tests.lab.Lab;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Arrays;

/** What a program in a pod does to reach a server by name. The calling thread must be in the pod's network namespace. */
public final class PodSockets {
    public static final int TIMEOUT_MILLIS = (int) Lab.COMMAND_LIMIT.toMillis();

    private PodSockets() {}

    /** Sends one query over UDP, and returns the response. */
    public static byte[] lookUp(String server, String name) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            byte[] query = DnsMessages.query(name);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.send(new DatagramPacket(query, query.length, new InetSocketAddress(server, LabDnsServer.PORT)));
            DatagramPacket response = new DatagramPacket(new byte[8192], 8192);
            socket.receive(response);
            return Arrays.copyOf(response.getData(), response.getLength());
        }
    }

    public static byte[] lookUpOverTcp(String server, String name) throws IOException {
        try (Socket socket = connect(server, LabDnsServer.PORT)) {
            return lookUp(socket, name);
        }
    }

    /** Sends one query over a TCP connection that stays open, and returns the response. */
    public static byte[] lookUp(Socket connection, String name) throws IOException {
        connection.getOutputStream().write(DnsMessages.framed(DnsMessages.query(name)));
        DataInputStream in = new DataInputStream(connection.getInputStream());
        return in.readNBytes(in.readUnsignedShort());
    }

    public static Socket connect(String address, int port) throws IOException {
        Socket socket = new Socket();
        try {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(new InetSocketAddress(address, port), TIMEOUT_MILLIS);
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Sends one datagram from a new port, so that it is a new connection. */
    public static void send(String address, int port, byte[] content) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.send(new DatagramPacket(content, content.length, new InetSocketAddress(address, port)));
        }
    }
}
