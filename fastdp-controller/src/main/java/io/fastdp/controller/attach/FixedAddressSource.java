package io.fastdp.controller.attach;

import java.net.Inet4Address;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/** Decides the addresses that Kubernetes pods have in the fixed range, in place of the allocator. Thread-safe; never blocks. */
public interface FixedAddressSource {
    /** Whether a pod's address comes from here. */
    boolean covers(Inet4Address address);

    /**
     * Replaces what a CNI call wants by the pod's fixed address, if the pod has one.
     *
     * @param awaited false once the caller has given up
     * @return fails with a message for the pod's owner
     */
    CompletionStage<RequestedAddress> resolve(
            PodRef pod, String interfaceName, RequestedAddress wanted, BooleanSupplier awaited);
}
