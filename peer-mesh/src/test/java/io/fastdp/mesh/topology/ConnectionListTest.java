package io.fastdp.mesh.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.mesh.peer.PeerName;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectionListTest {
    private static final PeerName HIGHEST = PeerName.parse("ff:ff:ff:ff:ff:ff");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "10.0.0.1:6783",
                "10.0.0.1:65535",
                "from [fd00::1]:40000",
                "",
                ":",
                "6783",
                "host",
                "host:",
                "host:0",
                "host:06783",
                "host:65536",
                "host:4294973079",
                "host:-1",
                "host:+1",
                "host:67a3",
                "hôst:٦٧"
            })
    void anyAddressComesBackUnchanged(String address) {
        List<ConnectionSummary> connections = List.of(
                new ConnectionSummary(HIGHEST, address, true, false),
                new ConnectionSummary(PeerName.of(1), address, false, true));

        assertThat(new ArrayList<>(ConnectionList.of(connections))).isEqualTo(connections);
    }

    @Test
    void replacingKeepsTheOrderAndAppends() {
        ConnectionList before = ConnectionList.of(List.of(to(3, "c:1"), to(1, "a:1"), to(2, "b")));

        ConnectionList after = before.replacing(PeerName.of(1)::equals, List.of(to(1, "a:2")));

        assertThat(after).containsExactly(to(3, "c:1"), to(2, "b"), to(1, "a:2"));
        assertThat(before).containsExactly(to(3, "c:1"), to(1, "a:1"), to(2, "b"));
    }

    @Test
    void equalsAnyListOfTheSameConnections() {
        List<ConnectionSummary> plain = List.of(to(1, "a:1"));

        assertThat((Object) ConnectionList.of(plain))
                .isEqualTo(plain)
                .hasSameHashCodeAs(plain)
                .isEqualTo(ConnectionList.of(plain))
                .isNotEqualTo(ConnectionList.of(List.of(to(2, "a:1"))))
                .isNotEqualTo(ConnectionList.of(List.of(to(1, "b:1"))))
                .isNotEqualTo(ConnectionList.of(List.of(to(1, "a:2"))))
                .isNotEqualTo(ConnectionList.of(List.of(to(1, "a:1").asEstablished())));
    }

    @Test
    void descriptionCountsOnlyEstablishedConnections() {
        PeerDescription peer = new PeerDescription(
                PeerSummary.placeholder(HIGHEST),
                List.of(to(1, "a:1").asEstablished(), to(2, "b:1"), to(3, "c:1").asEstablished()));

        assertThat(peer.establishedCount()).isEqualTo(2);
    }

    private static ConnectionSummary to(int peer, String address) {
        return new ConnectionSummary(PeerName.of(peer), address, true, false);
    }
}
