package io.fastdp.policy;

import io.fastdp.policy.model.LabelSelector;
import io.fastdp.policy.model.NetworkPolicy;
import io.fastdp.policy.model.Pod;
import io.fastdp.policy.model.PodSelector;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The policies of one namespace, by the labels of the pods that they select. Confined to one thread. */
final class SubjectIndex {
    private final List<NetworkPolicy> policies;
    private final LabelIndex<Integer> positions = new LabelIndex<>();

    SubjectIndex(List<NetworkPolicy> policies) {
        this.policies = policies;
        for (int i = 0; i < policies.size(); i++) {
            var subjects =
                    new PodSelector(LabelSelector.EVERYTHING, policies.get(i).subjects());
            positions.add(new PodSetDefinition.Selected(List.of(subjects)), i);
        }
    }

    /** The policies that may select any of these pods, in their usual order. */
    List<NetworkPolicy> candidates(Collection<Pod> pods) {
        Set<Integer> found = new TreeSet<>();
        pods.forEach(pod -> found.addAll(positions.candidates(pod.labels())));
        return found.stream().map(policies::get).toList();
    }
}
