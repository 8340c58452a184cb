package io.fastdp.flows.naming;

import static io.fastdp.flows.history.Rows.app;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.json.JsonField;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.kubernetes.objects.PodObject;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkloadsTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            ReplicaSet,  web-5d8f7,       pod-template-hash,                  web,      false
            StatefulSet, db,              statefulset.kubernetes.io/pod-name, db,       false
            Job,         backup-29980800, job-name,                           backup,   false
            Job,         migrate-2,       job-name,                           migrate-2, true
            Node,        node01,          tier,                               the-pod,  true
            """)
    void workloadOutlastsItsPods(String kind, String owner, String label, String name, boolean isKept) {
        PodObject pod = JsonField.root(Map.of(
                        "metadata",
                        Map.of(
                                "labels",
                                Map.of(label, "5d8f7"),
                                "ownerReferences",
                                List.of(Map.of("kind", kind, "name", owner, "controller", true)))))
                .asLenient(PodObject.class);

        assertThat(Workloads.of(new PodRef("shop", "the-pod", ""), pod))
                .isEqualTo(app(name, isKept ? Map.of(label, "5d8f7") : Map.of()));
    }
}
