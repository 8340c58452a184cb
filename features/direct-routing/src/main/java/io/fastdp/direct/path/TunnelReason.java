package io.fastdp.direct.path;

/** The reason why the containers' packets to a peer use the tunnel although this node has direct routing turned on. */
public enum TunnelReason {
    /** The containers are ports of an openvswitch datapath, so their packets pass no Linux bridge. */
    NO_LINUX_BRIDGE,
    /** The agent allocates no addresses, so it has no range from which to take the address of its probes. */
    NO_ADDRESS_RANGE,
    /** Weave Net's policy controller filters this node's traffic, and its rules expect bridged packets. */
    WEAVE_NPC,
    /** The kernel has refused the nftables tables, the tc filters or the port. The agent retries. */
    KERNEL_ERROR,
    /** The address of this node's probes is not allocated yet, usually because no node has a container yet. */
    NO_PROBE_ADDRESS,
    /** The connection is encrypted, and direct packets would not be. */
    ENCRYPTED,
    /** The peer is behind a router, or is reached over a link that is not plain Ethernet. */
    OTHER_SEGMENT,
    /** The peer has not offered direct routing. It lacks the flag, or has a reason of its own. */
    NOT_OFFERED,
    /** The first probes are under way. */
    PROBING,
    /** All or many probes get no reply. The network drops packets with container addresses. */
    PROBES_LOST,
    /** The network drops out-of-state packets, so it would break connections of which a part takes the tunnel. */
    STATEFUL_FILTER,
    /** Another program's IPsec policy on this node covers the tunnel to the peer, and would not cover direct packets. */
    HOST_IPSEC
}
