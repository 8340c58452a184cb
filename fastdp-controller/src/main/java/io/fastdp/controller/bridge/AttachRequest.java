package io.fastdp.controller.bridge;

import java.util.List;

/**
 * Attach a container. Immutable.
 *
 * @param identifier under which its addresses are assigned
 * @param addresses at least one
 * @param routed whether its routes without a gateway lead to the bridge, which then gets an address if it has none
 * @param link its interface, still without addresses
 */
public record AttachRequest(String identifier, List<WantedAddress> addresses, boolean routed, InterfaceRequest link) {
    public AttachRequest {
        addresses = List.copyOf(addresses);
    }
}
