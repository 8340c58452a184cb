package io.fastdp.guard;

import io.fastdp.controller.attach.Attachment;
import io.fastdp.guard.owner.Address;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.Link;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The addresses of a container whose attachment is not recorded, because an earlier release or Weave Net attached it, or
 * because the file was lost. Immutable.
 *
 * @param allocated the addresses for which the host has evidence that the container cannot change
 * @param presumed the addresses that the container owns only if they have no other owner
 */
record Adoption(Set<Address> allocated, Set<Address> presumed) {
    /**
     * Recovers the addresses of an attachment.
     *
     * @param found the container's interface as it is now
     * @param pinned the MAC addresses of the port's static forwarding entries. The agent adds one at the attachment. If there
     *     are several, the container has taken others' entries while it was not guarded
     */
    static Adoption of(Link port, Attachment found, List<MacAddress> pinned) {
        Set<InetAddress> present = found.addresses();
        if (pinned.size() == 1) {
            Set<Address> allocated = new HashSet<>(Set.of(Address.of(pinned.get(0))));
            for (InetAddress each : Attachment.remembered(port, pinned.get(0)).addresses()) {
                // A missing address may have been detached. An interface without any has passed them to a guest.
                if (present.isEmpty() || present.contains(each)) {
                    allocated.add(Address.of(each));
                }
            }
            return new Adoption(allocated, Set.of());
        }
        // Weave Net records no identifier and derives no MAC address, so only a sole address can be taken as allocated.
        boolean isSoleWeaveAddress = present.size() == 1 && found.identifier().isEmpty();
        return new Adoption(
                Set.of(),
                present.stream()
                        .filter(each -> isSoleWeaveAddress || Attachment.isDerived(found.mac(), each))
                        .map(Address::of)
                        .collect(Collectors.toSet()));
    }
}
