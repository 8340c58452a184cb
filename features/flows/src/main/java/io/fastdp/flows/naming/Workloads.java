package io.fastdp.flows.naming;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.kubernetes.objects.KubeVirt;
import io.fastdp.kubernetes.objects.ObjectMeta;
import io.fastdp.kubernetes.objects.PodObject;
import io.fastdp.policy.model.PodAndNamespaceReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reduces a pod to what it has in common with the other pods of its workload. Pure. */
public final class Workloads {
    /** The labels with which controllers tell their ReplicaSets apart, and the kinds of those controllers. */
    private static final Map<String, String> TEMPLATE_HASHES =
            Map.of("pod-template-hash", "Deployment", "rollouts-pod-template-hash", "Rollout");

    private static final Set<String> JOB_NAMES = Set.of("job-name", "batch.kubernetes.io/job-name");

    /** The labels that differ between the pods or the runs of one workload. */
    private static final Set<String> GENERATED = Set.of(
            "controller-revision-hash",
            "pod-template-generation",
            "controller-uid",
            "batch.kubernetes.io/controller-uid",
            "batch.kubernetes.io/job-completion-index",
            "statefulset.kubernetes.io/pod-name",
            "apps.kubernetes.io/pod-index",
            "topology.kubernetes.io/zone",
            "topology.kubernetes.io/region",
            "kubevirt.io/nodeName",
            KubeVirt.INSTANCE_LABEL,
            KubeVirt.MIGRATION_LABEL);

    /** A CronJob appends the scheduled minute since 1970 to the name of each Job. */
    private static final Pattern SCHEDULED = Pattern.compile("(.+)-\\d{8,10}");

    private Workloads() {}

    /**
     * Describes a pod's workload. Its name is that of the pod's controller, without the suffix that a Deployment or a
     * CronJob appends. A pod without a controller keeps its own name.
     */
    public static FlowEnd of(PodRef ref, PodObject pod) {
        Map<String, String> labels = new HashMap<>(pod.metadata().labels());
        Optional<ObjectMeta.Owner> owner = pod.metadata().ownerReferences().stream()
                .filter(each -> each.controller() && !each.name().isEmpty())
                .findFirst();
        String controller = owner.map(ObjectMeta.Owner::kind).orElse("");
        String name = owner.filter(it -> !it.kind().equals("Node"))
                .map(ObjectMeta.Owner::name)
                .orElse(ref.name());
        for (Map.Entry<String, String> each : TEMPLATE_HASHES.entrySet()) {
            String hash = labels.remove(each.getKey());
            if (hash != null && name.endsWith("-" + hash)) {
                name = name.substring(0, name.length() - hash.length() - 1);
                controller = each.getValue();
            }
        }
        Matcher scheduled = SCHEDULED.matcher(name);
        if (controller.equals("Job") && scheduled.matches()) {
            name = scheduled.group(1);
            controller = "CronJob";
            labels.keySet().removeAll(JOB_NAMES);
        }
        labels.keySet().removeAll(GENERATED);
        return FlowEnd.workload(
                        ref.namespace(),
                        name,
                        labels,
                        Lists.transform(
                                PodAndNamespaceReader.ports(pod.spec()),
                                each -> new FlowEnd.NamedPort(
                                        each.name().protocol(), each.name().name(), each.number())))
                .with(new FlowEnd.Template(
                        controller,
                        List.copyOf(Sets.difference(pod.metadata().labels().keySet(), labels.keySet())),
                        pod.probedPorts()));
    }
}
