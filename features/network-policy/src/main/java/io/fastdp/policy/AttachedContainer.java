package io.fastdp.policy;

import com.google.common.collect.Sets;
import io.fastdp.policy.model.NamespacedName;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A container attached to this node's bridge, as input to the network policy compiler. The compiler treats the
 * allocated addresses as this container's from the moment it is attached, even if the API server lists them for another
 * pod. Immutable.
 *
 * @param link the interface index of its bridge port
 * @param pod the pod that it belongs to; empty for containers unknown to Kubernetes, to which no policy applies
 * @param uid the pod's uid; blank if the container runtime did not report it
 * @param floating those of the addresses that were only found on its interface; they count unless another pod has them
 */
public record AttachedContainer(
        int link, Optional<NamespacedName> pod, String uid, List<InetAddress> addresses, Set<InetAddress> floating) {
    public AttachedContainer {
        addresses = List.copyOf(addresses);
        floating = Set.copyOf(floating);
    }

    /** Creates a container that has only allocated addresses. */
    public AttachedContainer(int link, Optional<NamespacedName> pod, String uid, List<InetAddress> addresses) {
        this(link, pod, uid, addresses, Set.of());
    }

    /** Returns a copy without the floating addresses that match. */
    AttachedContainer withoutFloating(Predicate<InetAddress> which) {
        Set<InetAddress> removed = Sets.filter(floating, which::test);
        return new AttachedContainer(
                link,
                pod,
                uid,
                addresses.stream().filter(each -> !removed.contains(each)).toList(),
                Sets.difference(floating, removed));
    }
}
