package io.fastdp.controller.attach;

import java.util.List;

/**
 * A request to allocate a container's addresses and attach it to the network. Immutable.
 *
 * @param identifier the key, such as a container id, under which the IP address allocator records the addresses
 * @param addresses the IP addresses to allocate; none for an interface without an address, which is not routed
 * @param routed whether the bridge's IP address is the gateway for those routes of the container that name none; if so,
 *     and the bridge has no address, it is given one
 * @param link the interface to create, still without addresses
 * @param derivesIpv6 whether the container's IPv6 addresses are derived from its IPv4 addresses; if not, they are taken
 *     from {@code link}
 */
public record AttachRequest(
        String identifier,
        List<RequestedAddress> addresses,
        boolean routed,
        InterfaceRequest link,
        boolean derivesIpv6) {

    public AttachRequest {
        addresses = List.copyOf(addresses);
    }

    /** For an interface whose routes name their gateways, if it has any. */
    public static AttachRequest unrouted(String identifier, List<RequestedAddress> addresses, InterfaceRequest link) {
        return new AttachRequest(identifier, addresses, /* routed= */ false, link, /* derivesIpv6= */ true);
    }

    /** For an interface whose gateway is the bridge. */
    public static AttachRequest viaBridge(String identifier, List<RequestedAddress> addresses, InterfaceRequest link) {
        return new AttachRequest(identifier, addresses, /* routed= */ true, link, /* derivesIpv6= */ true);
    }

    /** For an interface that gets exactly these IPv4 addresses, and the IPv6 addresses and routes of {@code link}. */
    public static AttachRequest asGiven(String identifier, List<RequestedAddress> addresses, InterfaceRequest link) {
        return new AttachRequest(identifier, addresses, /* routed= */ false, link, /* derivesIpv6= */ false);
    }

    public static AttachRequest withoutAddress(String identifier, InterfaceRequest link) {
        return asGiven(identifier, List.of(), link);
    }
}
