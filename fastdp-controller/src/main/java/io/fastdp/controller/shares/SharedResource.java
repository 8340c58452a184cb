package io.fastdp.controller.shares;

/** A resource of which each container has a share. */
public enum SharedResource {
    HTTP_CONNECTIONS("holds too many connections to the agent's HTTP port, so its oldest ones are closed"),
    DNS_QUERIES("has too many unanswered DNS queries, so its further ones fail"),
    DNS_CONNECTIONS("holds too many connections to the name server, so its further ones are refused"),
    CONNTRACK("fills the conntrack table (net.netfilter.nf_conntrack_max), so its new connections are dropped"),
    RARE_FRAMES("sends frames with too many different VLANs and EtherTypes, so the further ones are slow or lost"),
    MISSES("sends too many frames for which openvswitch has no flow, so its port is limited to 2000 frames a second"),
    NEIGHBOURS("fills the neighbour table with addresses that do not answer, so it now gives up on them after 60 ms"),
    MAC_ADDRESSES("sends from too many MAC addresses, so frames to and from its further ones are slow or lost");

    private final String excess;

    SharedResource(String excess) {
        this.excess = excess;
    }

    /** The rest of a sentence that begins with the container's name. */
    String excess() {
        return excess;
    }
}
