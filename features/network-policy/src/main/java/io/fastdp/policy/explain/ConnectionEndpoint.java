package io.fastdp.policy.explain;

import com.google.common.net.InetAddresses;
import io.fastdp.base.text.Abridged;
import io.fastdp.policy.PolicyEvaluator;
import io.fastdp.policy.model.AddressParser;
import io.fastdp.policy.model.DomainName;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.Pod;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The source or destination of a connection that the user wants explained, resolved from a pod name or an IP address.
 * Immutable.
 *
 * @param pod the pod that was named, or that has the address
 * @param addresses at least one
 */
record ConnectionEndpoint(Optional<Pod> pod, List<InetAddress> addresses) {
    /** Why the node may not know a name that a pod has looked up (ADR 68). */
    static final String UNREAD_ANSWERS =
            "Answers over a TCP connection that is older than the agent or the rule do not count"
                    + " until the pod reconnects.";

    private static final int SHOWN = 3;

    /**
     * Resolves the user's argument.
     *
     * @param text {@code namespace/name} or {@code name} of a pod, a {@link WorkloadName}, or an address
     * @throws InvalidQueryException no pod has the name, several have it, or the pod has no address
     */
    static ConnectionEndpoint find(String text, PolicyEvaluator evaluator) {
        Optional<InetAddress> address = AddressParser.address(text);
        if (address.isPresent()) {
            return at(address.get(), evaluator);
        }
        List<Pod> named = evaluator.pods(pod -> isNamed(pod.name(), text));
        List<Pod> found = named.isEmpty() ? ofWorkload(text, evaluator) : named;
        if (found.size() > 1) {
            throw new InvalidQueryException("several pods are named " + text + ": " + names(found));
        }
        if (found.isEmpty()) {
            List<Pod> similar = evaluator.pods(pod -> !text.isEmpty()
                    && (pod.name().toString().startsWith(text)
                            || pod.name().name().startsWith(text)));
            throw new InvalidQueryException("no pod is named \"" + text + "\""
                    + (similar.isEmpty()
                            ? ": 'kubectl get pods -A' lists them, and anything else must be given by its address"
                            : "; there is " + names(similar)));
        }
        Pod pod = found.get(0);
        if (pod.addresses().isEmpty()) {
            throw new InvalidQueryException("pod " + pod.name() + " has no address yet");
        }
        if (!pod.active() && evaluator.nodeAt(pod.addresses().get(0)).isEmpty()) {
            throw new InvalidQueryException("pod " + pod.name() + " has terminated");
        }
        return new ConnectionEndpoint(Optional.of(pod), pod.addresses());
    }

    /** Returns one pod of a workload for each namespace that has it. A pod of this node comes first. */
    private static List<Pod> ofWorkload(String text, PolicyEvaluator evaluator) {
        for (WorkloadName workload : WorkloadName.parse(text)) {
            Map<String, Pod> chosen = new TreeMap<>();
            evaluator
                    .pods(pod ->
                            workload.matches(pod.name()) && !pod.addresses().isEmpty())
                    .stream()
                    .filter(pod -> pod.active()
                            || evaluator.nodeAt(pod.addresses().get(0)).isPresent())
                    .sorted(Comparator.comparing((Pod pod) -> !pod.node().equals(evaluator.node())))
                    .forEach(pod -> chosen.putIfAbsent(pod.name().namespace(), pod));
            if (!chosen.isEmpty()) {
                return List.copyOf(chosen.values());
            }
        }
        return List.of();
    }

    /** As {@link #find}. For a source with rules by name, the text may also be a domain name that it has looked up. */
    static ConnectionEndpoint findDestination(String text, ConnectionEndpoint source, PolicyEvaluator evaluator) {
        Optional<DomainName> domain = DomainName.parse(text);
        Optional<NamespacedName> client = source.pod().map(Pod::name).filter(evaluator::hasNameRules);
        if (domain.isEmpty()
                || AddressParser.address(text).isPresent()
                || client.isEmpty()
                || !evaluator.pods(pod -> isNamed(pod.name(), text)).isEmpty()) {
            return find(text, evaluator);
        }
        List<InetAddress> addresses = evaluator.addressesOf(client.get(), domain.get());
        if (addresses.isEmpty() && !ofWorkload(text, evaluator).isEmpty()) {
            return find(text, evaluator);
        }
        if (addresses.isEmpty()) {
            throw new InvalidQueryException("no pod is named \"" + text + "\", and node " + evaluator.node()
                    + " has seen no DNS answer for that name to " + client.get() + ": let the pod look it up first. "
                    + UNREAD_ANSWERS);
        }
        return new ConnectionEndpoint(at(addresses.get(0), evaluator).pod(), addresses);
    }

    /** The end with an address, whether it is a pod or not. */
    static ConnectionEndpoint at(InetAddress address, PolicyEvaluator evaluator) {
        return new ConnectionEndpoint(
                evaluator.pods(pod -> pod.active() && pod.addresses().contains(address)).stream()
                        .findFirst(),
                List.of(address));
    }

    private static boolean isNamed(NamespacedName name, String text) {
        return text.indexOf('/') < 0
                ? name.name().equals(text)
                : name.toString().equals(text);
    }

    private static String names(List<Pod> pods) {
        return Abridged.join(pods.stream().map(Pod::name).toList(), SHOWN);
    }

    /** The name of the pod, or else the address. */
    String name() {
        return pod.map(each -> each.name().toString()).orElseGet(() -> InetAddresses.toAddrString(addresses.get(0)));
    }

    /** The name with the address. */
    String shown(InetAddress address) {
        return shown(pod.map(Pod::name), address);
    }

    static String shown(Optional<NamespacedName> name, InetAddress address) {
        String text = InetAddresses.toAddrString(address);
        return name.map(each -> each + " (" + text + ")").orElse(text);
    }
}
