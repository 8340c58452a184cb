package io.fastdp.tests.e2e.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.kubernetes.testing.FakeApiServer;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.direct.RoundTrip;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Policies that name a node's address also match its traffic to remote pods, which has the bridge's address as its
 * source.
 */
@AnyConfiguration
class NodeAddressPolicyIT {
    private static final int PORT = 8443;
    private static final int NODE_PORT = 30443;
    private static final Duration SHORT = Duration.ofSeconds(2);
    /** The label of a node's own packets, which a pod can set, too. */
    private static final String FORGERY = "add table ip forge; add chain ip forge output"
            + " { type filter hook output priority 0; }; add rule ip forge output ip dscp set 1";

    @Test
    void policyNamesANodeByTheAddressThatKubernetesShows() throws IOException {
        try (KubernetesNode here = new KubernetesNode()) {
            KubernetesNode there = new KubernetesNode(here);
            Node node = there.node();
            here.isolate("hook", "'ingress':[{'from':[{'ipBlock':{'cidr':'" + node.address() + "/32'}}]}]");
            here.allow("db", "web");
            here.launch();
            there.launch();
            here.awaitEnforced();
            there.awaitEnforced();
            TestPod hook = here.run("hook-0");
            TestPod db = here.run("db-0");
            TestPod pod = there.run("other-0");
            TestPod open = here.run("open-0");
            pod.awaitPing(open, here::status);
            Lab lab = here.lab();
            RoundTrip.awaitDirectIfRequested(lab, pod, open, here.agent()::log);
            try (ServerSocket first = lab.inside(hook.toString(), () -> new ServerSocket(PORT));
                    ServerSocket second = lab.inside(db.toString(), () -> new ServerSocket(PORT))) {
                assertThat(first.isBound() && second.isBound()).isTrue();

                Await.until(
                        "connection of the node's own program",
                        Lab.COMMAND_LIMIT,
                        () -> here.status() + here.agent().log(),
                        () -> connects(lab, node.name(), hook.address(), PORT));
                assertThat(connects(lab, node.name(), db.address(), PORT)).isFalse();
                pod.run("nft", FORGERY).orFail();
                assertThat(connects(lab, pod.toString(), hook.address(), PORT)).isFalse();

                // By a NodePort: it comes with the address of the node, too.
                node.run("sysctl", "-qw", "net.ipv4.ip_forward=1").orFail();
                String to = hook.address() + ":" + PORT;
                node.run(("iptables -t nat -I PREROUTING -p tcp --dport " + NODE_PORT + " -j DNAT --to-destination "
                                        + to)
                                .split(" "))
                        .orFail();
                node.run("iptables -t nat -I POSTROUTING -m conntrack --ctstate DNAT -j MASQUERADE".split(" "))
                        .orFail();
                assertThat(connects(lab, pod.toString(), node.address(), NODE_PORT))
                        .isFalse();
            }
            for (String line : new String[] {
                "node " + node.name() + " to shop/db-0, ingress isolated by shop/db",
                "a client of node " + node.name() + " to shop/hook-0, ingress isolated by shop/hook"
            }) {
                Await.until(
                        line,
                        Lab.COMMAND_LIMIT,
                        here.agent()::log,
                        () -> here.agent().log().contains(line));
            }
            assertNextAgentKeepsTheAddressOfTheOtherNode(here);
        }
    }

    private static void assertNextAgentKeepsTheAddressOfTheOtherNode(KubernetesNode kubernetes) {
        Agent.End.KILL.of(kubernetes.agent());
        // The list of nodes comes after those of policies, namespaces and pods.
        FakeApiServer.Fault late = new FakeApiServer.Fault(200, "", 2000);
        kubernetes
                .api()
                .failing(request ->
                        request.startsWith("GET /api/v1/nodes?limit=500") ? Optional.of(late) : Optional.empty());
        kubernetes.launch();
        CompletableFuture<Void> enforced = CompletableFuture.runAsync(kubernetes::awaitEnforced);
        while (!enforced.isDone()) {
            assertThat(kubernetes.node().run("nft", "list", "sets", "inet").output())
                    .as(kubernetes.agent().log())
                    .contains("set nodes4-");
        }
        enforced.join();
    }

    private static boolean connects(Lab lab, String from, String address, int port) {
        return lab.inside(from, () -> {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(address, port), (int) SHORT.toMillis());
                return true;
            } catch (IOException e) {
                return false;
            }
        });
    }
}
