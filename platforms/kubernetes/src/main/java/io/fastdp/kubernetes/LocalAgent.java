package io.fastdp.kubernetes;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;

/**
 * The interface through which {@link PeerListReconciler} queries and controls the fastdp agent on this Kubernetes node:
 * it lists reachable peers, sets the addresses to connect to, and takes over the IP ranges of deleted nodes.
 * Thread-safe; calls may block for seconds.
 */
public interface LocalAgent {
    /** The names of the reachable peers. These are running, even if their nodes were deleted. */
    Set<String> reachablePeers();

    /** Whether the agent has an IPAM ring, without which it cannot take over addresses. */
    boolean hasRing();

    /** Whether pods of this node have a network. */
    boolean hasNetwork();

    /**
     * Takes over the addresses of a peer.
     *
     * @return the result as one line of text
     * @throws IOException if the takeover failed
     */
    String takeOver(String peer) throws IOException;

    /** Replaces all targets to connect to. Does not block. */
    void replaceTargets(List<String> addresses);

    /**
     * Sets the nodes that report no address of their own, each mapped to the address of this host that it reports, or
     * to "".
     */
    void setUnusableNodes(SortedMap<String, String> nodes);

    /**
     * Records that this peer has joined the list. Its saved state becomes invalid if it is later removed from the list.
     */
    void joined() throws IOException;

    /**
     * Reports that this peer was removed from the list and others own its addresses, so it must restart without its
     * state.
     */
    void removedFromCluster();
}
