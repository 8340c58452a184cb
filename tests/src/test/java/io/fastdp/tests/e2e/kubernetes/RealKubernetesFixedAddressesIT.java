package io.fastdp.tests.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Stopwatch;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.direct.RoundTrip;
import io.fastdp.tests.lab.kubernetes.ClusterConditions;
import io.fastdp.tests.lab.kubernetes.OciImage;
import io.fastdp.tests.lab.kubernetes.PauseImage;
import io.fastdp.tests.lab.kubernetes.RealKubernetes;
import io.fastdp.tests.lab.kubernetes.RedisImage;
import io.fastdp.tests.lab.manual.Page;
import io.fastdp.tests.lab.manual.Terminal;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Pods keep their fixed addresses on a real cluster of three nodes. The tests share it, and use different addresses. */
@AnyConfiguration(repeatedInMain = false)
@Thorough
@TestMethodOrder(MethodOrderer.MethodName.class)
@Needs({Need.KUBERNETES, Need.IMAGE})
class RealKubernetesFixedAddressesIT {
    private static final String POD = """
            apiVersion: v1
            kind: Pod
            metadata: {namespace: %s, name: %s, labels: {app: %2$s}, annotations: {fastdp.io/ip: "%s"}}
            spec: {nodeName: node%02d, containers: [{name: main, image: "%s"}]}
            """;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private static Lab lab;
    private static RealKubernetes kubernetes;
    private static TestPod client;

    @BeforeAll
    static void start() throws IOException {
        lab = Lab.open();
        kubernetes = RealKubernetes.start(
                lab,
                3,
                new ClusterConditions().images(OciImage.archive(), RedisImage.create(lab.directory("redis-image"))));
        applyManifest();
        kubernetes.kubectl("-n", "kube-system", "rollout", "status", "daemonset/weave-net");
        kubernetes.kubectl("cordon", "node03");
        kubernetes.kubectl("create", "namespace", "guest");
        followGuide();
        client = run("client", "", 3);
    }

    /** Sets the fixed range, allows it in the default namespace, and starts the StatefulSet {@code db}. */
    private static void followGuide() throws IOException {
        Terminal terminal = kubernetes.workstation();
        Page.read("docs/guides/fixed-addresses.md")
                .before("The annotations")
                .replacing("image: \"busybox:1.37\", command: [sleep, infinity]", "image: \"" + PauseImage.NAME + "\"")
                .blocks()
                .forEach(block -> System.out.print(terminal.paste(block.commands())));
    }

    @AfterAll
    static void stop() {
        lab.close();
    }

    private static void applyManifest() throws IOException {
        kubernetes.apply(RealKubernetes.manifest("{name: IPALLOC_RANGE6, value: '" + Lab.IPV6_RANGE + "'}"));
    }

    private static void create(String namespace, String name, String addresses, int node) throws IOException {
        kubernetes.apply(POD.formatted(namespace, name, addresses, node, PauseImage.NAME));
    }

    private static TestPod run(String name, String addresses, int node) throws IOException {
        create("default", name, addresses, node);
        kubernetes.await("condition=Ready", "pod", name);
        return kubernetes.pod(name);
    }

    private static String field(String pod, String path) {
        return kubernetes.kubectl("get", "pod", pod, "--output=jsonpath={" + path + "}");
    }

    private static void awaitEvent(String namespace, String pod, String reason, String text) {
        Await.until(
                reason + " on " + pod,
                LIMIT,
                kubernetes::logs,
                () -> kubernetes
                        .kubectl(
                                "get",
                                "events",
                                "-n",
                                namespace,
                                "--field-selector=involvedObject.name=" + pod + ",reason=" + reason)
                        .contains(text));
    }

    private static void assertReplicasAnswerTheFirstPing() {
        kubernetes.awaitReplicas("db", 3);
        for (int ordinal = 0; ordinal < 3; ordinal++) {
            String address = "10.47.0.1" + ordinal;
            String ipv6 = "fd00:32::a2f:" + Integer.toHexString(10 + ordinal);
            assertThat(field("db-" + ordinal, ".status.podIPs[*].ip")).isEqualTo(address + " " + ipv6);
            client.run("ping", "-c1", "-W2", address).orFail();
            client.run("ping", "-c1", "-W2", ipv6).orFail();
        }
    }

    @Test
    void replicasKeepTheirAddressesWhenDeletedDrainedRolledAndScaled() {
        assertReplicasAnswerTheFirstPing();

        for (int ordinal = 0; ordinal < 3; ordinal++) {
            kubernetes.kubectl("delete", "pod", "db-" + ordinal);
            assertReplicasAnswerTheFirstPing();
        }
        for (String node : List.of("node01", "node02")) {
            kubernetes.kubectl("drain", node, "--pod-selector=app=db");
            assertReplicasAnswerTheFirstPing();
            assertThat(field("db-0", ".spec.nodeName")).isNotEqualTo(node);
            kubernetes.kubectl("uncordon", node);
        }
        kubernetes.kubectl("rollout", "restart", "statefulset/db");
        kubernetes.kubectl("rollout", "status", "statefulset/db");
        assertReplicasAnswerTheFirstPing();
        kubernetes.kubectl("scale", "statefulset/db", "--replicas=1");
        kubernetes.await("delete", "pod/db-1", "pod/db-2");
        kubernetes.kubectl("scale", "statefulset/db", "--replicas=4");
        awaitEvent(
                "default", "db-3", "FixedAddressInvalid", "the list has 3 addresses, but replica 3 needs at least 4");
        kubernetes.kubectl("scale", "statefulset/db", "--replicas=3");
        kubernetes.await("delete", "pod/db-3");
        assertReplicasAnswerTheFirstPing();

        kubernetes.kubectl("-n", "kube-system", "rollout", "restart", "daemonset/weave-net");
        kubernetes.kubectl("-n", "kube-system", "rollout", "status", "daemonset/weave-net");
        assertReplicasAnswerTheFirstPing();

        String node = field("db-1", ".spec.nodeName");
        for (Node each : lab.nodes()) {
            assertThat(each.run("ipset", "test", "weaver-no-masq-local", "10.47.0.11")
                            .succeeded())
                    .as("exempt from masquerading on %s", each)
                    .isEqualTo(each.name().equals(node));
            assertThat(each.fastdp("doctor").output()).doesNotContain("10.47.0.1", "has the fixed range");
        }
        assertThat(lab.node(3).fastdp("ip", "list").output())
                .containsPattern("default/db-1 +10.47.0.11 fixed, on " + node);
        assertThat(lab.node(3).fastdp("trace", client.address(), "10.47.0.11").output())
                .contains("10.47.0.11 is the fixed address of pod default/db-1 on " + node);
        assertThat(lab.node(3)
                        .fastdp("trace", "--json", client.address(), "10.47.0.11")
                        .output())
                .contains("\"fixed\":[{\"address\":\"10.47.0.11\",\"pod\":\"default/db-1\"");
        assertThat(lab.node(3).fastdp("ip", "claim", "vm", "10.47.0.11/12").errors())
                .contains("fixed address of pod default/db-1");
        kubernetes.kubectl("delete", "statefulset/db");
    }

    @Test
    void podsThatCannotHaveTheirAddressWaitWithAnEvent() throws IOException {
        lab.node(2).fastdp("ip", "claim", "vm", "10.47.0.21/12").orFail();
        run("holder", "10.47.0.20/12", 1);

        create("default", "second", "10.47.0.20, 10.47.0.21", 3);
        create("default", "outside", "10.32.0.99", 1);
        create("guest", "intruder", "10.47.0.22", 2);

        awaitEvent(
                "default",
                "second",
                "FixedAddressTaken",
                "held by pod default/holder; 10.47.0.21 is held by vm on node node02");
        awaitEvent("default", "outside", "FixedAddressInvalid", "not within the fixed range 10.47.0.0/16");
        awaitEvent("guest", "intruder", "FixedAddressNotAllowed", "namespace guest may not use 10.47.0.22");
        assertThat(field("second", ".status.podIP") + field("outside", ".status.podIP"))
                .isEmpty();
        kubernetes.kubectl("delete", "pod", "holder", "outside");
        kubernetes.kubectl("delete", "pod", "-n", "guest", "intruder");
        kubernetes.await("jsonpath={.status.podIP}=10.47.0.20", "pod", "second");
    }

    @Test
    void olderManifestStopsOnlyAnnotatedPods() throws IOException {
        kubernetes.kubectl(
                "-n",
                "kube-system",
                "patch",
                "role/weave-net",
                "--type=json",
                "--patch=[{\"op\":\"replace\",\"path\":\"/rules/1/resourceNames\",\"value\":[\"other\"]}]");
        create("default", "early", "10.47.0.25", 1);

        awaitEvent("default", "early", "FixedAddressUnavailable", "apply the manifest of this release");
        client.awaitPing(run("ordinary", "", 1), kubernetes::logs);

        applyManifest();
        kubernetes.await("jsonpath={.status.podIP}=10.47.0.25", "pod", "early");
    }

    /** Only the agent uses the API server's Service address, so the kubelet goes on. */
    private static void cutAgentOffApiServer(int node) {
        lab.node(node)
                .run(
                        "nft",
                        "table ip no-api { chain out { type filter hook output priority 0; ct original ip daddr 10.96.0.1 drop; }; }")
                .orFail();
    }

    private static void reconnectAgent(int node) {
        lab.node(node).run("nft", "delete table ip no-api").orFail();
    }

    @Test
    void podWaitsWhileTheApiServerIsUnreachable() throws IOException {
        cutAgentOffApiServer(2);
        try {
            create("default", "unknown", "10.47.0.26", 2);

            awaitEvent(
                    "default",
                    "unknown",
                    "FailedCreatePodSandBox",
                    "it is unknown whether the pod has a fixed address");
        } finally {
            reconnectAgent(2);
        }
        kubernetes.await("jsonpath={.status.podIP}=10.47.0.26", "pod", "unknown");
    }

    /** The watches of nodes 1 and 3 still list the old pod, and the agent of node 3 also reads its gossip late. */
    @Test
    void watchesThatLagDoNotLendTheOldPodsLabelsToTheNewOne() throws IOException {
        TestPod old = run("trusted", "10.47.0.60", 1);
        TestPod bystander = run("bystander", "", 2);
        List<TestPod> servers = List.of(run("safe", "", 3), run("vault", "", 1));
        kubernetes.kubectl("label", "pod", "vault", "safe", "--overwrite", "app=vault");
        kubernetes.apply(
                RealKubernetesIT.WEB_FOR_CLIENT.replace("web", "vault").replace("app: client", "app: trusted"));
        for (TestPod server : servers) {
            Await.until("the policy", LIMIT, kubernetes::logs, () -> !bystander.reaches(server));
            old.awaitPing(server, kubernetes::logs);
        }
        cutAgentOffApiServer(1);
        cutAgentOffApiServer(3);
        kubernetes.onNode(1, "kill -STOP $(pidof kubelet)").orFail();
        try {
            kubernetes.kubectl("delete", "pod", "trusted", "--force");
            List<String> received = servers.stream()
                    .map(RealKubernetesFixedAddressesIT::echoRequests)
                    .toList();

            kubernetes
                    .onNode(3, "kill -STOP $(pidof java); (sleep 4; kill -CONT $(pidof java)) >/dev/null 2>&1 &")
                    .orFail();
            TestPod heir = run("untrusted", "10.47.0.60", 2);

            assertThat(kubernetes
                            .onNode(3, "grep State /proc/$(pidof java)/status")
                            .orFail()
                            .output())
                    .as("the agent that the pod must have waited for")
                    .doesNotContain("stopped");
            for (TestPod server : servers) {
                assertThat(heir.reaches(server)).as("reaches %s", server).isFalse();
            }
            assertThat(servers.stream().map(RealKubernetesFixedAddressesIT::echoRequests))
                    .isEqualTo(received);
            heir.awaitPing(client, kubernetes::logs);
        } finally {
            kubernetes.onNode(1, "kill -CONT $(pidof kubelet)");
            reconnectAgent(1);
            reconnectAgent(3);
        }
        assertThat(kubernetes.kubectl("-n", "kube-system", "logs", "-l", "name=weave-net", "--tail=-1"))
                .doesNotContain("has not confirmed");
    }

    /** Calls the plugin for a further interface of a pod on node 1, as Multus does. */
    private static String addInterface(String namespace, String pod, String arguments) {
        return kubernetes.onNode(1, """
                        ip netns add %2$s 2>/dev/null
                        export CNI_COMMAND=ADD CNI_IFNAME=net1 CNI_PATH=/opt/cni/bin CNI_NETNS=/run/netns/%2$s
                        export CNI_CONTAINERID=$(echo %2$s | sha256sum | cut -c 1-64)
                        export CNI_ARGS='IgnoreUnknown=true;K8S_POD_NAMESPACE=%1$s;K8S_POD_NAME=%2$s;%3$s'
                        echo '{"cniVersion":"1.0.0","name":"weave","type":"weave-net"}' | /opt/cni/bin/weave-net
                        """.formatted(namespace, pod, arguments)).output();
    }

    @Test
    void addressThatIsRequestedThroughCniNeedsThePermissionToo() throws IOException {
        create("guest", "asking", "", 1);
        run("allowed", "", 1);
        kubernetes.await("condition=Ready", "pod", "-n", "guest", "asking");

        assertThat(addInterface("guest", "asking", "IP=10.47.0.70")).contains("namespace guest may not use 10.47.0.70");
        assertThat(addInterface("guest", "asking", "MAC=0a:58:0a:2f:00:46"))
                .contains("is reserved for the container with the address 10.47.0.70");
        assertThat(addInterface("default", "allowed", "IP=10.47.0.70")).contains("10.47.0.70/12");
        client.run("ping", "-c1", "-W2", "10.47.0.70").orFail();
    }

    /** A node announces a claim up to a second later, and each request here follows the last one at once. */
    @Test
    void claimAndPodNeverTakeOneAddress() throws IOException {
        run("racer", "", 1);
        lab.node(2).fastdp("ip", "claim", "racing", "10.47.0.80/12").orFail();

        assertThat(addInterface("default", "racer", "IP=10.47.0.80"))
                .contains("10.47.0.80 is held by racing on node node02");
        assertThat(addInterface("default", "racer", "IP=10.47.0.81")).contains("10.47.0.81/12");
        assertThat(lab.node(2).fastdp("ip", "claim", "racing", "10.47.0.81/12").errors())
                .contains("fixed address of pod default/racer");
    }

    @Test
    void vacantAddressCanBeClaimedOnlyInANamespaceThatMayUseIt() throws IOException {
        TestPod pod = run("floater", "", 1);
        pod.run("sh", "-ec", "ip address add 10.47.0.30/12 dev eth0; ip address add 10.47.1.30/12 dev eth0")
                .orFail();

        Await.until(
                "the floating address",
                LIMIT,
                kubernetes::logs,
                () -> client.run("ping", "-c1", "-W1", "10.47.0.30").succeeded());
        Await.until("a refused claim", LIMIT, kubernetes::logs, () -> {
            assertThat(client.run("ping", "-c1", "-W1", "10.47.1.30").succeeded())
                    .isFalse();
            return lab.node(1).fastdp("status").output().contains("10.47.1.30");
        });
        lab.node(1)
                .run("sh", "-c", "nft list table bridge fastdp-sources | sed s/fastdp-sources/copy/ | nft -c -f -")
                .orFail();
        kubernetes.kubectl("delete", "pod", "floater");
    }

    @Test
    void redisClusterSurvivesAMoveOfAllItsPodsOnlyWithTheAnnotation() throws IOException {
        RedisClusters redis = new RedisClusters(lab, kubernetes, client);
        List<String> fixed = redis.formAndMove("redis", "10.47.0.40 - 10.47.0.42\\n");
        List<String> changed = redis.formAndMove("plain", "");

        Await.until(
                "a broken cluster",
                LIMIT,
                kubernetes::logs,
                () -> redis.call(changed.get(0), "cluster", "info").contains("cluster_slots_pfail:109"));
        assertThat(redis.call(changed.get(0), "cluster", "info")).contains("cluster_state:fail");
        for (String address : fixed) {
            assertThat(redis.call(address, "cluster", "info")).contains("cluster_state:ok", "cluster_slots_ok:16384");
        }
        for (int key = 0; key < 10; key++) {
            assertThat(redis.call(fixed.get(0), "get", "key" + key).strip()).isEqualTo("value" + key);
        }
        kubernetes.kubectl("delete", "statefulset", "redis", "plain");
    }

    /** The kubelet stays stopped, so that only the agent can cut the stale container off. */
    @Test
    void withItsNodeCutOffAnAddressMovesAndTheStaleContainerLosesIt() throws IOException {
        TestPod stale = run("stale", "10.47.0.50", 1);
        TestPod neighbour = run("neighbour", "", 1);
        neighbour.awaitPing(stale, kubernetes::logs);
        client.awaitPing(stale, kubernetes::logs);
        TestPod guarded = run("web", "", 3);
        kubernetes.apply(RealKubernetesIT.WEB_FOR_CLIENT.replace("app: client", "app: stale"));
        Await.until("the policy", LIMIT, kubernetes::logs, () -> !neighbour.reaches(guarded));
        stale.awaitPing(guarded, kubernetes::logs);
        // A node blocks the addresses of its share that belong to no known pod, as a new pod's fixed address would.
        String blocked = lab.nodes().stream()
                .map(each -> each.run("sh", "-c", "nft list table inet fastdp-policy | sed -n '/set own4/,/}/p'")
                        .output())
                .collect(Collectors.joining());
        assertThat(blocked).contains("10.46.").doesNotContain("10.47.");
        RoundTrip.awaitDirectIfRequested(lab, client, stale, kubernetes::logs);
        Node node = lab.node(1);
        kubernetes.onNode(1, "kill -STOP $(pidof kubelet)").orFail();
        try {
            node.run(
                            "nft",
                            "table netdev cut { chain in { type filter hook ingress device eth0 priority -500; policy drop; }; chain out { type filter hook egress device eth0 priority 0; policy drop; }; }")
                    .orFail();
            kubernetes.kubectl("delete", "pod", "stale", "--force");
            Stopwatch moving = Stopwatch.createStarted();
            TestPod heir = run("heir", "10.47.0.50", 2);
            client.run("ping", "-c1", "-W2", heir.address()).orFail();
            System.out.println("the address has moved after " + moving);
            assertThat(heir.reaches(guarded))
                    .as("has the labels of the stale pod")
                    .isFalse();
            RoundTrip.awaitDirectIfRequested(lab, client, heir, kubernetes::logs);
            Await.until(
                    "lost connections",
                    LIMIT,
                    kubernetes::logs,
                    () -> !node.fastdp("status", "connections").output().contains("established"));

            node.run("nft", "delete table netdev cut").orFail();
            Await.until(
                    "a connection",
                    LIMIT,
                    kubernetes::logs,
                    () -> node.fastdp("status", "connections").output().contains("established"));
            Await.pause(Duration.ofSeconds(5));

            String received = echoRequests(stale);
            neighbour.awaitPing(heir, kubernetes::logs);
            client.run("ping", "-c3", "-i0.2", heir.address()).orFail();
            assertThat(echoRequests(stale)).isEqualTo(received);
            Await.until(
                    "the detachment",
                    LIMIT,
                    kubernetes::logs,
                    () -> !stale.run("ip", "link", "show", "eth0").succeeded());
        } finally {
            kubernetes.onNode(1, "kill -CONT $(pidof kubelet)");
        }
    }

    private static String echoRequests(TestPod pod) {
        return pod.run("nstat", "-asz", "IcmpInEchos").orFail().output();
    }
}
