package io.fastdp.tests.lab.policy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy.Service;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Seeded connections among the pods of Deployments that come and go, on two dual-stack nodes with few addresses. */
public final class SeededFlows implements AutoCloseable {
    private static final List<String> APPS = List.of("web", "api", "cart", "cache", "queue");
    private static final int PODS = 4;
    private static final int PORT = SimulatedKubeProxy.TARGET;

    private final List<KubernetesNode> nodes = new ArrayList<>();
    private final List<Replica> replicas = new ArrayList<>();
    private final Map<String, Long> expected = new TreeMap<>();
    private final Set<String> addresses = new HashSet<>();
    private final Random random = new Random(Environment.number("FASTDP_E2E_SEED", 1));
    private Replica db;
    private int started;

    /** Datagrams from a reused port would belong to the earlier connection. */
    private int nextPort = 10_000;

    public record Replica(KubernetesNode node, String app, TestPod pod) {}

    public SeededFlows() throws IOException {
        nodes.add(new KubernetesNode());
        nodes.add(new KubernetesNode(node(1)));
    }

    /** Starts the agents and the pods. The Service 10.96.0.5 leads to the workload db, which stays. */
    public void start(SimulatedKubeProxy.Mode proxy, String... variables) throws IOException {
        String[] usual = {"FLOWS=1", "IPALLOC_RANGE=10.32.0.0/28", "IPALLOC_RANGE6=" + Lab.IPV6_RANGE};
        for (KubernetesNode each : nodes) {
            each.node().enableForwarding();
            each.launch(ObjectArrays.concat(usual, variables, String.class));
        }
        for (KubernetesNode each : nodes) {
            each.agent().awaitReady();
            each.agent().awaitEstablished("fastdp", 1);
        }
        db = run(node(2), "db");
        nodes.forEach(each -> proxy.serve(each.node(), List.of(new Service("10.96.0.5", db.pod()))));
        for (int i = 0; i < PODS; i++) {
            replicas.add(run(nodes.get(i % 2), APPS.get(i)));
        }
    }

    public Replica run(KubernetesNode node, String app) throws IOException {
        String name = app + "-" + started++;
        Consumer<String> publish = listed -> node.api().put("pods", KubernetesNode.object("""
                {'metadata':{'namespace':'shop','name':'%s','labels':{'app':'%s','pod-template-hash':'h%d'},
                'ownerReferences':[{'kind':'ReplicaSet','name':'%2$s-h%3$d','controller':true}]},
                'spec':{'nodeName':'%s','containers':[{'ports':[{'name':'main','containerPort':8080}]}]},
                'status':{'phase':'Running','podIPs':[%s]}}""".formatted(
                        name, app, started, node.node().name(), listed)));
        publish.accept("");
        TestPod pod = node.attach(name);
        publish.accept("{'ip':'%s'},{'ip':'%s'}"
                .formatted(pod.address(), pod.withDerivedIpv6(Lab.IPV6_RANGE).address()));
        addresses.add(pod.address());
        return new Replica(node, app, pod);
    }

    /** Replaces one pod by one of any workload, and runs an action in between. */
    public void replacePod(Runnable between) throws IOException {
        Replica old = replicas.remove(random.nextInt(PODS));
        old.node().delete(old.pod().toString());
        between.run();
        replicas.add(run(old.node(), APPS.get(random.nextInt(APPS.size()))));
    }

    /** Each pod opens some connections to another one, and some to the Service. */
    public void talk() throws IOException {
        for (Replica client : replicas) {
            Replica server = replicas.get((replicas.indexOf(client) + 1 + random.nextInt(PODS - 1)) % PODS);
            TestPod dialled = random.nextBoolean() ? server.pod() : server.pod().withDerivedIpv6(Lab.IPV6_RANGE);
            talk(client, server, new InetSocketAddress(dialled.address(), PORT));
            talk(client, db, new InetSocketAddress("10.96.0.5", SimulatedKubeProxy.PORT));
        }
    }

    private void talk(Replica client, Replica server, InetSocketAddress dialled) throws IOException {
        Lab lab = node(1).lab();
        long count = 1L + random.nextInt(20);
        try (ServerSocket tcp = lab.inside(server.pod().toString(), () -> new ServerSocket(PORT));
                DatagramSocket udp = lab.inside(server.pod().toString(), () -> new DatagramSocket(PORT))) {
            udp.setSoTimeout(PodSockets.TIMEOUT_MILLIS);
            lab.inside(client.pod().toString(), () -> {
                for (long i = 0; i < count; i++) {
                    exchange(dialled, tcp, udp);
                }
                return true;
            });
        }
        List.of("tcp", "udp")
                .forEach(protocol -> expected.merge(
                        "shop/%s shop/%s %d/%s allowed".formatted(client.app(), server.app(), PORT, protocol),
                        count,
                        Long::sum));
    }

    private void exchange(InetSocketAddress dialled, ServerSocket tcp, DatagramSocket udp) throws IOException {
        try (Socket client = PodSockets.connect(dialled.getHostString(), dialled.getPort());
                Socket server = tcp.accept();
                DatagramSocket sender = new DatagramSocket(nextPort++)) {
            server.getOutputStream().write(1);
            assertThat(client.getInputStream().read()).isOne();
            for (int i = 0; i < 3; i++) {
                sender.send(new DatagramPacket(new byte[1], 1, dialled));
                udp.receive(new DatagramPacket(new byte[1], 1));
            }
        }
    }

    /** Exports each node's history as the kubectl plugin does, and returns the option that names the file. */
    public String history() throws IOException {
        StringBuilder lines = new StringBuilder();
        awaitNamed();
        nodes.forEach(each -> lines.append(
                each.node().fastdp("flows", "--export", "--local").orFail().output()));
        return "--history=" + Files.writeString(node(1).lab().directory("flows").resolve("export"), lines);
    }

    public void awaitNamed() {
        nodes.forEach(each -> ListedFlows.awaitNamed(each.node(), "--local"));
    }

    /** The connections so far, in the form of {@link ListedFlows#of}. */
    public Map<String, Long> expected() {
        return expected;
    }

    public int reusedAddresses() {
        return started - addresses.size();
    }

    public Replica db() {
        return db;
    }

    public KubernetesNode node(int number) {
        return nodes.get(number - 1);
    }

    @Override
    public void close() {
        node(1).close();
    }
}
