package io.fastdp.fixed.pod;

import io.fastdp.controller.attach.PodRef;
import java.net.Inet4Address;
import java.util.Set;

/**
 * The arbiter's decision that a pod has an address. Immutable.
 *
 * @param replaced earlier holders of the address that the API server has confirmed to be gone
 * @param isShared whether another launcher pod of the same virtual machine has the address too
 */
public record Grant(Inet4Address address, PodRef pod, Set<PodRef> replaced, boolean isShared) {
    public Grant {
        replaced = Set.copyOf(replaced);
    }

    public Grant(Inet4Address address, PodRef pod, Set<PodRef> replaced) {
        this(address, pod, replaced, false);
    }
}
