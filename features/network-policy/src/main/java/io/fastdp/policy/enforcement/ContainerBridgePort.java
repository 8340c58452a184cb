package io.fastdp.policy.enforcement;

import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;

/**
 * A bridge port with an attached container, as the agent reports it to policy enforcement. Immutable.
 *
 * @param index the interface index of the port
 * @param floating those of the addresses that were not allocated to the container, but found on its interface
 * @param pod the pod that the container runtime named, if any
 * @param manual whether it was attached with {@code fastdp attach}, so that it belongs to no pod
 */
public record ContainerBridgePort(
        int index, Set<InetAddress> addresses, Set<InetAddress> floating, Optional<PodId> pod, boolean manual) {
    public ContainerBridgePort {
        addresses = Set.copyOf(addresses);
        floating = Set.copyOf(floating);
    }

    /**
     * A pod as the container runtime names it.
     *
     * @param namespace blank if only the uid is known
     * @param name blank if only the uid is known
     * @param uid blank if the runtime does not report it
     */
    public record PodId(String namespace, String name, String uid) {}
}
