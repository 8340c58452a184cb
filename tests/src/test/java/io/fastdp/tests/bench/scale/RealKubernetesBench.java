package io.fastdp.tests.bench.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.MeasuresMemory;
import io.fastdp.tests.lab.kubernetes.PauseImage;
import io.fastdp.tests.lab.kubernetes.RealKubernetes;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Measures the memory of the container image's agent on two real Kubernetes nodes, with a password and a policy. */
@OnKernel(LabKernel.ANY)
@MeasuresMemory
@Needs({Need.KUBERNETES, Need.IMAGE})
class RealKubernetesBench {
    private static final Duration SETTLING = Duration.ofMinutes(2);
    private static final int PODS_PER_NODE = 5;

    private static final String POLICY = """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: web}
            spec:
              podSelector: {matchLabels: {app: web}}
              ingress: [{from: [{podSelector: {}}]}]
            """;

    private static final String POD = """
            ---
            apiVersion: v1
            kind: Pod
            metadata: {name: web-%1$d, labels: {app: web}}
            spec:
              nodeSelector: {kubernetes.io/hostname: node%2$02d}
              containers: [{name: main, image: "%3$s"}]
            """;

    @Test
    void idleAgents() throws IOException {
        try (Lab lab = Lab.open()) {
            RealKubernetes kubernetes = RealKubernetes.start(lab, 2);
            kubernetes.apply(RealKubernetes.manifest("{name: WEAVE_PASSWORD, value: only for this benchmark}"));
            StringBuilder objects = new StringBuilder(POLICY);
            for (int pod = 0; pod < 2 * PODS_PER_NODE; pod++) {
                objects.append(POD.formatted(pod, 1 + pod % 2, PauseImage.NAME));
            }
            kubernetes.apply(objects.toString());
            kubernetes.await("condition=Ready", "pod", "--all");
            // The kubelet probes the agents meanwhile.
            Await.pause(SETTLING);

            List<ProcessHandle> agents = ProcessHandle.allProcesses()
                    .filter(each -> each.info().commandLine().orElse("").matches("/opt/java/.* kube-launch.*"))
                    .toList();
            assertThat(agents).hasSize(2);
            double most = 0;
            for (ProcessHandle agent : agents) {
                most = Math.max(most, Agent.anonymousMebibytes(agent.pid()));
            }
            Figures.record(
                    Subject.AGENT,
                    "idle agent on Kubernetes with a password: anonymous memory",
                    most,
                    "MiB",
                    Goal.atMost(60));
        }
    }
}
