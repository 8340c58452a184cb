package io.fastdp.policy.enforcement;

import com.google.common.collect.Sets;
import io.fastdp.netlink.IpAddresses;
import io.fastdp.policy.AttachedContainer;
import io.fastdp.policy.PolicyState;
import io.fastdp.policy.enforcement.ContainerBridgePort.PodId;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.Pod;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Maps each bridge port to the pod behind it, and reports the result to the network policy compiler. If a container
 * runtime attached the port, the port's interface alias identifies the pod. A port left by a previous network plugin is
 * matched to a pod by IP address. A port attached by hand has no pod. Confined to one thread.
 */
final class PodPortMapper {
    private final PolicyState state;
    /** By port, like all maps below. */
    private Map<Integer, ContainerBridgePort> attached = Map.of();
    /** The pods as the runtime named them. If a name is too long, the interface alias has only the uid. */
    private final Map<Integer, PodId> podIds = new HashMap<>();

    private final Map<Integer, AttachedContainer> reported = new HashMap<>();

    /** The pods of this node that policies apply to. */
    private final Map<NamespacedName, Pod> pods = new HashMap<>();

    PodPortMapper(PolicyState state) {
        this.state = state;
    }

    /** Replaces the list of attached containers. */
    void listed(List<ContainerBridgePort> all) {
        attached = all.stream().collect(Collectors.toMap(each -> each.index(), each -> each, (one, other) -> other));
        podIds.keySet().retainAll(attached.keySet());
        attached.forEach((port, container) -> container
                .pod()
                .filter(pod -> !pod.name().isEmpty() || !podIds.containsKey(port))
                .ifPresent(pod -> podIds.put(port, pod)));
        updateState();
    }

    /** Adds or updates a pod of this node. */
    void put(Pod pod) {
        Pod before = pod.active() ? pods.put(pod.name(), pod) : pods.remove(pod.name());
        if (!pod.equals(before)) {
            updateState();
        }
    }

    /** Removes a pod of any node. */
    void remove(NamespacedName pod) {
        if (pods.remove(pod) != null) {
            updateState();
        }
    }

    /** The addresses of a container; empty if none is attached to the port. */
    List<InetAddress> addresses(int port) {
        ContainerBridgePort container = attached.get(port);
        return container == null ? List.of() : addresses(container);
    }

    /** The pod behind a port, if that is known. */
    Optional<NamespacedName> pod(int port) {
        return Optional.ofNullable(reported.get(port)).flatMap(AttachedContainer::pod);
    }

    /** Whether a pod is on this node. */
    boolean isKnown(NamespacedName pod) {
        return pods.containsKey(pod);
    }

    private void updateState() {
        Sets.difference(reported.keySet(), attached.keySet()).immutableCopy().forEach(this::detach);
        attached.forEach((port, container) -> {
            Optional<AttachedContainer> now = attachment(port, container);
            if (now.isEmpty()) {
                detach(port);
            } else if (!now.get().equals(reported.put(port, now.get()))) {
                state.attach(now.get());
            }
        });
    }

    private void detach(int port) {
        if (reported.remove(port) != null) {
            state.detach(port);
        }
    }

    private Optional<AttachedContainer> attachment(int port, ContainerBridgePort container) {
        List<InetAddress> addresses = addresses(container);
        PodId pod = podIds.get(port);
        if (pod != null) {
            return Optional.of(
                    new AttachedContainer(port, Optional.of(name(pod)), pod.uid(), addresses, container.floating()));
        }
        if (container.manual()) {
            return Optional.of(new AttachedContainer(port, Optional.empty(), "", addresses, container.floating()));
        }
        return pods.values().stream()
                .filter(each -> !each.terminating() && each.addresses().stream().anyMatch(addresses::contains))
                .findFirst()
                .map(each -> new AttachedContainer(
                        port, Optional.of(each.name()), each.uid().toString(), addresses, container.floating()));
    }

    /** If only the pod's uid is known, it has no name until the API server has listed it. */
    private NamespacedName name(PodId pod) {
        return pod.name().isEmpty()
                ? pods.values().stream()
                        .filter(each -> each.hasUid(pod.uid()))
                        .map(Pod::name)
                        .findFirst()
                        .orElse(new NamespacedName("", pod.uid()))
                : new NamespacedName(pod.namespace(), pod.name());
    }

    /** The addresses in a fixed order. */
    private static List<InetAddress> addresses(ContainerBridgePort container) {
        return container.addresses().stream().sorted(IpAddresses.ORDER).toList();
    }
}
