package io.fastdp.flows.naming;

import com.google.common.collect.Lists;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.kubernetes.objects.KubeVirt;
import io.fastdp.kubernetes.objects.ObjectMeta;
import io.fastdp.kubernetes.objects.PodObject;
import io.fastdp.policy.model.PodAndNamespaceReader;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reduces a pod to what it has in common with the other pods of its workload. Pure. */
public final class Workloads {
    private static final Set<String> TEMPLATE_HASHES = Set.of("pod-template-hash", "rollouts-pod-template-hash");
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
                .filter(each -> each.controller()
                        && !each.kind().equals("Node")
                        && !each.name().isEmpty())
                .findFirst();
        String name = owner.map(ObjectMeta.Owner::name).orElse(ref.name());
        for (String key : TEMPLATE_HASHES) {
            String hash = labels.remove(key);
            if (hash != null && name.endsWith("-" + hash)) {
                name = name.substring(0, name.length() - hash.length() - 1);
            }
        }
        Matcher scheduled = SCHEDULED.matcher(name);
        if (owner.filter(it -> it.kind().equals("Job")).isPresent() && scheduled.matches()) {
            name = scheduled.group(1);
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
                                each.name().protocol(), each.name().name(), each.number())));
    }
}
