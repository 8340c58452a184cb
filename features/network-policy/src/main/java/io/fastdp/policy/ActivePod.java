package io.fastdp.policy;

import io.fastdp.policy.model.Namespace;
import io.fastdp.policy.model.Pod;
import io.fastdp.policy.model.PodSelector;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/**
 * A pod that network policies apply to, together with its namespace and IP addresses. Policy selectors are matched
 * against it. A pod is active if it does not use the host's network and has neither succeeded nor failed. Immutable.
 *
 * @param namespace the pod's Namespace object; empty until the API server has listed it. Until then, no {@code from} or
 *     {@code to} selector of a policy matches the pod
 * @param addresses the addresses that belong to the pod, at least one. An address belongs to one pod at a time, even
 *     while the API server lists two pods with it
 */
record ActivePod(Pod pod, Optional<Namespace> namespace, List<InetAddress> addresses) {
    boolean matches(PodSelector selector) {
        return namespace.isPresent() && selector.matches(namespace.get().labels(), pod.labels());
    }
}
