package io.fastdp.tests.lab.policy;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Lists;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;

/** The pods of common controllers, with the names, owners and labels that these give them in a release or a run. Stateless. */
public final class ControllerPods {
    /**
     * Each line has a workload's name, its pods' name and owner, and their labels. In them, {@code N} is the number of the
     * release or run, and {@code HASH}, {@code RANDOM} and {@code UUID} are random.
     */
    private static final String TABLE = """
            web       web-{HASH}-{RANDOM} ReplicaSet/web-{HASH} app.kubernetes.io/name=web app.kubernetes.io/instance=shop \
            app.kubernetes.io/version=1.{N}.0 helm.sh/chart=web-0.{N}.1 pod-template-hash={HASH}
            migrate   migrate-{N}-{RANDOM} Job/migrate-{N} app.kubernetes.io/name=web app.kubernetes.io/instance=shop \
            job-name=migrate-{N} batch.kubernetes.io/job-name=migrate-{N} batch.kubernetes.io/controller-uid={UUID}
            api       api-{HASH}-{RANDOM} ReplicaSet/api-{HASH} app=backend git=4f2a9c{N} process=api pod-template-hash={HASH}
            queue     queue-{HASH}-{RANDOM} ReplicaSet/queue-{HASH} app=backend git=77be0d{N} process=queue pod-template-hash={HASH}
            cache     cache-{N} StatefulSet/cache app=cache controller-revision-hash=cache-{HASH} \
            statefulset.kubernetes.io/pod-name=cache-{N} apps.kubernetes.io/pod-index={N}
            logs      logs-{RANDOM} DaemonSet/logs k8s-app=logs controller-revision-hash={HASH} pod-template-generation={N}
            backup    backup-2998080{N}-{RANDOM} Job/backup-2998080{N} app=backup job-name=backup-2998080{N} controller-uid={UUID}
            cart      cart-{HASH}-{RANDOM} ReplicaSet/cart-{HASH} app=cart rollouts-pod-template-hash={HASH}
            hello     hello-0000{N}-deployment-{HASH}-{RANDOM} ReplicaSet/hello-0000{N}-deployment-{HASH} app=hello-0000{N} \
            pod-template-hash={HASH} serving.knative.dev/service=hello serving.knative.dev/configuration=hello \
            serving.knative.dev/configurationGeneration={N} serving.knative.dev/revision=hello-0000{N} serving.knative.dev/revisionUID={UUID}
            sales     sales-load-k3x{RANDOM} - tier=airflow component=worker airflow-worker=1{N} airflow_version=2.9.{N} dag_id=sales \
            task_id=load run_id=scheduled__2027-01-0{N}T0000000000-{RANDOM} try_number=1
            driver    etl-{HASH}-driver - spark-role=driver spark-app-name=etl spark-app-selector=spark-{UUID} spark-version=3.5.{N}
            executor  etl-{HASH}-exec-{N} Pod/etl-{HASH}-driver spark-role=executor spark-app-name=etl spark-app-selector=spark-{UUID} \
            spark-exec-id={N} spark-version=3.5.{N}
            build     build-run-{RANDOM}-pod TaskRun/build-run-{RANDOM} app.kubernetes.io/managed-by=tekton-pipelines tekton.dev/task=build \
            tekton.dev/taskRun=build-run-{RANDOM} tekton.dev/taskRunUID={UUID}
            resize    resize-{RANDOM}-{RANDOM} Job/resize-{RANDOM} app.kubernetes.io/name=resize app.kubernetes.io/managed-by=keda-operator \
            app.kubernetes.io/version=2.1{N}.0 scaledjob.keda.sh/name=resize job-name=resize-{RANDOM}
            orders    orders-{N} Cluster/orders cnpg.io/cluster=orders cnpg.io/instanceName=orders-{N} cnpg.io/podRole=instance
            runner    ci-{RANDOM}-runner-{RANDOM} EphemeralRunner/ci-{RANDOM}-runner-{RANDOM} app.kubernetes.io/component=runner \
            app.kubernetes.io/name=ci app.kubernetes.io/version=0.1{N}.0 actions.github.com/scale-set-name=ci pod-template-hash={HASH}
            cleanup   cleanup-2998080{N}-{RANDOM} Job/cleanup-2998080{N} job-name=cleanup-2998080{N} controller-uid={UUID}
            nightly   nightly-179845258{N} Workflow/nightly-179845258{N} workflows.argoproj.io/workflow=nightly-179845258{N} \
            workflows.argoproj.io/completed=false
            """;

    private static final Map<String, List<String>> LINES = TABLE.lines()
            .map(line -> Splitter.on(' ').omitEmptyStrings().splitToList(line))
            .collect(ImmutableMap.toImmutableMap(words -> words.get(0), words -> words.subList(1, words.size())));

    /** The characters of Kubernetes' generated names and template hashes. */
    private static final String ALPHABET = "bcdfghjklmnpqrstvwxz2456789";

    private ControllerPods() {}

    public static List<String> workloads() {
        return List.copyOf(LINES.keySet());
    }

    /** Returns the metadata of a workload's pod in the namespace {@code shop}. */
    public static Map<String, Object> metadata(String workload, int release) {
        Random random = new Random((long) workload.hashCode() * release);
        String hash = random(random, 10);
        String suffix = random(random, 5);
        String uuid = new UUID(random.nextLong(), random.nextLong()).toString();
        List<String> words = Lists.transform(
                LINES.get(workload),
                word -> word.replace("{N}", String.valueOf(release))
                        .replace("{HASH}", hash)
                        .replace("{RANDOM}", suffix)
                        .replace("{UUID}", uuid));
        List<String> owner = Splitter.on('/').splitToList(words.get(1));
        return Map.of(
                "namespace",
                "shop",
                "name",
                words.get(0),
                "labels",
                Splitter.on(' ').withKeyValueSeparator('=').split(String.join(" ", words.subList(2, words.size()))),
                "ownerReferences",
                owner.size() == 1
                        ? List.of()
                        : List.of(Map.of("kind", owner.get(0), "name", owner.get(1), "controller", true)));
    }

    private static String random(Random random, int length) {
        return random.ints(length, 0, ALPHABET.length())
                .mapToObj(at -> ALPHABET.substring(at, at + 1))
                .collect(Collectors.joining());
    }
}
