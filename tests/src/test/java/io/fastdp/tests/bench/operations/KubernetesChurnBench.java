package io.fastdp.tests.bench.operations;

import static io.fastdp.tests.lab.kubernetes.KubernetesNode.object;

import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.MeasuresMemory;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Measures an agent's memory during an hour in which pods and policies come and go on Kubernetes. */
@OnKernel(LabKernel.ANY)
@MeasuresMemory
class KubernetesChurnBench {
    private static final Duration HALF =
            Duration.ofMinutes(Environment.number("FASTDP_E2E_MINUTES", 60)).dividedBy(2);
    private static final Duration PAUSE = Duration.ofSeconds(2);

    /** So many rounds a pod or policy lives. */
    private static final int LIFETIME = 20;

    private static final int REMOTE_PODS_PER_ROUND = 5;

    private int round;

    @Test
    void memoryWhilePodsAndPoliciesChange() throws IOException {
        try (KubernetesNode cluster = new KubernetesNode()) {
            Agent agent = cluster.launch("WEAVE_PASSWORD=wfvAwt7sj-correct-horse-battery");
            cluster.allow("database", "backup");
            cluster.awaitEnforced();

            double first = churn(cluster, agent, "first");
            double second = churn(cluster, agent, "second");

            Figures.record(Subject.AGENT, "Kubernetes churn: local pods and policies", round, "");
            Figures.record(
                    Subject.AGENT,
                    "Kubernetes churn: growth in the second half",
                    second - first,
                    "MiB",
                    Goal.atMost(2));
            Figures.record(Subject.AGENT, "Kubernetes churn: live heap at the end", agent.liveMebibytes(), "MiB");
        }
    }

    /** Returns the resident memory at the end of one half. */
    private double churn(KubernetesNode cluster, Agent agent, String half) throws IOException {
        for (long start = System.nanoTime(); System.nanoTime() - start < HALF.toNanos(); round++) {
            create(cluster, round);
            if (round >= LIFETIME) {
                delete(cluster, round - LIFETIME);
            }
            agent.http("/metrics").orFail();
            Await.pause(PAUSE);
        }
        double resident = agent.resourceUsage().residentMebibytes();
        String after = " after the " + half + " " + HALF.toMinutes() + " minutes";
        Figures.record(Subject.AGENT, "Kubernetes churn: resident memory" + after, resident, "MiB");
        Figures.record(
                Subject.AGENT,
                "Kubernetes churn: anonymous memory" + after,
                Agent.anonymousMebibytes(agent.pid()),
                "MiB");
        return resident;
    }

    /** No name or label returns, so a table that never forgets one would grow. */
    private static void create(KubernetesNode cluster, int round) throws IOException {
        cluster.allow("server" + round, "client" + round);
        for (int pod = 0; pod < REMOTE_PODS_PER_ROUND; pod++) {
            cluster.api().put("pods", object("""
                    {'metadata':{'namespace':'shop','name':'client%1$d-%2$d','labels':{'app':'client%1$d'}},
                     'spec':{'nodeName':'worker'},'status':{'phase':'Running','podIPs':[{'ip':'10.47.%3$d.%4$d'}]}}
                    """.formatted(round, pod, round % 256, pod + 1)));
        }
        cluster.run("server" + round);
    }

    private static void delete(KubernetesNode cluster, int round) throws IOException {
        cluster.delete("server" + round);
        cluster.api().delete("networkpolicies", "shop", "server" + round);
        for (int pod = 0; pod < REMOTE_PODS_PER_ROUND; pod++) {
            cluster.api().delete("pods", "shop", "client" + round + "-" + pod);
        }
    }
}
