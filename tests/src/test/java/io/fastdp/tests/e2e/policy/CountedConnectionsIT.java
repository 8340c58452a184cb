package io.fastdp.tests.e2e.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.policy.ListedFlows;
import io.fastdp.tests.lab.policy.PodSockets;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The history has the connections that workloads and the node's programs open, and nothing that only resembles one. */
@AnyConfiguration
class CountedConnectionsIT {
    @AutoClose
    private KubernetesNode cluster;

    private Node node;
    private TestPod web;
    private TestPod db;

    private void start() throws IOException {
        cluster = new KubernetesNode();
        node = cluster.node();
        node.enableForwarding();
        cluster.launch("FLOWS=1", "IPALLOC_RANGE6=" + Lab.IPV6_RANGE).awaitReady();
        cluster.api().put("pods", KubernetesNode.object("""
                {'metadata':{'namespace':'shop','name':'db','labels':{'app':'db'}},
                 'spec':{'nodeName':'node01','containers':[{'readinessProbe':{'tcpSocket':{'port':81}}}]}}"""));
        db = cluster.attach("db");
        web = cluster.runDualStack("web");
    }

    private Map<String, Long> listed(String... options) throws IOException {
        ListedFlows.awaitNamed(node);
        return ListedFlows.of(node, options);
    }

    private static String connect(TestPod to, int port) {
        return ": >/dev/tcp/" + to.address() + "/" + port;
    }

    @Test
    void probesAndLateRepliesAreNotCounted() throws IOException {
        start();
        web.run("bash", "-c", connect(db, 80));
        for (String target :
                List.of(db.address(), db.withDerivedIpv6(Lab.IPV6_RANGE).address())) {
            for (String probe : List.of("", " tcp 80", " tcp 22", " udp 53")) {
                assertThat(node.fastdp(("trace web " + target + probe).split(" "))
                                .output())
                        .contains(target);
            }
        }
        exchangeAfterConntrackForgets(45_000, 5683);
        exchangeAfterConntrackForgets(51_820, 51_820);

        assertThat(listed())
                .isEqualTo(Map.of(
                        "shop/web shop/db 80/tcp allowed", 1L,
                        "shop/web shop/db 5683/udp allowed", 1L,
                        "shop/web shop/db 51820/udp allowed", 1L,
                        "shop/db shop/web 51820/udp allowed", 1L));
        assertThat(listed("--port", "udp/5683")).containsOnlyKeys("shop/web shop/db 5683/udp allowed");
    }

    private void exchangeAfterConntrackForgets(int clientPort, int serverPort) throws IOException {
        node.run("sysctl", "-qw", "net.netfilter.nf_conntrack_udp_timeout=1").orFail();
        try (DatagramSocket client = cluster.lab().inside("web", () -> new DatagramSocket(clientPort));
                DatagramSocket server = cluster.lab().inside("db", () -> new DatagramSocket(serverPort))) {
            DatagramPacket packet = new DatagramPacket(new byte[1], 1, new InetSocketAddress(db.address(), serverPort));
            client.setSoTimeout(PodSockets.TIMEOUT_MILLIS);
            server.setSoTimeout(PodSockets.TIMEOUT_MILLIS);
            client.send(packet);
            server.receive(packet);
            Await.pause(Duration.ofMillis(1500));
            server.send(packet);
            client.receive(packet);
        }
    }

    @Test
    void ownNodeAndMulticastAreCountedButNotTheKubelet() throws IOException {
        start();
        node.run("bash", "-c", connect(db, 80));
        node.run("bash", "-c", connect(db, 81));
        node.run("bash", "-c", connect(db, 81));
        node.run("setpriv", "--reuid=65534", "bash", "-c", connect(db, 81));
        cluster.lab().inside("web", () -> {
            PodSockets.send("239.1.1.1", 45_588, new byte[1]);
            return true;
        });

        String host = "node node01 (" + cluster.bridge().address() + ") shop/db ";
        assertThat(listed())
                .isEqualTo(Map.of(
                        host + "80/tcp allowed",
                        1L,
                        host + "81/tcp allowed",
                        1L,
                        "shop/web 239.1.1.1 45588/udp allowed",
                        1L));
        assertThat(node.fastdp("policy", "suggest", "shop").orFail().errors())
                .contains("kubectl annotate namespace shop");
        node.run("sh", "-ec", "nft list table inet fastdp-flows | unshare -n nft -f -")
                .orFail();
    }

    @Test
    void followPrintsNewConnectionsAndThePolicyThatBlocks() throws IOException {
        start();
        web.run("bash", "-c", connect(db, 79));
        ListedFlows.awaitNamed(node);
        try (RunningCommand follow = node.start("follow", Environment.program().toString(), "flows", "--follow")) {
            Await.until(
                    "the heading",
                    Lab.COMMAND_LIMIT,
                    follow::tail,
                    () -> follow.output().contains("SOURCE"));
            cluster.isolate("web", "'policyTypes':['Egress'],'egress':[{'ports':[{'port':80}]}]");
            cluster.awaitStatus("Policies: 1,");
            cluster.run("other"); // It starts only when the policy is in force.

            web.run("bash", "-c", connect(db, 80));
            web.run("timeout", "0.5", "bash", "-c", connect(db, 22));

            Await.until(
                    "both lines",
                    Lab.COMMAND_LIMIT,
                    follow::tail,
                    () -> follow.output().lines().count() >= 3);
            assertThat(follow.output()
                            .replaceAll(" +", " ")
                            .replaceAll(" \\d{4}-\\S+ \\S+", "")
                            .lines()
                            .skip(1))
                    .containsExactlyInAnyOrder(
                            "shop/web shop/db 80/tcp allowed 1", "shop/web shop/db 22/tcp blocked 1 egress: shop/web");
        }
    }
}
