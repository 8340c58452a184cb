package io.fastdp.policy.explain;

import com.google.common.base.Splitter;
import io.fastdp.policy.model.NamespacedName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A name that stands for the pods of a workload, such as {@code api}, {@code shop/api}, {@code deploy/api} or {@code
 * api.shop}. The agent does not watch controllers, so it recognises their pods by the suffixes of their names. Immutable.
 *
 * @param namespace blank for any
 * @param suffix the pattern of what follows the name in the names of the pods
 */
record WorkloadName(String namespace, String name, String suffix) {
    private static final String RANDOM = "-[bcdfghjklmnpqrstvwxz2456789]{5}";
    private static final String OF_DEPLOYMENT = "-[bcdfghjklmnpqrstvwxz2456789]{6,10}" + RANDOM;
    private static final String ORDINAL = "-\\d+";
    private static final String OF_CRON_JOB = "-\\d{8,}" + RANDOM;
    private static final String ANY = String.join("|", OF_DEPLOYMENT, ORDINAL, RANDOM, OF_CRON_JOB);

    /** The suffixes by the kinds, in kubectl's spellings. */
    private static final Map<String, String> SUFFIXES = Map.of(
            "deploy|deployments?|rollouts?", OF_DEPLOYMENT,
            "sts|statefulsets?", ORDINAL,
            "ds|daemonsets?|rs|replicasets?|jobs?", RANDOM,
            "cj|cronjobs?", OF_CRON_JOB,
            "po|pods?", "");

    /** Returns the possible meanings of a text, with the likeliest first. */
    static List<WorkloadName> parse(String text) {
        List<String> parts = Splitter.on('/').splitToList(text);
        List<String> labels = Splitter.on('.').splitToList(text.replaceFirst("\\.svc(\\..*)?$", ""));
        List<WorkloadName> all = new ArrayList<>();
        if (parts.size() == 1 && labels.size() > 1) {
            // A Service usually has its workload's name. A pod of a StatefulSet is POD.SERVICE, or
            // POD.SERVICE.NAMESPACE.
            if (labels.size() == 2) {
                all.add(new WorkloadName(labels.get(1), labels.get(0), ANY));
            }
            if (labels.size() <= 3 && labels.get(0).matches(".+" + ORDINAL)) {
                all.add(new WorkloadName(labels.size() == 3 ? labels.get(2) : "", labels.get(0), ""));
            }
        } else if (parts.size() <= 2) {
            all.add(new WorkloadName(parts.size() == 2 ? parts.get(0) : "", parts.getLast(), ANY));
        }
        if (parts.size() == 2 || parts.size() == 3) {
            String kind = parts.get(parts.size() - 2).replaceFirst("\\.(apps|batch)$", "");
            SUFFIXES.forEach((kinds, suffix) -> {
                if (kind.matches(kinds)) {
                    all.add(new WorkloadName(parts.size() == 3 ? parts.get(0) : "", parts.getLast(), suffix));
                }
            });
        }
        return all;
    }

    boolean matches(NamespacedName pod) {
        return (namespace.isEmpty() || namespace.equals(pod.namespace()))
                && pod.name().startsWith(name)
                && pod.name().substring(name.length()).matches(suffix);
    }
}
