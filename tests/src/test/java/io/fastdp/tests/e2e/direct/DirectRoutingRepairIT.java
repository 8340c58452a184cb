package io.fastdp.tests.e2e.direct;

import static io.fastdp.tests.lab.direct.RoundTrip.DIRECT;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.direct.DirectCluster;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.TcpStream;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The agent restores direct routing after another program has changed the node. */
@RunsIn(Configuration.VXLAN)
@Thorough
class DirectRoutingRepairIT {
    private static DirectCluster cluster;

    @BeforeAll
    static void start() {
        cluster = DirectCluster.start(
                Lab.open(), 2, node -> DirectCluster.filterReversePaths(node, 1), "--ipalloc-range6=" + Lab.IPV6_RANGE);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nft flush ruleset",
                "nft delete table netdev fastdp-direct",
                "nft flush table netdev fastdp-direct",
                "nft flush set netdev fastdp-direct senders4",
                "nft flush set netdev fastdp-direct peers; nft flush set netdev fastdp-direct accepted",
                "nft flush map netdev fastdp-direct receivers4",
                "nft flush map netdev fastdp-direct sources6",
                "nft flush map netdev fastdp-direct locals4",
                "ip link set vethwe-direct nomaster",
                "ip link del vethwe-direct",
                "ip link set vethwe-prober down",
                "ip link set eth0 down; ip link set eth0 up"
            })
    void changeIsUndone(String command) {
        Node node = cluster.node(1);
        awaitDirectPaths();
        List<String> before = DirectRoutingState.of(node);
        try (TcpStream stream = TcpStream.open(cluster.lab(), cluster.pod(1), cluster.pod(2))) {

            node.run("sh", "-ec", command).orFail();

            Await.until(
                    "state as before",
                    Lab.COMMAND_LIMIT,
                    () -> difference(before, DirectRoutingState.of(node)) + cluster.describe(),
                    () -> DirectRoutingState.of(node).equals(before));
            awaitDirectPaths();
            cluster.await(DIRECT, stream, cluster.pod(1), cluster.pod(2));
        }
    }

    @Test
    void recreatedTunnelIsFollowed() {
        awaitDirectPaths();

        cluster.node(1)
                .run("sh", "-ec", "ip link del $(ip -brief link | grep -o '^vethwe-x[0-9a-f]*')")
                .orFail();

        awaitDirectPaths();
    }

    @Test
    void newMacAddressOfThePeerIsFollowed() {
        awaitDirectPaths();

        Lab.ip("-n %s link set eth0 address 02:00:00:00:17:99", cluster.node(2));
        Lab.ip("-n %s neighbour flush dev eth0", cluster.node(1));

        awaitDirectPaths();
    }

    private static void awaitDirectPaths() {
        cluster.await(DIRECT);
        cluster.await(
                DIRECT,
                cluster.pod(1).withDerivedIpv6(Lab.IPV6_RANGE),
                cluster.pod(2).withDerivedIpv6(Lab.IPV6_RANGE));
    }

    private static String difference(List<String> before, List<String> now) {
        return "missing " + before.stream().filter(line -> !now.contains(line)).toList() + ", new "
                + now.stream().filter(line -> !before.contains(line)).toList() + "\n";
    }
}
