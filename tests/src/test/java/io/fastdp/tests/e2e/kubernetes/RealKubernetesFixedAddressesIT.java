package io.fastdp.tests.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Stopwatch;
import com.google.common.collect.ObjectArrays;
import io.fastdp.tests.lab.AnyKernel;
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
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Pods keep their fixed addresses on a real cluster of three nodes. The tests share it, and use different addresses. */
@AnyKernel
@Thorough
@TestMethodOrder(MethodOrderer.MethodName.class)
class RealKubernetesFixedAddressesIT {
    private static final String STATEFUL_SET = """
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: %1$s}
            spec:
              replicas: 3
              podManagementPolicy: Parallel
              selector: {matchLabels: {app: %1$s}}
              template:
                metadata: {labels: {app: %1$s}, annotations: {fastdp.io/ip: "%2$s"}}
                spec:
            %3$s
            """;
    private static final String REDIS = """
            nodeSelector: {kubernetes.io/hostname: %s}
            volumes: [{name: data, hostPath: {path: %s}}]
            containers:
              - name: main
                image: %s
                env: [{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
                args: [--dir, /data/$(POD), --cluster-enabled, "yes", --cluster-node-timeout, "3000", --appendonly, "yes", --protected-mode, "no"]
                volumeMounts: [{name: data, mountPath: /data}]
            """;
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
        kubernetes.kubectl("annotate", "namespace", "default", "fastdp.io/allowed-ips=10.47.0.0/24");
        kubernetes.kubectl("create", "namespace", "guest");
        kubernetes.kubectl("-n", "kube-system", "rollout", "status", "daemonset/weave-net");
        client = run("client", "", 3);
        kubernetes.kubectl("cordon", "node03");
    }

    @AfterAll
    static void stop() {
        lab.close();
    }

    private static void applyManifest() throws IOException {
        kubernetes.apply(RealKubernetesIT.manifest("{name: FIXED_RANGE, value: 10.47.0.0/16}"));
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

    private static void awaitReplicas(String set) {
        for (int ordinal = 0; ordinal < 3; ordinal++) {
            kubernetes.await("create", "pod", set + "-" + ordinal);
        }
        kubernetes.await("condition=Ready", "pod", "-l", "app=" + set);
    }

    private static void assertReplicasAnswerTheFirstPing() {
        awaitReplicas("db");
        for (int ordinal = 0; ordinal < 3; ordinal++) {
            String address = "10.47.0.1" + ordinal;
            assertThat(field("db-" + ordinal, ".status.podIP")).isEqualTo(address);
            client.run("ping", "-c1", "-W2", address).orFail();
        }
    }

    @Test
    void replicasKeepTheirAddressesWhenDeletedDrainedRolledAndScaled() throws IOException {
        String spec = "containers: [{name: main, image: \"" + PauseImage.NAME + "\"}]";
        kubernetes.apply(STATEFUL_SET.formatted("db", "10.47.0.10 - 10.47.0.12\\n", spec.indent(6)));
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

    @Test
    void podWaitsWhileItsAnnotationsCannotBeRead() throws IOException {
        kubernetes.kubectl(
                "patch",
                "clusterrole/weave-net",
                "--type=json",
                "--patch=[{\"op\":\"replace\",\"path\":\"/rules/2/verbs\",\"value\":[\"list\",\"watch\"]}]");
        create("default", "unknown", "10.47.0.26", 2);

        awaitEvent("default", "unknown", "FailedCreatePodSandBox", "it is unknown whether the pod has a fixed address");

        applyManifest();
        kubernetes.await("jsonpath={.status.podIP}=10.47.0.26", "pod", "unknown");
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
        List<String> fixed = moveRedis("redis", "10.47.0.40-10.47.0.42");
        List<String> changed = moveRedis("plain", "");

        Await.until(
                "a broken cluster",
                LIMIT,
                kubernetes::logs,
                () -> redis(changed.get(0), "cluster", "info").contains("cluster_slots_pfail:109"));
        assertThat(redis(changed.get(0), "cluster", "info")).contains("cluster_state:fail");
        for (String address : fixed) {
            assertThat(redis(address, "cluster", "info")).contains("cluster_state:ok", "cluster_slots_ok:16384");
        }
        for (int key = 0; key < 10; key++) {
            assertThat(redis(fixed.get(0), "get", "key" + key).strip()).isEqualTo("value" + key);
        }
        kubernetes.kubectl("delete", "statefulset", "redis", "plain");
    }

    /** Forms a cluster on node 1, stores keys, and restarts all its pods on node 2. Returns their addresses there. */
    private static List<String> moveRedis(String set, String annotation) throws IOException {
        Path data = lab.directory(set);
        for (int ordinal = 0; ordinal < 3; ordinal++) {
            Files.createDirectory(data.resolve(set + "-" + ordinal));
        }
        List<String> before = startRedis(set, annotation, "node01", data);
        List<String> command = new ArrayList<>(List.of("redis-cli", "--cluster-yes", "--cluster", "create"));
        before.forEach(address -> command.add(address + ":6379"));
        client.run(command.toArray(String[]::new)).orFail();
        Await.until(
                "a cluster",
                LIMIT,
                kubernetes::logs,
                () -> before.stream()
                        .allMatch(each -> redis(each, "cluster", "info").contains("cluster_state:ok")));
        for (int key = 0; key < 10; key++) {
            assertThat(redis(before.get(0), "set", "key" + key, "value" + key)).contains("OK");
        }
        kubernetes.kubectl("delete", "statefulset", set, "--cascade=foreground");
        return startRedis(set, annotation, "node02", data);
    }

    private static List<String> startRedis(String set, String annotation, String node, Path data) throws IOException {
        kubernetes.apply(STATEFUL_SET.formatted(
                set, annotation, REDIS.formatted(node, data, RedisImage.NAME).indent(6)));
        awaitReplicas(set);
        List<String> addresses = IntStream.range(0, 3)
                .mapToObj(ordinal -> field(set + "-" + ordinal, ".status.podIP"))
                .toList();
        Await.until(
                "Redis",
                LIMIT,
                kubernetes::logs,
                () -> addresses.stream().allMatch(each -> redis(each, "ping").contains("PONG")));
        return addresses;
    }

    private static String redis(String address, String... command) {
        return client.run(ObjectArrays.concat(new String[] {"redis-cli", "-c", "-h", address}, command, String.class))
                .output();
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
