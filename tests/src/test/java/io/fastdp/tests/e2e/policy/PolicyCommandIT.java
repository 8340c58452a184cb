package io.fastdp.tests.e2e.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

/** The verdicts of {@code fastdp policy} match what the kernel does with real connections. */
@AnyConfiguration
class PolicyCommandIT {
    private static final int SQL = 5432;
    private static final int HTTP = 80;
    private static final int PATIENCE_MILLIS = 1000;

    private static final String CLOSED = """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: closed, namespace: shop}
            spec:
              podSelector:
                matchLabels: {app: db}
              ingress:
              - from:
                - podSelector: {matchLabels: {app: other}}
            """;

    /** A pod that listens on both ports. */
    private static final class Server implements Closeable {
        private final TestPod pod;
        private final List<ServerSocket> sockets = new ArrayList<>();

        Server(TestPod pod) throws IOException {
            this.pod = pod;
            for (int port : List.of(SQL, HTTP)) {
                sockets.add(inside(pod, () -> new ServerSocket(port)));
            }
        }

        Socket connected(TestPod from, int port) throws IOException {
            return inside(from, () -> {
                Socket socket = new Socket();
                try {
                    socket.connect(new InetSocketAddress(pod.address(), port), PATIENCE_MILLIS);
                    return socket;
                } catch (IOException e) {
                    socket.close();
                    throw e;
                }
            });
        }

        boolean isReached(TestPod from, int port) throws IOException {
            try (Socket socket = connected(from, port)) {
                return socket.isConnected();
            } catch (SocketTimeoutException e) {
                return false;
            }
        }

        @Override
        public void close() throws IOException {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        }
    }

    private static <T> T inside(TestPod pod, Callable<T> work) throws IOException {
        try (NetworkNamespace namespace = NetworkNamespace.ofPath(pod.namespace())) {
            return namespace.call(work);
        }
    }

    private static void allowSqlOnly(KubernetesNode kubernetes) {
        kubernetes.allow("db", "web");
        kubernetes
                .api()
                .put(
                        "networkpolicies",
                        KubernetesNode.object("{'metadata':{'namespace':'shop','name':'web'},'spec':{'podSelector':"
                                + "{'matchLabels':{'app':'web'}},'policyTypes':['Egress'],'egress':[{'ports':[{'port':"
                                + SQL + "}]}]}}"));
    }

    @Test
    void explanationsAgreeWithPackets() throws Exception {
        try (KubernetesNode kubernetes = new KubernetesNode()) {
            Node node = kubernetes.node();
            allowSqlOnly(kubernetes);
            kubernetes.launch();
            kubernetes.awaitEnforced();
            List<TestPod> pods = List.of(kubernetes.run("db-0"), kubernetes.run("web-0"), kubernetes.run("other-0"));
            List<String> said = new ArrayList<>();
            List<String> done = new ArrayList<>();

            for (TestPod to : pods) {
                try (Server server = new Server(to)) {
                    for (TestPod from : pods) {
                        for (int port : List.of(SQL, HTTP)) {
                            String connection = from + " " + to + " " + port + " ";
                            CommandResult answer = node.fastdp("policy", "explain", from + "", to + "", port + "");
                            said.add(connection + (answer.status() == 0 ? "allowed" : answer.toString()));
                            done.add(connection + (server.isReached(from, port) ? "allowed" : answer.toString()));
                        }
                    }
                }
            }

            assertThat(said).isEqualTo(done);
            assertThat(said.stream().filter(line -> line.endsWith("allowed"))).hasSize(14);
            assertThat(node.fastdp("policy").orFail().output())
                    .contains("in force", "shop/db-0 (" + pods.get(0).address() + ")\n  ingress: db\n", "1 pod ");
        }
    }

    @Test
    void agentThatEnforcesNoneSaysWhy() throws Exception {
        try (KubernetesNode kubernetes = new KubernetesNode()) {
            Agent.launchInPod(kubernetes.node(), kubernetes.api().uri().toString())
                    .awaitReady();

            CommandResult answer = kubernetes.node().fastdp("policy", "explain", "web-0", "db-0", "80");

            assertThat(answer.status()).isEqualTo(2);
            assertThat(answer.errors()).startsWith("fastdp: this agent enforces no network policies: EXPECT_NPC is 0");
        }
    }

    /** Also before the cluster has its first policy, when the agent knows of no pods. */
    @Test
    void checkNamesConnectionsThatAPolicyWouldForbid() throws Exception {
        try (KubernetesNode kubernetes = new KubernetesNode()) {
            Node node = kubernetes.node();
            kubernetes.launch().awaitReady();
            kubernetes.awaitStatus("Status: the cluster has none");
            TestPod db = kubernetes.run("db-0");
            TestPod web = kubernetes.run("web-0");
            Path file = Files.writeString(kubernetes.lab().directory("files").resolve("closed.yaml"), CLOSED);
            try (Server server = new Server(db);
                    Socket open = server.connected(web, SQL)) {
                assertThat(open.isConnected()).isTrue();

                CommandResult closed = node.program("policy", "check", file.toString());

                assertThat(closed.status()).as(closed.toString()).isEqualTo(1);
                assertThat(closed.output())
                        .startsWith("blocked: 1 of 1 connection of pods in shop")
                        .contains(
                                "shop/web-0 (" + web.address() + ") to shop/db-0 (" + db.address() + "), port 5432/tcp")
                        .contains("ingress: no rule matches, isolated by shop/closed");
                Files.writeString(file, CLOSED.replace("app: other", "app: web"));
                assertThat(node.fastdp("policy", "check", file.toString())
                                .orFail()
                                .output())
                        .startsWith("allowed: ");
                assertThat(node.run("nft", "list", "tables").output()).doesNotContain("fastdp-policy");
            }
        }
    }
}
