package io.fastdp.policy.conntrack;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.conntrack.ConnectionTuple;
import io.fastdp.netlink.conntrack.TrackedConnection;
import io.fastdp.policy.AttemptedConnection;
import io.fastdp.policy.model.AddressParser;
import java.net.InetAddress;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConntrackReaderTest {
    private static final int TCP = 6;
    private static final int ICMP = 1;

    private static InetAddress address(String text) {
        return AddressParser.address(text).orElseThrow();
    }

    private static ConnectionTuple tuple(String from, int fromPort, String to, int toPort, int protocol) {
        return new ConnectionTuple(address(from), address(to), protocol, fromPort, toPort);
    }

    private static TrackedFlow flow(ConnectionTuple original, ConnectionTuple reply) {
        return ConntrackReader.flow(new TrackedConnection(1, 0, original, reply, 0, 0));
    }

    @Test
    void connectionToAServiceLeadsToThePodBehindIt() {
        TrackedFlow flow = flow(
                tuple("192.0.2.7", 40000, "10.0.0.1", 30080, TCP), tuple("10.32.0.3", 8080, "10.0.0.1", 1024, TCP));

        assertThat(flow)
                .isEqualTo(new TrackedFlow(
                        new AttemptedConnection(address("192.0.2.7"), address("10.32.0.3"), TCP, 8080),
                        Optional.of(address("10.0.0.1"))));
    }

    @Test
    void aDirectConnectionIsReadUnchanged() {
        TrackedFlow flow =
                flow(tuple("10.32.0.2", 7, "10.32.0.3", 2048, ICMP), tuple("10.32.0.3", 7, "10.32.0.2", 0, ICMP));

        assertThat(flow)
                .isEqualTo(new TrackedFlow(
                        new AttemptedConnection(address("10.32.0.2"), address("10.32.0.3"), ICMP, 0),
                        Optional.empty()));
    }
}
