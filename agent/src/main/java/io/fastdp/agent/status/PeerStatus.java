package io.fastdp.agent.status;

import java.util.List;

/**
 * One peer of the mesh and its connections, as shown by {@code status peers} and the report. Immutable.
 *
 * @param name peer name
 * @param nickName display name
 * @param uid identifies the peer's current process; an unsigned 64-bit number
 * @param shortId the peer's 12-bit id, 0 to 4095
 * @param version the version of the topology information about this peer, an unsigned number that grows with each
 *     change
 * @param links its connections; not copied, since the list may be lazy
 * @param established how many of them are established; the readiness probe must not walk the lists of all peers
 */
public record PeerStatus(
        String name, String nickName, long uid, int shortId, long version, List<Link> links, int established) {
    /** Counts the established connections. */
    public PeerStatus(String name, String nickName, long uid, int shortId, long version, List<Link> links) {
        this(name, nickName, uid, shortId, version, links, (int)
                links.stream().filter(Link::established).count());
    }

    /**
     * One connection of a peer.
     *
     * @param name name of the peer at the other end
     * @param nickName its display name
     * @param address {@code host:port} of the other end
     * @param outbound whether the described peer opened it
     * @param established whether its data path works
     */
    public record Link(String name, String nickName, String address, boolean outbound, boolean established) {}
}
