package io.fastdp.tests.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.kubernetes.RealKubernetes;
import io.fastdp.tests.lab.kubernetes.RedisImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Runs Redis Cluster in StatefulSets of three, and queries it from a pod. */
record RedisClusters(Lab lab, RealKubernetes kubernetes, TestPod client) {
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
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** Forms a cluster on node 1, stores keys, and restarts all its pods on node 2. Returns their addresses there. */
    List<String> formAndMove(String set, String annotation) throws IOException {
        Path data = lab.directory(set);
        for (int ordinal = 0; ordinal < 3; ordinal++) {
            Files.createDirectory(data.resolve(set + "-" + ordinal));
        }
        List<String> before = start(set, annotation, "node01", data);
        List<String> command = new ArrayList<>(List.of("redis-cli", "--cluster-yes", "--cluster", "create"));
        before.forEach(address -> command.add(address + ":6379"));
        client.run(command.toArray(String[]::new)).orFail();
        Await.until(
                "a cluster",
                LIMIT,
                kubernetes::logs,
                () -> before.stream()
                        .allMatch(each -> call(each, "cluster", "info").contains("cluster_state:ok")));
        for (int key = 0; key < 10; key++) {
            assertThat(call(before.get(0), "set", "key" + key, "value" + key)).contains("OK");
        }
        kubernetes.kubectl("delete", "statefulset", set, "--cascade=foreground");
        return start(set, annotation, "node02", data);
    }

    private List<String> start(String set, String annotation, String node, Path data) throws IOException {
        kubernetes.apply(STATEFUL_SET.formatted(
                set, annotation, REDIS.formatted(node, data, RedisImage.NAME).indent(6)));
        kubernetes.awaitReplicas(set, 3);
        List<String> addresses = IntStream.range(0, 3)
                .mapToObj(ordinal ->
                        kubernetes.kubectl("get", "pod", set + "-" + ordinal, "--output=jsonpath={.status.podIP}"))
                .toList();
        Await.until(
                "Redis",
                LIMIT,
                kubernetes::logs,
                () -> addresses.stream().allMatch(each -> call(each, "ping").contains("PONG")));
        return addresses;
    }

    /** Runs a command on one server. */
    String call(String address, String... command) {
        return client.run(ObjectArrays.concat(new String[] {"redis-cli", "-c", "-h", address}, command, String.class))
                .output();
    }
}
