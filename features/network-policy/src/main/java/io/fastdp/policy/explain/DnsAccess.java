package io.fastdp.policy.explain;

import io.fastdp.policy.AttemptedConnection;
import io.fastdp.policy.ClusterMatch;
import io.fastdp.policy.ConnectionVerdict;
import io.fastdp.policy.PolicyEvaluator;
import io.fastdp.policy.model.Pod;
import io.fastdp.policy.model.Protocol;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/** Checks for a common mistake: policies that allow a pod's connections, but not the DNS queries that precede them. Pure. */
final class DnsAccess {
    private static final int DNS_PORT = 53;

    /** Each sample takes a pass over all pods. */
    private static final int MAX_SAMPLES = 20;

    private DnsAccess() {}

    /** Returns a sentence without a full stop if policies block a pod's queries to all of the cluster's DNS pods. */
    static Optional<String> blocked(Pod client, InetAddress source, PolicyEvaluator evaluator) {
        // A cache on the node forwards the queries under the node's address.
        if (!client.active()
                || !evaluator
                        .pods(pod ->
                                isSystemPod(pod, "node-local-dns") && pod.node().equals(client.node()))
                        .isEmpty()) {
            return Optional.empty();
        }
        List<ConnectionVerdict> verdicts = evaluator.pods(pod -> pod.active() && isSystemPod(pod, "kube-dns")).stream()
                .flatMap(server -> server.addresses().stream()
                        .filter(address -> address.getClass() == source.getClass())
                        .map(address -> evaluator.explain(
                                new AttemptedConnection(source, address, Protocol.UDP.number(), port(server)))))
                .toList();
        if (verdicts.isEmpty() || verdicts.stream().anyMatch(ConnectionVerdict::allowed)) {
            return Optional.empty();
        }
        ConnectionVerdict.Side side = verdicts.getFirst().blocking().orElseThrow();
        return side.deciding()
                .map(ClusterMatch::outcome)
                .or(() -> side.isolating().stream()
                        .findFirst()
                        .map(policy -> "blocked by the " + side.type() + " policy " + policy))
                .map(why ->
                        client.name() + " cannot resolve names: its queries to the cluster's DNS server are " + why);
    }

    /** Says why no pod outside {@code kube-system} can resolve names, if that is so. A few isolated pods may be intended. */
    static Optional<String> blockedForAll(PolicyEvaluator evaluator) {
        List<Pod> clients = evaluator.pods(pod -> pod.active()
                && !pod.addresses().isEmpty()
                && !pod.name().namespace().equals("kube-system"));
        Optional<String> example = Optional.empty();
        for (int i = 0; i < clients.size(); i += Math.ceilDiv(clients.size(), MAX_SAMPLES)) {
            example = blocked(clients.get(i), clients.get(i).addresses().get(0), evaluator);
            if (example.isEmpty()) {
                break;
            }
        }
        return example;
    }

    private static boolean isSystemPod(Pod pod, String app) {
        return pod.name().namespace().equals("kube-system")
                && app.equals(pod.labels().get("k8s-app"));
    }

    /** A server without privileges listens on another port, to which the Service translates. */
    private static int port(Pod server) {
        return server.ports().stream()
                .filter(port -> port.name().protocol() == Protocol.UDP)
                .map(Pod.Port::number)
                .findFirst()
                .orElse(DNS_PORT);
    }
}
