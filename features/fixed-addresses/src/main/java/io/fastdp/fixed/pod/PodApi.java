package io.fastdp.fixed.pod;

import io.fastdp.controller.attach.PodRef;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** What fixed addresses need from the API server. Every read sees all earlier writes. Blocks; thread-safe. */
public interface PodApi {
    /** The pod's annotation. */
    String ADDRESS = "fastdp.io/ip";
    /** The namespace's annotation. */
    String ALLOWED = "fastdp.io/allowed-ips";

    /**
     * A Pod object.
     *
     * @param ref has the uid by which the node knows the pod
     * @param objectUid differs from that for a static pod
     * @param ordinal present for a pod of a StatefulSet
     * @param guest present for a launcher pod of KubeVirt
     */
    record Pod(
            PodRef ref,
            String objectUid,
            Map<String, String> annotations,
            OptionalInt ordinal,
            boolean hasTerminated,
            Optional<Guest> guest) {}

    /**
     * The virtual machine of a launcher pod.
     *
     * @param uid that of its VirtualMachineInstance
     * @param isIncoming whether the pod was created as the target of a migration
     */
    record Guest(String uid, boolean isIncoming) {}

    /**
     * The pod that was last given each address.
     *
     * @param version blank if the table was never written
     */
    record Table(String version, Map<String, String> entries) {}

    /** Returns the pod that now has this namespace and name. */
    Optional<Pod> pod(String namespace, String name) throws IOException;

    /** Returns the annotation {@link #ALLOWED} of a namespace; blank if it has none. */
    String allowed(String namespace) throws IOException;

    Table table() throws IOException;

    /** Sets one entry, unless the table has changed since it was read. Returns whether it was set. */
    boolean compareAndSet(Table read, String address, String entry) throws IOException;

    /** Returns a pod's object if the pod may still use its address, because its containers have not ended for good. */
    default Optional<Pod> living(PodRef holder) throws IOException {
        return pod(holder.namespace(), holder.name())
                .filter(found -> found.ref().isSame(holder) && !found.hasTerminated());
    }
}
