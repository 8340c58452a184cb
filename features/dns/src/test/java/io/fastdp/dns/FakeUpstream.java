package io.fastdp.dns;

import io.netty.handler.codec.dns.DnsResponseCode;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** A name server on loopback that replies to every query with one code and no records, or is silent. */
final class FakeUpstream implements AutoCloseable {
    final AtomicInteger queries = new AtomicInteger();
    volatile Optional<DnsResponseCode> code;

    private final DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    private final InetSocketAddress address = (InetSocketAddress) socket.getLocalSocketAddress();

    FakeUpstream(Optional<DnsResponseCode> code) throws SocketException {
        this.code = code;
        new Thread(this::serve, "fake-upstream").start();
    }

    InetSocketAddress address() {
        return address;
    }

    private void serve() {
        try {
            while (true) {
                DatagramPacket packet = new DatagramPacket(new byte[512], 512);
                socket.receive(packet);
                queries.incrementAndGet();
                Optional<DnsResponseCode> now = code;
                if (now.isPresent()) {
                    packet.getData()[2] = (byte) 0x81;
                    packet.getData()[3] = (byte) (0x80 | now.get().intValue());
                    socket.send(packet);
                }
            }
        } catch (IOException closed) {
            // The test has ended.
        }
    }

    @Override
    public void close() {
        socket.close();
    }
}
