package io.fastdp.tests.e2e.ebpf;

import static io.fastdp.tests.e2e.ebpf.CacheProbe.FLAG;
import static io.fastdp.tests.e2e.ebpf.CacheProbe.awaitCached;
import static io.fastdp.tests.e2e.ebpf.CacheProbe.awaitStatus;
import static io.fastdp.tests.lab.direct.DirectCluster.OFF;
import static io.fastdp.tests.lab.direct.RoundTrip.DIRECT;
import static io.fastdp.tests.lab.direct.RoundTrip.TUNNEL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.fastdp.netlink.bpf.BpfProgram;
import io.fastdp.netlink.bpf.Tcx;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.Smoke;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.direct.DirectCluster;
import io.fastdp.tests.lab.direct.SwitchFilter;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.CapturedPacket;
import io.fastdp.tests.lab.traffic.PacketCapture;
import io.fastdp.tests.lab.traffic.TcpStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** With {@code --ebpf}, established connections take the cache, and survive all that happens to it. */
@RunsIn(Configuration.VXLAN)
@Smoke
class ConnectionCacheIT {
    /** The host drops invalid packets, as kube-proxy makes it do. */
    private static DirectCluster start(String... flags) {
        CacheProbe.requireTcx();
        return DirectCluster.start(
                Lab.open(),
                2,
                node -> {
                    CacheProbe.enableBridgeNetfilter(node);
                    node.run(
                                    "nft",
                                    "table inet host { chain forward { type filter hook forward priority 0; ct state invalid drop; }; }")
                            .orFail();
                },
                flags);
    }

    private static TcpStream stream(DirectCluster cluster) {
        cluster.pod(1).awaitPing(cluster.pod(2), cluster::describe);
        return TcpStream.open(cluster.lab(), cluster.pod(1), cluster.pod(2));
    }

    @Test
    void connectionsAreCachedOrTheStatusSaysWhyNot() {
        try (DirectCluster cluster = DirectCluster.start(
                Lab.open(), 2, CacheProbe::enableBridgeNetfilter, FLAG, OFF, "--ipalloc-range6=" + Lab.IPV6_RANGE)) {
            try (TcpStream stream = stream(cluster)) {
                if (!CacheProbe.kernelHasTcx()) {
                    awaitStatus(cluster.agent(1), "eBPF: off, because it needs Linux 6.6 or later");
                    stream.awaitProgress(cluster::describe);
                    return;
                }
                awaitCached(stream, cluster.agent(1), "to_tunnel", "from_tunnel");
            }
            TestPod here = cluster.pod(1).withDerivedIpv6(Lab.IPV6_RANGE);
            try (TcpStream ipv6 =
                            TcpStream.open(cluster.lab(), here, cluster.pod(2).withDerivedIpv6(Lab.IPV6_RANGE));
                    TcpStream local =
                            TcpStream.open(cluster.lab(), cluster.node(1).pod("near"), cluster.pod(1))) {
                awaitCached(local, cluster.agent(1), "local");
                awaitCached(ipv6, cluster.agent(1), "to_tunnel", "from_tunnel");
            }
            awaitStatus(cluster.agent(1), "eBPF: on for 2 containers, over eth0");
            awaitStatus(cluster.agent(2), "eBPF: on for 1 container, over eth0");

            // Paused first, so that it cannot reconcile its programs with the loss of its only peer.
            cluster.agent(2).pause();
            cluster.agent(1).kill();
            cluster.agent(2).kill();
            for (Node node : cluster.lab().nodes()) {
                assertThat(CacheProbe.programs(node, "eth0")).isEqualTo(2);
                String state =
                        "--db-prefix=" + cluster.lab().directory(node.name()).resolve("weave");
                CommandResult removal = node.equals(cluster.node(1))
                        ? node.fastdp("hand-back", "--name=" + node.peerName(), state)
                        : node.fastdp("reset", "--force", state);
                assertThat(removal.orFail().output()).contains("eBPF programs");
                assertThat(CacheProbe.programs(node, "eth0")).isZero();
                assertThat(node.run("nft", "list", "tables").output()).doesNotContain("fastdp-ebpf");
            }
        }
    }

    @Test
    @Thorough
    void connectionSurvivesRestartsAndTheRemovalOfTheFlag() {
        try (DirectCluster cluster = start(FLAG, OFF);
                TcpStream stream = stream(cluster)) {
            awaitCached(stream, cluster.agent(1), "to_tunnel", "from_tunnel");
            for (Agent.End end : List.of(Agent.End.TERM, Agent.End.KILL)) {
                cluster.node(1).awaitSaved(cluster.node(2), cluster.pod(2));
                end.of(cluster.agent(1));
                Await.pause(Duration.ofSeconds(5));
                stream.awaitProgress(cluster::describe);
                cluster.relaunch(1, FLAG, OFF);
                awaitCached(stream, cluster.agent(1), "to_tunnel", "from_tunnel");
                assertThat(CacheProbe.programs(cluster.node(1), "eth0")).isEqualTo(2);
            }

            cluster.agent(1).kill();
            cluster.relaunch(1, FLAG + "=false", OFF);

            Await.until(
                    "the removal of the programs",
                    Lab.COMMAND_LIMIT,
                    cluster::describe,
                    () -> CacheProbe.programs(cluster.node(1), "eth0") == 0
                            && !cluster.node(1)
                                    .run("nft", "list", "tables")
                                    .output()
                                    .contains("fastdp-ebpf"));
            stream.awaitProgress(cluster::describe);
            assertThat(cluster.node(1)
                            .run("sysctl", "-n", "net.netfilter.nf_conntrack_tcp_be_liberal")
                            .output()
                            .strip())
                    .isEqualTo("1");
        }
    }

    @Test
    @Thorough
    void connectionFollowsChangesOfPathAndIsCountedAsDirect() {
        try (DirectCluster cluster = start(FLAG);
                TcpStream stream = stream(cluster)) {
            awaitCached(stream, cluster.agent(1), "to_direct", "from_direct");
            double cached = CacheProbe.packets(cluster.agent(1), "to_direct");
            assertThat(cluster.agent(1).metric("fastdp_direct_sent_packets_total"))
                    .isGreaterThanOrEqualTo(cached);

            try (SwitchFilter filter = SwitchFilter.dropIpv4(cluster.node(1), cluster.node(2))) {
                cluster.await(TUNNEL, stream, cluster.pod(1), cluster.pod(2));
                awaitCached(stream, cluster.agent(1), "to_tunnel", "from_tunnel");
                assertThat(filter.dropped()).isPositive();
            }

            cluster.await(DIRECT, stream, cluster.pod(1), cluster.pod(2));
            awaitCached(stream, cluster.agent(1), "to_direct", "from_direct");
        }
    }

    @Test
    @Thorough
    void connectionThatBecomesEncryptedIsNoLongerEncapsulatedByTheCache() {
        try (DirectCluster cluster = start(FLAG, OFF);
                TcpStream stream = stream(cluster)) {
            awaitCached(stream, cluster.agent(1), "to_tunnel", "from_tunnel");
            String password = "--password=a-long-enough-password";
            cluster.agent(1).kill();
            cluster.agent(2).kill();

            cluster.relaunchAll(FLAG, OFF, password);

            try (PacketCapture wire = PacketCapture.onSwitch(cluster.lab());
                    TcpStream local =
                            TcpStream.open(cluster.lab(), cluster.node(1).pod("near"), cluster.pod(1))) {
                awaitCached(local, cluster.agent(1), "local");
                awaitCached(stream, cluster.agent(1), "to_tunnel_port", "from_tunnel_port");
                assertThat(wire.packets()).isNotEmpty().noneMatch(CapturedPacket::inVxlan);
            }
            assertThat(CacheProbe.packets(cluster.agent(1), "to_tunnel")).isZero();
        }
    }

    @Test
    @Thorough
    void bandwidthLimitsCapturesAndHostRulesSeeTheirPackets() {
        try (DirectCluster cluster = start(FLAG, OFF);
                TcpStream stream = stream(cluster)) {
            Node node = cluster.node(1);
            Agent agent = cluster.agent(1);
            String port = containerPort(node);
            awaitCached(stream, agent, "to_tunnel", "from_tunnel");

            node.run(("tc qdisc add dev " + port + " root tbf rate 100mbit burst 100k limit 1m").split(" "))
                    .orFail();
            assertUncached(stream, agent);
            node.run("tc", "qdisc", "delete", "dev", port, "root").orFail();
            awaitCached(stream, agent, "to_tunnel", "from_tunnel");

            RunningCommand capture = node.start(
                    "capture",
                    Environment.program().toString(),
                    "capture",
                    "-w",
                    cluster.lab().directory("capture").resolve("pod.pcapng").toString(),
                    cluster.pod(1).address());
            try (capture) {
                assertUncached(stream, agent);
            }
            awaitCached(stream, agent, "to_tunnel", "from_tunnel");

            node.run("nft", "add rule inet host forward meta l4proto tcp drop").orFail();
            Await.pause(Duration.ofMillis(1100));
            List<CapturedPacket> later =
                    PacketCapture.onSwitch(cluster.lab(), () -> Await.pause(Duration.ofSeconds(2)));
            assertThat(later).noneMatch(packet -> packet.isFrom(cluster.pod(1).address()) && packet.isTcp());
        }
    }

    @Test
    @Thorough
    void ingressFilterOfTheCardSeesItsPackets() {
        try (DirectCluster cluster = start(FLAG, OFF);
                TcpStream stream = stream(cluster)) {
            Node node = cluster.node(1);
            Agent agent = cluster.agent(1);
            node.run("tc qdisc add dev eth0 root tbf rate 1gbit burst 1m limit 10m".split(" "))
                    .orFail();
            node.run("tc qdisc add dev eth0 ingress".split(" ")).orFail();
            Await.pause(Duration.ofSeconds(2));
            awaitCached(stream, agent, "to_tunnel", "from_tunnel");

            node.run("tc filter add dev eth0 ingress protocol ip u32 match u32 0 0".split(" "))
                    .orFail();

            awaitStatus(agent, "only sending on eth0, because of ingress filters");
            awaitCached(stream, agent, "to_tunnel");
            double received = CacheProbe.packets(agent, "from_tunnel");
            awaitCached(stream, agent, "to_tunnel");
            assertThat(CacheProbe.packets(agent, "from_tunnel")).isEqualTo(received);

            node.run("tc filter delete dev eth0 ingress".split(" ")).orFail();
            awaitCached(stream, agent, "from_tunnel");
        }
    }

    @Test
    @Thorough
    void foreignProgramsSeeTheirPackets() throws IOException {
        byte[] returnNext = {(byte) 0xb7, 0, 0, 0, -1, -1, -1, -1, (byte) 0x95, 0, 0, 0, 0, 0, 0, 0};
        try (DirectCluster cluster = start(FLAG, OFF);
                TcpStream stream = stream(cluster);
                BpfProgram foreign = BpfProgram.load("foreign", returnNext)) {
            Node node = cluster.node(1);
            awaitCached(stream, cluster.agent(1), "to_tunnel", "from_tunnel");

            CacheProbe.attach(node, "eth0", Tcx.Direction.INGRESS, foreign);
            awaitStatus(cluster.agent(1), "on for 1 container, over eth0; only sending on eth0");

            CacheProbe.attach(node, containerPort(node), Tcx.Direction.EGRESS, foreign);
            assertUncached(stream, cluster.agent(1));
        }
    }

    private static String containerPort(Node node) {
        return node.links().stream()
                .filter(name -> name.startsWith("vethwepl"))
                .findFirst()
                .orElseThrow();
    }

    private static void assertUncached(TcpStream stream, Agent agent) {
        awaitStatus(agent, "eBPF: on for 0 containers, over eth0; 1 excluded");
        Await.until("a stream that passes the cache by", Lab.COMMAND_LIMIT, agent::log, () -> {
            double before = CacheProbe.packets(agent, "to_tunnel") + CacheProbe.packets(agent, "from_tunnel");
            Await.pause(Duration.ofSeconds(2));
            stream.awaitProgress(agent::log);
            return CacheProbe.packets(agent, "to_tunnel") + CacheProbe.packets(agent, "from_tunnel") == before;
        });
    }

    @Test
    @Thorough
    void doctorSuggestsTheFlagToABusyNodeUnlessItIsDeclined() {
        assumeFalse(Environment.cachesConnections(), "all agents of this run have the flag");
        try (DirectCluster cluster = start(OFF)) {
            Node node = cluster.node(1);
            assertThat(node.fastdp("doctor").output()).doesNotContain(FLAG, DirectCluster.ON);
            cluster.pod(1).awaitTcp(cluster.pod(2), cluster::describe);
            RunningCommand flood = cluster.pod(1).startIperf(cluster.pod(2), 200, "-u", "-l64", "-b20M");
            try (flood) {
                Await.until(
                        "the doctor's note",
                        Lab.COMMAND_LIMIT,
                        () -> node.fastdp("doctor").output(),
                        () -> node.fastdp("doctor").output().contains("start the agent with --ebpf (EBPF=1)"));

                cluster.agent(1).stop();
                cluster.relaunch(1, FLAG + "=false", OFF);

                assertThat(node.fastdp("doctor").output()).doesNotContain(FLAG);
            }
        }
    }

    @Test
    @Thorough
    void cacheFollowsBridgeNetfilterAndWorksWithoutIt() {
        try (DirectCluster cluster = start(FLAG, OFF);
                TcpStream stream = stream(cluster)) {
            Node node = cluster.node(1);
            BooleanSupplier hasBridgeTable =
                    () -> node.run("nft", "list table bridge fastdp-ebpf").succeeded();

            node.run("sysctl", "-qw", "net.bridge.bridge-nf-call-iptables=0").orFail();
            Await.until("the bridge's table", Lab.COMMAND_LIMIT, cluster::describe, hasBridgeTable);
            Await.pause(Duration.ofSeconds(2)); // The metrics may still count packets of the earlier entries.
            awaitCached(stream, cluster.agent(1), "to_tunnel", "from_tunnel");

            CacheProbe.enableBridgeNetfilter(node);
            Await.until(
                    "that table's removal", Lab.COMMAND_LIMIT, cluster::describe, () -> !hasBridgeTable.getAsBoolean());
            Await.pause(Duration.ofSeconds(2));
            awaitCached(stream, cluster.agent(1), "to_tunnel", "from_tunnel");
        }
    }
}
