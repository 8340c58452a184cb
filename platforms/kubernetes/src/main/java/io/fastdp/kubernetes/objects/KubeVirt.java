package io.fastdp.kubernetes.objects;

import static java.util.Objects.requireNonNullElse;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Recognises the launcher pods in which KubeVirt runs virtual machines. Whoever may create a pod can forge all of this. */
public final class KubeVirt {
    /** A label that repeats the uid of {@link #instanceOf}, for readers of all pods, which skip the owner references. */
    public static final String INSTANCE_LABEL = "kubevirt.io/created-by";

    /** The label of a launcher that was created as the target of a migration. */
    public static final String MIGRATION_LABEL = "kubevirt.io/migrationJobUID";

    /** The annotation that the target of a migration gets when the guest runs in it. */
    public static final String TARGET_READY_ANNOTATION = "kubevirt.io/migration-target-ready-timestamp";

    private KubeVirt() {}

    /** Returns the uid of the VirtualMachineInstance that controls a pod, if the pod is a launcher. */
    public static Optional<String> instanceOf(ObjectMeta pod) {
        return pod.ownerReferences().stream()
                .filter(each -> each.controller()
                        && each.apiVersion().startsWith("kubevirt.io/")
                        && each.kind().equals("VirtualMachineInstance"))
                .map(ObjectMeta.Owner::uid)
                .findFirst()
                .filter(uid ->
                        !uid.isEmpty() && "virt-launcher".equals(pod.labels().get("kubevirt.io")));
    }

    /** Whether a pod is the target of a migration whose source still runs: the newest of several living launchers of one instance. */
    public static boolean isTargetAmong(String name, List<PodObject> launchers) {
        Map<String, Optional<Instant>> created = new HashMap<>();
        launchers.stream()
                .filter(pod -> !pod.hasTerminated())
                .forEach(
                        pod -> created.put(pod.metadata().name(), pod.metadata().creationTimestamp()));
        Optional<Instant> own = requireNonNullElse(created.remove(name), Optional.empty());
        return own.isPresent()
                && !created.isEmpty()
                && created.values().stream()
                        .allMatch(other -> other.filter(own.get()::isAfter).isPresent());
    }
}
