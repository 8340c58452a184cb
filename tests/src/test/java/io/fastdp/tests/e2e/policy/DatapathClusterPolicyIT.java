package io.fastdp.tests.e2e.policy;

import static io.fastdp.tests.lab.policy.BuildJobNetwork.SERVICE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.netlink.MacAddress;
import io.fastdp.policy.testing.PolicyModel;
import io.fastdp.policy.testing.RandomObjects;
import io.fastdp.policy.testing.SimulatedCluster;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.faults.Conntrack;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.policy.BuildJobNetwork;
import io.fastdp.tests.lab.policy.ConnectionProbe;
import io.fastdp.tests.lab.policy.ProbeRunner;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.traffic.RawPacketSender;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Cluster policies hold between agents that use openvswitch, on a kernel with IPVS and nftables' own {@code queue}. */
@Thorough
@Needs(Need.IPVSADM)
class DatapathClusterPolicyIT {
    private static final int SETS = 8;
    private static final String EXPLAIN = """
            GET /policy/explain?source=%s&destination=%s&port=%d/%s HTTP/1.1\r
            Host: 127.0.0.1\r
            Connection: close\r
            \r
            """;
    private static final List<String> NAMESPACES = List.of("a", "b");

    private final Map<String, TestPod> pods = new LinkedHashMap<>();
    private final Map<InetAddress, MacAddress> macs = new HashMap<>();

    @Test
    void onlyListedNamesAreReached() throws IOException {
        try (BuildJobNetwork network = new BuildJobNetwork()) {
            network.start(true);
            Node node = network.kubernetes().node();
            assertThat(node.flows()).as("openvswitch flows").isNotEmpty();

            DomainNamePolicyIT.assertNewAddressesConnectAtOnce(network, 1000);
            DomainNamePolicyIT.assertEveryKindOfAnswerCounts(network);
            DomainNamePolicyIT.assertOthersAreBlocked(network);

            node.run("sh", "-ec", """
                    nft flush chain inet cluster services
                    ip link add kube-ipvs0 type dummy; ip address add %1$s dev kube-ipvs0
                    ipvsadm -A -u %1$s:53; ipvsadm -a -u %1$s:53 -r %2$s:%3$d -m; sysctl -qw net.ipv4.vs.conntrack=1
                    """.formatted(SERVICE, network.dnsPod().address(), BuildJobNetwork.TARGET_PORT))
                    .orFail();
            Conntrack.flush(node);
            network.inPod(() -> network.outside()
                    .assertOnlyLastIsReached(
                            BuildJobNetwork.resolve("5001.no.test"), BuildJobNetwork.resolve("5002.ok.test")));
        }
    }

    @Test
    void kernelExplanationAndModelAgreeOnRandomPolicies() throws IOException {
        Random random = new Random(Environment.number("FASTDP_E2E_SEED", 1));
        RandomObjects objects = new RandomObjects(random, "10.32.0.", "fd00::");
        try (KubernetesNode first = new KubernetesNode()) {
            List<KubernetesNode> nodes = List.of(first, new KubernetesNode(first));
            SimulatedCluster cluster = start(nodes);
            Set<Boolean> verdicts = new HashSet<>();
            for (int set = 0; set < SETS; set++) {
                NAMESPACES.forEach(
                        name -> cluster.putNamespace(RandomObjects.object("name", name, "labels", objects.labels())));
                for (String pod : pods.keySet()) {
                    cluster.changePod(pod, "labels", objects.labels());
                    cluster.changePod(pod, "ports", objects.ports());
                }
                for (int i = 0; i < 4; i++) {
                    cluster.putPolicy(objects.clusterPolicy(i));
                }
                cluster.putPolicy(objects.policy(objects.pick(NAMESPACES), "p"));
                List<ConnectionProbe> probes = probes(cluster, objects);
                probes.forEach(probe -> verdicts.add(probe.allowed()));

                for (KubernetesNode node : nodes) {
                    awaitExplanations(node, probes);
                }

                assertThat(mismatches(nodes, probes)).as("set %d", set).isEmpty();
            }
            assertThat(verdicts).hasSize(2);
        }
    }

    private SimulatedCluster start(List<KubernetesNode> nodes) throws IOException {
        KubernetesNode first = nodes.get(0);
        first.putClusterPolicy("first", "Baseline", 1000, "none", "'ingress':[]");
        SimulatedCluster cluster = new SimulatedCluster(Map.of(), first::publish);
        NAMESPACES.forEach(name -> cluster.putNamespace(RandomObjects.object("name", name, "labels", Map.of())));
        for (KubernetesNode each : nodes) {
            each.launch().awaitAnswer();
        }
        for (KubernetesNode each : nodes) {
            each.awaitEnforced();
            each.agent().awaitEstablished("fastdp", 1);
            assertThat(each.node().flows()).as("openvswitch flows").isNotEmpty();
        }
        for (int i = 0; i < 5; i++) {
            KubernetesNode node = nodes.get(i % 2);
            String namespace = NAMESPACES.get(i / 3);
            cluster.addPod(RandomObjects.object(
                    "ns", namespace, "name", "pod" + i, "node", node.node().name(), "phase", "Running"));
            TestPod pod = node.attach(namespace, "pod" + i);
            cluster.changePod(namespace + "/" + pod, "ips", List.of(pod.address()));
            pods.put(namespace + "/" + pod, pod);
            macs.put(InetAddresses.forString(pod.address()), MacAddress.parse(pod.mac()));
        }
        return cluster;
    }

    private List<ConnectionProbe> probes(SimulatedCluster cluster, RandomObjects objects) {
        List<ConnectionProbe> probes = new ArrayList<>();
        pods.forEach((source, client) -> pods.forEach((destination, server) -> {
            InetAddress from = InetAddresses.forString(client.address());
            InetAddress to = InetAddresses.forString(server.address());
            for (String protocol : from.equals(to) ? List.<String>of() : List.of("TCP", "UDP", "SCTP")) {
                int port = objects.port();
                boolean allowed = new PolicyModel(cluster)
                        .allows(new PolicyModel.Connection(source, from, destination, to, protocol, port));
                probes.add(
                        new ConnectionProbe(client.toString(), server.toString(), from, to, protocol, port, allowed));
            }
        }));
        return probes;
    }

    /** The explanations agree with the model once the agent has received all changes. */
    private static void awaitExplanations(KubernetesNode node, List<ConnectionProbe> probes) throws IOException {
        AtomicReference<String> mismatch = new AtomicReference<>();
        Await.until(
                "the model's verdicts in policy explain",
                Lab.COMMAND_LIMIT,
                mismatch::get,
                () -> node.node().inside(() -> {
                    for (ConnectionProbe probe : probes) {
                        String answer = Agent.answer(
                                EXPLAIN.formatted(
                                        probe.from().getHostAddress(),
                                        probe.to().getHostAddress(),
                                        probe.port(),
                                        probe.protocol().toLowerCase(Locale.ROOT)),
                                60_000);
                        if (!answer.contains(probe.allowed() ? "allowed: " : "blocked: ")) {
                            mismatch.set(probe + "\n" + answer);
                            return false;
                        }
                    }
                    return true;
                }));
        // A new container starts only when all earlier changes are in the kernel.
        node.run("barrier");
        node.delete("barrier");
    }

    private List<ConnectionProbe> mismatches(List<KubernetesNode> nodes, List<ConnectionProbe> probes)
            throws IOException {
        Lab lab = nodes.get(0).lab();
        for (KubernetesNode each : nodes) {
            Conntrack.flush(each.node());
        }
        List<ConnectionProbe> raw =
                probes.stream().filter(probe -> probe.protocol().equals("SCTP")).toList();
        Set<ConnectionProbe> arrived = new HashSet<>(new RawPacketSender(lab, macs::get).send(raw));
        arrived.addAll(ProbeRunner.arrived(
                lab, probes.stream().filter(probe -> !raw.contains(probe)).toList()));
        return probes.stream()
                .filter(probe -> arrived.contains(probe) != probe.allowed())
                .toList();
    }
}
