package io.fastdp.tests.bench.scale;

import static io.fastdp.tests.lab.kubernetes.KubernetesNode.object;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.tests.bench.CommandCost;
import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.MeasuresMemory;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import io.fastdp.tests.scale.LargeMesh;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Measures one real agent on Kubernetes among 1,000 simulated nodes, with 100,000 pods and 1,000 network policies. */
@OnKernel(LabKernel.ANY)
@MeasuresMemory
class KubernetesScaleBench {
    private static final int NODES = AgentAmongPeers.LARGE;
    private static final int PODS_PER_NODE = 100;
    private static final int POLICIES = 1000;
    private static final int WORKLOADS = 2000;
    private static final int LOCAL_PODS = 10;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final Duration SETTLING = Duration.ofSeconds(90);

    @Test
    void agentKnowsEveryPod() throws IOException {
        try (KubernetesNode cluster = new KubernetesNode()) {
            for (int node = 2; node <= NODES; node++) {
                publishPods(cluster, node);
            }
            for (int policy = 0; policy < POLICIES; policy++) {
                cluster.allow(workload(policy), workload(policy + POLICIES));
            }
            AgentAmongPeers among = new AgentAmongPeers(AgentAmongPeers.Variant.SLEEVE, NODES, PODS_PER_NODE);
            Agent agent = cluster.launch(
                    "IPALLOC_INIT=" + among.seeds(),
                    "IPALLOC_RANGE6=" + Lab.IPV6_RANGE,
                    "WEAVE_NO_FASTDP=1",
                    "CONN_LIMIT=0",
                    "ADMIT=" + cluster.lab().node(2).address(),
                    "EXTRA_ARGS=--no-discovery");
            agent.awaitReady();
            Await.until(
                    "policies in force",
                    TIMEOUT,
                    cluster::status,
                    () -> cluster.status().contains("in force"));
            for (int pod = 0; pod < LOCAL_PODS; pod++) {
                cluster.run(workload(pod) + "-local");
            }

            try (SimulatedPeers others = cluster.lab()
                    .node(2)
                    .inside(() -> new SimulatedPeers(
                            cluster.node(), NODES, PODS_PER_NODE, Optional.of(AgentAmongPeers.IPV6)))) {
                assertThat(others).isNotNull();
                among.awaitPods(agent);
                Await.pause(SETTLING);
                record(cluster, agent);
            }
        }
    }

    private static void record(KubernetesNode cluster, Agent agent) {
        String what = "Kubernetes with 1,000 nodes, 100,000 pods and 1,000 policies: ";
        Figures.record(
                Subject.NODES, what + "memory", agent.resourceUsage().residentMebibytes(), "MiB", Goal.atMost(250));
        Figures.record(Subject.NODES, what + "live heap", agent.liveMebibytes(), "MiB");
        Figures.record(Subject.NODES, what + "CPU time until then", CommandCost.cpuSeconds(agent), "s");
        String remote = podName(NODES, PODS_PER_NODE - 1);
        assertThat(cluster.node()
                        .fastdp("policy", "explain", "shop/" + remote, "shop/" + workload(0) + "-local", "80")
                        .output())
                .contains(remote);
    }

    private static String workload(int number) {
        return "service" + number % WORKLOADS;
    }

    private static String podName(int node, int pod) {
        return "%s-7d9f8b6c5d-%05x".formatted(workload(node * PODS_PER_NODE + pod), node * PODS_PER_NODE + pod);
    }

    private static void publishPods(KubernetesNode cluster, int node) {
        int pod = 0;
        for (var addresses :
                LargeMesh.endpoints(node, PODS_PER_NODE, AgentAmongPeers.IPV6).values()) {
            String json = """
                    {'metadata':{'namespace':'shop','name':'%s','labels':{'app':'%s','pod-template-hash':'7d9f8b6c5d'}},
                     'spec':{'nodeName':'worker-%d','containers':[{'name':'main','ports':[{'name':'http','containerPort':80}]}]},
                     'status':{'phase':'Running','podIPs':[%s]}}""".formatted(
                            podName(node, pod),
                            workload(node * PODS_PER_NODE + pod),
                            node,
                            addresses.stream()
                                    .map(each -> "{'ip':'" + InetAddresses.toAddrString(each) + "'}")
                                    .collect(Collectors.joining(",")));
            cluster.api().put("pods", object(json));
            pod++;
        }
    }
}
