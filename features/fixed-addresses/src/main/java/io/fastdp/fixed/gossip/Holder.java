package io.fastdp.fixed.gossip;

/**
 * An {@link AddressUse} on any node, as this node sees it. Immutable.
 *
 * @param node the nickname of that node; blank for a reservation, which belongs to no node
 * @param isReachable whether the mesh reaches that node; otherwise the use may have ended
 */
public record Holder(AddressUse use, String node, boolean isReachable) {
    @Override
    public String toString() {
        return use.holder() + (node.isEmpty() ? "" : " on node " + node);
    }
}
