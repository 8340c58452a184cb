package io.fastdp.tests.e2e.ebpf;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.nat.NatCluster;
import io.fastdp.tests.lab.nat.Sites;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.PayloadWatch;
import io.fastdp.tests.lab.traffic.TcpStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On an encrypted path, the cache leaves the outer packet to IPsec or WireGuard. */
@RunsIn(Configuration.MAIN)
class EncryptedCacheIT {
    private static final String[] PORT_PATHS = {"to_tunnel_port", "from_tunnel_port"};

    @BeforeEach
    void requireTcx() {
        CacheProbe.requireTcx();
    }

    /** The sender's protections are removed, so that it sends exactly the cleartext that a cached flow would match. */
    @Test
    void cachedConnectionAcceptsNoCleartext() throws IOException {
        try (NodePair pair = NodePair.start();
                DatagramChannel left = bind(pair, pair.left(), pair.right());
                DatagramChannel right = bind(pair, pair.right(), pair.left())) {
            Cluster cluster = pair.cluster();
            cluster.lab().nodes().forEach(cluster.lab()::enableGro);
            Agent receiver = cluster.agent(2);
            CacheProbe.awaitStatus(receiver, "eBPF: on for 1 container, over encrypted paths");
            cluster.agent(1).kill();
            Await.until(
                    "cached datagrams",
                    Lab.COMMAND_LIMIT,
                    cluster::logs,
                    () -> passes(right, left)
                            && passes(left, right)
                            && CacheProbe.packets(receiver, "from_tunnel_port") > 0);

            cluster.node(1)
                    .run("sh", "-ec", "nft flush ruleset; ip xfrm policy flush")
                    .orFail();

            long refused = cluster.node(2).xfrmErrors("XfrmInTmplMismatch");
            assertThat(passes(left, right)).isFalse();
            assertThat(cluster.node(2).xfrmErrors("XfrmInTmplMismatch")).isGreaterThan(refused);
        }
    }

    private static DatagramChannel bind(NodePair pair, TestPod own, TestPod other) throws IOException {
        return pair.cluster()
                .lab()
                .inside(own.toString(), DatagramChannel::open)
                .bind(new InetSocketAddress(own.address(), 5000))
                .connect(new InetSocketAddress(other.address(), 5000));
    }

    private static boolean passes(DatagramChannel from, DatagramChannel to) {
        try {
            from.write(ByteBuffer.allocate(1));
            to.socket().setSoTimeout(2000);
            to.socket().receive(new DatagramPacket(new byte[1], 1));
            return true;
        } catch (SocketTimeoutException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    @Thorough
    void connectionOverIpv6IsCachedThroughKeyRenewalsAndOverSleeve() {
        try (NodePair pair = NodePair.of(Cluster.start(Lab.open(Lab.Underlay.IPV6), 2, "--rekey-after=2s"));
                TcpStream stream = TcpStream.open(pair.cluster().lab(), pair.left(), pair.right())) {
            Cluster cluster = pair.cluster();
            CacheProbe.awaitCached(stream, cluster.agent(1), PORT_PATHS);
            long keys = cluster.node(1).countXfrm("state");
            Await.until(
                    "new keys",
                    Lab.COMMAND_LIMIT,
                    cluster::logs,
                    () -> cluster.node(1).countXfrm("state") > keys);
            CacheProbe.awaitCached(stream, cluster.agent(1), PORT_PATHS);

            cluster.agent(2).stop();
            cluster.relaunchWith(2, "--no-fastdp").awaitEstablished("sleeve", 1);
            cluster.agents().forEach(agent -> CacheProbe.awaitCached(stream, agent, PORT_PATHS));
        }
    }

    @Test
    @Thorough
    void connectionThroughWireGuardIsCached() {
        try (NatCluster cluster = new NatCluster()) {
            cluster.sites().publicNode(1, false);
            cluster.sites().home(2, Sites.Router.STRICT);
            cluster.launch(1, NatCluster.FLAG, NatCluster.PASSWORD, CacheProbe.FLAG, NatCluster.VXLAN_DEVICES);
            cluster.launch(2, NatCluster.FLAG, NatCluster.PASSWORD, CacheProbe.FLAG);
            cluster.awaitTunnel(1, 2);
            cluster.pod(2).awaitPing(cluster.pod(1), cluster::describe);
            Sites.run(
                    Sites.INTERNET,
                    "nft 'table ip only { chain c { type filter hook forward priority 0; udp sport != 6785 udp dport != 6785 drop; }; }'");

            try (TcpStream stream = TcpStream.open(cluster.lab(), cluster.pod(2), cluster.pod(1))) {
                for (Agent agent : List.of(cluster.agent(1), cluster.agent(2))) {
                    CacheProbe.awaitCached(stream, agent, PORT_PATHS);
                    assertThat(CacheProbe.packets(agent, "to_tunnel")).isZero();
                }
            }
        }
    }

    @ParameterizedTest(name = "VXLAN devices: {0}")
    @ValueSource(booleans = {false, true})
    @Thorough
    void nodeWithTrustedAndEncryptedNeighboursCachesEachPathInItsOwnWay(boolean vxlanDevices) {
        String[] flags = {"--trusted-subnets=172.17.0.12/31", "--no-openvswitch=" + vxlanDevices};
        try (Cluster cluster = Cluster.start(3, flags)) {
            List<TestPod> pods = cluster.lab().nodes().stream()
                    .map(node -> node.pod("in-" + node))
                    .toList();
            try (TcpStream encrypted = TcpStream.open(cluster.lab(), pods.get(1), pods.get(0));
                    TcpStream trusted = TcpStream.open(cluster.lab(), pods.get(1), pods.get(2));
                    PayloadWatch wire = PayloadWatch.on(
                            cluster.node(2),
                            InetAddresses.forString(pods.get(0).address()).getAddress())) {
                CacheProbe.awaitCached(encrypted, cluster.agent(2), PORT_PATHS);
                CacheProbe.awaitCached(trusted, cluster.agent(2), "to_tunnel", "from_tunnel");
                assertThat(wire.take())
                        .noneMatch(packet ->
                                packet.destination().equals(cluster.node(1).address()));
            }
        }
    }
}
