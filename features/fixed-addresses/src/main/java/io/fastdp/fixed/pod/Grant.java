package io.fastdp.fixed.pod;

import io.fastdp.controller.attach.PodRef;
import java.net.Inet4Address;
import java.util.Set;

/**
 * The arbiter's decision that a pod has an address. Immutable.
 *
 * @param replaced earlier holders of the address that the API server has confirmed to be gone
 */
public record Grant(Inet4Address address, PodRef pod, Set<PodRef> replaced) {
    public Grant {
        replaced = Set.copyOf(replaced);
    }
}
