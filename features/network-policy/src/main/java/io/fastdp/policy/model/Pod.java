package io.fastdp.policy.model;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import io.fastdp.base.collect.PackedAddresses;
import io.fastdp.kubernetes.objects.KubeVirt;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The fields of a Kubernetes pod that network policies depend on. Immutable.
 *
 * @param uid the pod's uid as its node knows it, which distinguishes it from an earlier pod of the same name. For a
 *     static pod, this is not the uid of the mirror pod on the API server
 * @param addresses the IPv4 and IPv6 addresses in the pod's status; empty until its network is set up
 * @param node the name of the node that runs it; blank until it has one
 * @param active whether the pod does not use the host's network and has neither succeeded nor failed. Policies apply
 *     only to active pods, and an address is attributed only to an active pod
 * @param terminating whether its deletion has begun; policies apply to it until it is gone
 * @param ports the named ports, one for each name and protocol
 */
public record Pod(
        NamespacedName name,
        PodUid uid,
        Map<String, String> labels,
        List<InetAddress> addresses,
        String node,
        boolean active,
        boolean terminating,
        List<Port> ports) {
    /** Every agent keeps every pod of the cluster, and the pods of a workload have equal labels and ports. */
    private static final Interner<Map<String, String>> LABELS = Interners.newWeakInterner();

    private static final Interner<List<Port>> PORTS = Interners.newWeakInterner();

    public Pod {
        labels = LABELS.intern(Map.copyOf(labels));
        addresses = PackedAddresses.copyOf(addresses);
        ports = PORTS.intern(List.copyOf(ports));
    }

    public boolean hasUid(String text) {
        return uid.equals(PodUid.of(text));
    }

    public boolean isLauncher() {
        return labels.containsKey(KubeVirt.INSTANCE_LABEL);
    }

    /** Whether both pods are launchers of one virtual machine. */
    public boolean hasGuestOf(Pod other) {
        return isLauncher()
                && name.namespace().equals(other.name.namespace())
                && Objects.equals(labels.get(KubeVirt.INSTANCE_LABEL), other.labels.get(KubeVirt.INSTANCE_LABEL));
    }

    /** Whether the pod's guest can have connections that began on another node. */
    public boolean isMigrationTarget() {
        return isLauncher() && labels.containsKey(KubeVirt.MIGRATION_LABEL);
    }

    /** The same pod with other addresses. */
    public Pod with(List<InetAddress> others) {
        return new Pod(name, uid, labels, others, node, active, terminating, ports);
    }

    /** A port of a container that rules can name. */
    public record Port(PortName name, int number) {}
}
