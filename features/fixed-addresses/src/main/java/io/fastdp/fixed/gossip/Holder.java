package io.fastdp.fixed.gossip;

/**
 * A {@link Holding} on any node, as this node sees it. Immutable.
 *
 * @param node the nickname of that node
 * @param isReachable whether the mesh reaches that node; otherwise the holding may have ended
 */
public record Holder(Holding holding, String node, boolean isReachable) {
    @Override
    public String toString() {
        return holding.holder() + " on node " + node;
    }
}
