package io.fastdp.fixed.gossip;

import io.fastdp.controller.attach.PodRef;
import java.net.Inet4Address;
import java.util.Optional;

/**
 * One use of an address of the fixed range on a node. Immutable.
 *
 * @param identifier the owner in the node's allocator; blank for a pod's fixed address, which the allocator does not record
 * @param pod the pod that has the address, if it is one
 */
public record AddressUse(Inet4Address address, String identifier, Optional<PodRef> pod) {
    public static AddressUse of(Inet4Address address, PodRef pod) {
        return new AddressUse(address, "", Optional.of(pod));
    }

    /** Whether the API server has given the address to a pod. */
    public boolean isFixed() {
        return identifier.isEmpty();
    }

    /** The pod's name, or else the identifier. */
    public String holder() {
        return pod.map(PodRef::toString).orElse(identifier);
    }
}
