package io.fastdp.tests.bench.comparison;

import static io.fastdp.tests.lab.kubernetes.KubernetesNode.object;

import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.MeasuresMemory;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.policy.BuildJobNetwork;
import io.fastdp.tests.lab.policy.OutsideServers;
import io.fastdp.tests.lab.policy.PodSockets;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Measures what cluster policies add to NetworkPolicy, and what a new address of a domain name adds to a connection. */
@OnKernel(LabKernel.ANY)
@MeasuresMemory
class ClusterPolicyBench {
    private static final int PODS = 10_000;
    private static final int NAMESPACES = 100;
    private static final int APPS = 10;
    private static final int POLICIES = 100;
    private static final int RULES = 25;
    private static final int ROUNDS = 300;
    private static final int CHANGES = 20;
    private static final int NAMES = 1000;
    private static final int PORT = 5000;

    private interface Turn {
        double measure(Ends ends) throws IOException;
    }

    /** Two single-node clusters with the same pods, of which the second also has cluster policies that select every pod. */
    @Test
    void hundredPolicies() throws IOException {
        try (KubernetesNode plain = new KubernetesNode()) {
            KubernetesNode tiered = new KubernetesNode(plain.lab(), 2);
            try {
                tiered.putClusterPolicy("changed", "Admin", 1000, "server", "'ingress':[]");
                for (int policy = 0; policy < POLICIES; policy++) {
                    tiered.api().put("clusternetworkpolicies", object(policy(policy)));
                }
                Ends without = start(plain);
                Ends with = start(tiered);
                compareTraffic(plain.lab(), with, without);
                recordChanges(tiered, with);
                Await.pause(Duration.ofSeconds(30));
                record("additional resident memory", resident(tiered) - resident(plain), "MiB", Goal.atMost(20));
                record(
                        "additional heap",
                        tiered.agent().liveMebibytes() - plain.agent().liveMebibytes(),
                        "MiB",
                        Goal.atMost(20));
            } finally {
                tiered.api().close();
            }
        }
    }

    private static double resident(KubernetesNode of) {
        return of.agent().resourceUsage().residentMebibytes();
    }

    private static void record(String what, double measured, String unit, Goal goal) {
        Figures.record(Subject.POLICIES, "100 cluster policies, 10 000 pods: " + what, measured, unit, goal);
    }

    /** Each rule selects one app of one namespace. None matches the measured pods, so their connections pass all rules. */
    private static String policy(int number) {
        boolean isEgress = number % 2 == 0;
        String rules = IntStream.range(number * RULES, (number + 1) * RULES)
                .mapToObj(rule -> """
                        {'action':'%s','%s':[{'pods':{'namespaceSelector':{'matchLabels':{'team':'t%d'}},
                            'podSelector':{'matchLabels':{'app':'a%d'}}}}],'protocols':[{'tcp':{'destinationPort':{'number':%d}}}]}""".formatted(
                                List.of("Accept", "Deny", "Pass").get(rule % 3),
                                isEgress ? "to" : "from",
                                rule % NAMESPACES,
                                rule / NAMESPACES % APPS,
                                1000 + rule))
                .collect(Collectors.joining(","));
        return "{'metadata':{'name':'p%d'},'spec':{'tier':'Admin','priority':%1$d,'subject':{'namespaces':{}},'%s':[%s]}}"
                .formatted(number, isEgress ? "egress" : "ingress", rules);
    }

    private static Ends start(KubernetesNode node) throws IOException {
        for (int i = 0; i < NAMESPACES; i++) {
            node.api().put("namespaces", object("{'metadata':{'name':'n%d','labels':{'team':'t%1$d'}}}".formatted(i)));
        }
        for (int i = 0; i < PODS; i++) {
            node.api().put("pods", object("""
                    {'metadata':{'namespace':'n%d','name':'pod%d','labels':{'app':'a%d'}},'spec':{'nodeName':'elsewhere'},
                        'status':{'phase':'Running','podIP':'10.40.%d.%d'}}""".formatted(i % NAMESPACES, i, i / NAMESPACES % APPS, i / 250, i % 250)));
        }
        node.allow("server", "client");
        node.isolate("client", "'policyTypes':['Egress'],'egress':[{'to':[" + KubernetesNode.pods("server") + "]}]");
        node.launch();
        node.awaitEnforced();
        return new Ends(node.run("client-" + node.node()), node.run("server-" + node.node()));
    }

    private static void compareTraffic(Lab lab, Ends with, Ends without) throws IOException {
        try (Traffic traffic = new Traffic(lab.directory("traffic"))) {
            compare("round trip", traffic::roundTripMicros, with, without, Optional.of(Goal.atMost(102)));
            compare("UDP packet rate", traffic::kilopacketsPerSecond, with, without, Optional.of(Goal.atLeast(98)));
            compare("TCP throughput", traffic::blockGigabits, with, without, Optional.of(Goal.atLeast(98)));
            compare("connection of one request", traffic::oneRequestMicros, with, without, Optional.empty());
        }
    }

    private static void compare(String what, Turn turn, Ends with, Ends without, Optional<Goal> goal)
            throws IOException {
        List<Double> tiered = new ArrayList<>();
        List<Double> plain = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            tiered.add(turn.measure(with));
            plain.add(turn.measure(without));
        }
        Samples percent = new Samples(tiered).percentOf(new Samples(plain));
        Figures.recordPercent(
                Subject.POLICIES,
                "100 cluster policies, relative to NetworkPolicy alone: " + what,
                percent.median(),
                percent.confidence(),
                goal);
    }

    /** The time from a change in the API server to the first datagram that it allows. */
    private static void recordChanges(KubernetesNode node, Ends ends) throws IOException {
        List<Double> millis = new ArrayList<>();
        for (int change = 0; change < CHANGES; change++) {
            int port = PORT + change;
            String rules =
                    "'ingress':[{'action':'Deny','from':[{'namespaces':{}}],'protocols':[{'udp':{'destinationPort':"
                            + "{'range':{'start':%d,'end':6000}}}}]}]".formatted(port + 1);
            try (DatagramSocket server = node.lab().inside(ends.server().toString(), () -> new DatagramSocket(port))) {
                server.setSoTimeout(1);
                long start = System.nanoTime();
                node.putClusterPolicy("changed", "Admin", 1000, "server", rules);
                node.lab().inside(ends.client().toString(), () -> awaitArrival(ends.dialled(), server));
                millis.add((System.nanoTime() - start) / 1e6);
            }
            Await.pause(Duration.ofSeconds(1));
        }
        // Nothing was denied before the first change.
        Samples changes = new Samples(millis.subList(1, CHANGES));
        record("time until a change is in force, median", changes.median(), "ms", Goal.atMost(1000));
        record("time until a change is in force, longest", changes.quantile(1), "ms", Goal.atMost(1000));
    }

    private static boolean awaitArrival(String address, DatagramSocket server) throws IOException {
        for (long attempt = 0; attempt < Lab.COMMAND_LIMIT.toMillis(); attempt++) {
            PodSockets.send(address, server.getLocalPort(), new byte[1]);
            try {
                server.receive(new DatagramPacket(new byte[1], 1));
                return true;
            } catch (SocketTimeoutException e) {
                // The port is still denied.
            }
        }
        throw new IOException("the change did not come into force");
    }

    @Test
    void newAddresses() throws IOException {
        try (BuildJobNetwork network = new BuildJobNetwork()) {
            network.start(false);
            List<Double> added = new ArrayList<>();
            network.inPod(() -> {
                for (int i = 1; i <= NAMES; i++) {
                    double first = millisToConnect(i + ".ok.test");
                    double known = millisToConnect(i + ".ok.test");
                    added.add(first - known);
                }
            });
            String counters = Lab.run("build-0", "nstat", "-asz", "TcpExtTCPSynRetrans")
                    .orFail()
                    .output();
            Figures.record(
                    Subject.POLICIES,
                    "1000 domain names: time that a new address adds, median",
                    new Samples(added).median(),
                    "ms",
                    Goal.atMost(5));
            Figures.record(
                    Subject.POLICIES,
                    "1000 domain names: retransmitted SYNs",
                    Double.parseDouble(counters.replaceAll("(?s).*SynRetrans\\s+(\\d+).*", "$1")),
                    "packets",
                    Goal.atMost(0));
        }
    }

    private static double millisToConnect(String name) throws IOException {
        long start = System.nanoTime();
        PodSockets.connect(BuildJobNetwork.resolve(name), OutsideServers.PORT).close();
        return (System.nanoTime() - start) / 1e6;
    }
}
