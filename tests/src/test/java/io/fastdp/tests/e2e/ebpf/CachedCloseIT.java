package io.fastdp.tests.e2e.ebpf;

import static io.fastdp.tests.e2e.ebpf.CacheProbe.FLAG;
import static io.fastdp.tests.e2e.ebpf.CacheProbe.awaitCached;
import static io.fastdp.tests.lab.direct.DirectCluster.OFF;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.conntrack.ConntrackNetlink;
import io.fastdp.netlink.conntrack.TcpEntry;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.direct.DirectCluster;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.TcpStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The cache carries the close of a connection, and conntrack's entries still end in TIME_WAIT. */
@RunsIn(Configuration.VXLAN)
@Thorough
class CachedCloseIT {
    private static final int CONNECTIONS = 20;
    private static final Pattern PACKETS = Pattern.compile("packets (\\d+)");
    private static final String HOST_RULES = """
            table inet host {
              counter fins {}
              chain forward {
                type filter hook forward priority 0
                ct state invalid drop
                tcp flags fin counter name fins
              }
            }
            """;

    private int port = 7000;

    private static DirectCluster start(String... flags) {
        CacheProbe.requireTcx();
        return DirectCluster.start(
                Lab.open(),
                2,
                node -> {
                    CacheProbe.enableBridgeNetfilter(node);
                    node.run("nft", HOST_RULES).orFail();
                },
                flags);
    }

    @Test
    void closeIsCachedOnlyWhileItsCopiesReachConntrack() {
        try (DirectCluster cluster = start(FLAG, OFF, "--ipalloc-range6=" + Lab.IPV6_RANGE)) {
            TestPod client = cluster.pod(1).withDerivedIpv6(Lab.IPV6_RANGE);
            TestPod server = cluster.pod(2).withDerivedIpv6(Lab.IPV6_RANGE);
            awaitCachedCloses(cluster, cluster.pod(1), cluster.pod(2));
            awaitCachedCloses(cluster, client, server);

            cluster.lab()
                    .nodes()
                    .forEach(node -> node.run("sysctl", "-qw", "net.ipv6.conf.weave.disable_ipv6=1")
                            .orFail());

            Await.until(
                    "closes on the ordinary path",
                    Lab.COMMAND_LIMIT,
                    cluster::describe,
                    () -> filteredFins(cluster, client, server) >= 4 * CONNECTIONS);
            closeAndCheck(cluster, client, server);
        }
    }

    @Test
    void entriesCloseWhileTheAgentDies() {
        try (DirectCluster cluster = start(FLAG)) {
            awaitCachedCloses(cluster, cluster.pod(1), cluster.pod(2));
            cluster.node(1).awaitSaved(cluster.node(2), cluster.pod(2));

            cluster.agent(1).kill();

            // The programs go on for up to four seconds.
            for (int i = 0; i < 20; i++) {
                closeAndCheck(cluster, cluster.pod(1), cluster.pod(2));
                Await.pause(Duration.ofMillis(250));
            }
        }
    }

    @Test
    @Needs(Need.LATEST_RELEASE)
    void connectionsSurviveAndCloseAcrossARollbackAndAnUpgrade() {
        try (DirectCluster cluster = start(FLAG, OFF)) {
            awaitCachedCloses(cluster, cluster.pod(1), cluster.pod(2));
            try (TcpStream stream = TcpStream.open(cluster.lab(), cluster.pod(1), cluster.pod(2))) {
                for (Path program : List.of(Releases.program(Need.LATEST_RELEASE), Environment.program())) {
                    cluster.node(1).awaitSaved(cluster.node(2), cluster.pod(2));
                    cluster.agent(1).stop();
                    cluster.relaunch(1, program);

                    closeAndCheck(cluster, cluster.pod(1), cluster.pod(2));
                    awaitCached(stream, cluster.agent(1), "to_tunnel", "from_tunnel");
                    closeAndCheck(cluster, cluster.pod(2), cluster.pod(1));
                }
            }
            awaitCachedCloses(cluster, cluster.pod(1), cluster.pod(2));
        }
    }

    private void awaitCachedCloses(DirectCluster cluster, TestPod from, TestPod to) {
        from.awaitPing(to, cluster::describe);
        Await.until(
                "closes that pass no host's rules",
                Lab.COMMAND_LIMIT,
                cluster::describe,
                () -> closeAndCheck(cluster, from, to) == 0);
    }

    /** Like {@link #filteredFins}, and waits until both nodes have all those connections in TIME_WAIT. */
    private int closeAndCheck(DirectCluster cluster, TestPod from, TestPod to) {
        int fins = filteredFins(cluster, from, to);
        for (Node node : cluster.lab().nodes()) {
            Await.until(
                    "entries in TIME_WAIT on " + node,
                    Lab.COMMAND_LIMIT,
                    () -> "their states are " + states(node),
                    () -> states(node).equals(Collections.nCopies(CONNECTIONS, TcpEntry.State.TIME_WAIT)));
        }
        return fins;
    }

    /** Makes connections of one request to a new port, and returns how many FINs the rules of both nodes have seen. */
    private int filteredFins(DirectCluster cluster, TestPod from, TestPod to) {
        int before = countedFins(cluster);
        port++;
        try (ServerSocket listener = cluster.lab().inside(to.toString(), () -> new ServerSocket(port))) {
            for (int i = 0; i < CONNECTIONS; i++) {
                request(cluster.lab().inside(from.toString(), () -> new Socket(to.address(), port)), listener);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return countedFins(cluster) - before;
    }

    private static void request(Socket client, ServerSocket listener) throws IOException {
        try (client) {
            client.setSoTimeout((int) Lab.COMMAND_LIMIT.toMillis());
            client.getOutputStream().write(1);
            try (Socket server = listener.accept()) {
                server.getOutputStream().write(server.getInputStream().read());
            }
            assertThat(client.getInputStream().readAllBytes()).containsExactly(1);
        }
    }

    private static int countedFins(DirectCluster cluster) {
        return cluster.lab().nodes().stream()
                .map(node ->
                        node.run("nft", "list counter inet host fins").orFail().output())
                .flatMap(listing -> PACKETS.matcher(listing).results())
                .mapToInt(found -> Integer.parseInt(found.group(1)))
                .sum();
    }

    /** The states of the entries for the latest port. */
    private List<TcpEntry.State> states(Node node) {
        return node.inside(() -> {
            List<TcpEntry.State> states = new ArrayList<>();
            try (ConntrackNetlink conntrack = ConntrackNetlink.open(NetlinkKernel.host())) {
                conntrack.forEachTcp(0, entry -> {
                    if (entry.connection().original().destinationPort() == port) {
                        states.add(entry.state());
                    }
                });
            }
            return states;
        });
    }
}
