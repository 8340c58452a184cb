package io.fastdp.tests.lab.policy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/** A host beside a dual-stack cluster that has all addresses of {@link LabDnsServer}, and serves one port. */
public final class OutsideServers implements Closeable {
    public static final int PORT = 443;

    private final ServerSocket streams;
    private final DatagramSocket datagrams;

    /** @param client the node from whose pods the host is reached */
    public OutsideServers(Node host, Node client) throws IOException {
        Lab.ip("-n %s route add local 198.18.0.0/15 dev lo", host);
        Lab.ip("-n %s route add local 2001:db8:18::/64 dev lo", host);
        Lab.ip("-n %s route add 198.18.0.0/15 via %s", client, host.address());
        Lab.ip("-n %s route add 2001:db8:18::/64 via %s", client, host.ipv6());
        host.run("sysctl", "-qw", "net.ipv6.ip_nonlocal_bind=1").orFail();
        streams = host.inside(() -> new ServerSocket(PORT, 4096));
        datagrams = host.inside(() -> new DatagramSocket(PORT));
        datagrams.setSoTimeout(PodSockets.TIMEOUT_MILLIS);
        LabDnsServer.repeat(() -> {
            streams.accept().close();
            return true;
        });
    }

    /**
     * Sends one datagram to each address, and asserts that exactly the last one arrives. Nothing is sent twice. The calling
     * thread must be in a pod's network namespace.
     */
    public void assertOnlyLastIsReached(String... addresses) throws IOException {
        for (String address : addresses) {
            PodSockets.send(address, PORT, address.getBytes(UTF_8));
        }
        String last = addresses[addresses.length - 1];
        List<String> arrived = new ArrayList<>();
        // A datagram that has overtaken a held one is found by the next call.
        while (!arrived.contains(last)) {
            DatagramPacket packet = new DatagramPacket(new byte[64], 64);
            datagrams.receive(packet);
            arrived.add(new String(packet.getData(), 0, packet.getLength(), UTF_8));
        }
        assertThat(arrived).as("the datagrams that arrived").containsExactly(last);
    }

    @Override
    public void close() throws IOException {
        streams.close();
        datagrams.close();
    }
}
