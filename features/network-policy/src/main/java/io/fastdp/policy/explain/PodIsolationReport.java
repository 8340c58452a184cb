package io.fastdp.policy.explain;

import com.google.common.collect.Streams;
import com.google.common.net.InetAddresses;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.text.Plural;
import io.fastdp.policy.PolicyEvaluator;
import io.fastdp.policy.enforcement.PolicyStatus;
import io.fastdp.policy.model.ClusterPolicy;
import io.fastdp.policy.model.ClusterPolicy.Tier;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.Pod;
import io.fastdp.policy.model.PolicyType;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds the report of {@code fastdp policy}: the policies that apply to each pod of this node. Stateless. */
final class PodIsolationReport {
    private record Listing(String node, String status, Optional<String> obstacle, List<Isolation> pods)
            implements JsonRecord {}

    private record Isolation(NamespacedName pod, List<InetAddress> addresses, List<String> ingress, List<String> egress)
            implements JsonRecord {}

    private PodIsolationReport() {}

    /** @param all whether the text also names pods that no policy isolates */
    static PolicyReport answer(boolean all, PolicyEvaluator evaluator, PolicyStatus status) {
        TextPage page = new TextPage().line("Network policies on node " + evaluator.node() + ": " + status.described());
        status.problems().forEach(page::line);
        List<Isolation> pods = new ArrayList<>();
        List<Pod> open = new ArrayList<>();
        for (Pod pod : evaluator.pods(each -> each.node().equals(evaluator.node()))) {
            if (!pod.active() || pod.addresses().isEmpty()) {
                continue;
            }
            List<String> ingress = names(evaluator, pod, PolicyType.INGRESS);
            List<String> egress = names(evaluator, pod, PolicyType.EGRESS);
            pods.add(new Isolation(pod.name(), pod.addresses(), ingress, egress));
            if (ingress.isEmpty() && egress.isEmpty()) {
                open.add(pod);
            } else {
                page.line("").line(shown(pod));
                line(page, "ingress", ingress);
                line(page, "egress", egress);
            }
        }
        open(page, open, all, pods.size());
        return new PolicyReport(
                page.toString(), new Listing(evaluator.node(), status.summary(), status.obstacle(), pods));
    }

    /** In the order of evaluation. */
    private static List<String> names(PolicyEvaluator evaluator, Pod pod, PolicyType type) {
        List<ClusterPolicy> cluster = evaluator.applying(pod.name(), type);
        Stream<String> namespaced = evaluator.isolating(pod, type).stream()
                .map(policy -> policy.name().name());
        return Streams.concat(names(cluster, Tier.ADMIN), namespaced, names(cluster, Tier.BASELINE))
                .toList();
    }

    private static Stream<String> names(List<ClusterPolicy> policies, Tier tier) {
        return policies.stream().filter(each -> each.tier() == tier).map(each -> each.name() + " (" + tier + ")");
    }

    private static void line(TextPage page, String direction, List<String> policies) {
        if (!policies.isEmpty()) {
            page.line(1, direction + ": " + String.join(", ", policies));
        }
    }

    private static void open(TextPage page, List<Pod> open, boolean all, int count) {
        page.line("");
        if (open.isEmpty()) {
            page.line(count == 0 ? "This node has no pods." : "Policies isolate all pods of this node.");
        } else if (all) {
            page.line("Not isolated:");
            open.forEach(pod -> page.line(1, shown(pod)));
        } else {
            page.line("Not isolated: " + Plural.of(open.size(), "pod") + " (--all names them)");
        }
    }

    private static String shown(Pod pod) {
        return pod.name() + " ("
                + pod.addresses().stream().map(InetAddresses::toAddrString).collect(Collectors.joining(", ")) + ")";
    }
}
