package io.fastdp.flows.naming;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.json.JsonField;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.flows.history.Rows;
import io.fastdp.kubernetes.objects.PodObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkloadsTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            ReplicaSet,  web-5d8f7,       pod-template-hash,                  web,       Deployment,  false
            ReplicaSet,  web-5d8f7,       rollouts-pod-template-hash,         web,       Rollout,     false
            StatefulSet, db,              statefulset.kubernetes.io/pod-name, db,        StatefulSet, false
            Job,         backup-29980800, job-name,                           backup,    CronJob,     false
            Job,         migrate-2,       job-name,                           migrate-2, Job,         true
            Node,        node01,          tier,                               the-pod,   Node,        true
            """)
    void workloadOutlastsItsPods(
            String kind, String owner, String label, String name, String controller, boolean isKept) {
        PodObject pod = JsonField.root(Map.of(
                        "metadata",
                        Map.of(
                                "labels",
                                Map.of(label, "5d8f7"),
                                "ownerReferences",
                                List.of(Map.of("kind", kind, "name", owner, "controller", true)))))
                .asLenient(PodObject.class);

        assertThat(Workloads.of(new PodRef("shop", "the-pod", ""), pod))
                .isEqualTo(Rows.pod(controller, name, isKept ? label + "=5d8f7" : label));
    }

    @Test
    void probedPortsAreRecordedByNumber() throws IOException {
        PodObject pod = JsonField.parse("""
                {"spec": {"containers": [{"ports": [{"name": "admin", "containerPort": 9090}, {"name": "main", "containerPort": 80}],
                  "livenessProbe": {"httpGet": {"port": "admin"}}, "readinessProbe": {"grpc": {"port": 50051}},
                  "startupProbe": {"exec": {}}, "lifecycle": {"preStop": {"httpGet": {"port": 81}}}}]}}""".getBytes(StandardCharsets.UTF_8)).asLenient(PodObject.class);

        assertThat(Workloads.of(new PodRef("shop", "web", ""), pod)
                        .template()
                        .orElseThrow()
                        .probedPorts())
                .containsExactly(81, 9090, 50_051);
    }
}
