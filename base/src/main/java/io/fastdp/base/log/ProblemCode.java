package io.fastdp.base.log;

/**
 * The kind of a {@link Problem}. The agent's status report lists these names in lower case, so a released constant is
 * never renamed.
 */
public enum ProblemCode {
    /** The agent's main loop is stuck. */
    AGENT_HUNG,
    /** A background task has failed unexpectedly, and is being retried. */
    TASK_FAILED,
    /** Another program changed network devices, and containers are disconnected. */
    DEVICES_CHANGED,
    /** The kernel rejected a change of flows, vports, devices or IPsec. */
    KERNEL_PROGRAMMING,
    /** The bridge of this Kubernetes node has no address yet. */
    BRIDGE_ADDRESS_MISSING,
    /** Another peer also uses the bridge's address. */
    BRIDGE_ADDRESS_CONFLICT,
    /** This Kubernetes node has no established connection to any other node. */
    NO_PEER_REACHABLE,
    /** Connections to peers have failed. */
    CONNECTION_FAILED,
    /** A host without a known address has tried to connect to a mesh without a password. */
    ADDRESS_NOT_ADMITTED,
    /** The absent member {@link Problem#peer} answers with another password. */
    MEMBER_PASSWORD,
    /** A configured peer address is invalid. */
    INVALID_TARGET,
    /** Kubernetes nodes report no address at which they can be dialled. */
    NODE_ADDRESS_UNUSABLE,
    /** Connections have fallen back to sleeve. */
    SLEEVE_FALLBACK,
    /** Sleeve could not be started. */
    SLEEVE_OFF,
    /** The VXLAN or ESP packets of {@link Problem#peer} do not arrive. */
    VXLAN_NOT_RECEIVED,
    /** The path to {@link Problem#peer} keeps losing some of its packets. */
    PACKET_LOSS,
    /** The VXLAN devices accept frames from any host. */
    VXLAN_UNFILTERED,
    /** The local bridge emits frames with the MAC address of a remote container. */
    DUPLICATE_MAC,
    /** A local container claims an address that another container or a bridge owns. */
    ADDRESS_CLAIM_REFUSED,
    /** An outside host has routed a new connection into the container network, which this node has refused. */
    ROUTED_SOURCE_REFUSED,
    /** The kernel refuses the source guard's table. */
    SOURCE_GUARD_UNAVAILABLE,
    /** The rules that keep containers and local users from the members' ports are missing or out of date. */
    PORTS_UNGUARDED,
    /** The allocator is broken, or cannot allocate yet. */
    IPAM_UNAVAILABLE,
    /** Addresses in use here are also in use at another peer. */
    IPAM_CONFLICT,
    /** Peers that own address ranges are unreachable. */
    IPAM_OWNER_UNREACHABLE,
    /** The CNI plugin fails again and again for the same pods. */
    PODS_REFUSED,
    /** Pods or the bridge have addresses of a Kubernetes Service range. */
    SERVICE_ADDRESS_IN_USE,
    /** The Service ranges of Kubernetes leave no address for pods, so they are not excluded from allocation. */
    SERVICE_RANGE_COVERS_PODS,
    /** Other nodes have another fixed range, or none. */
    FIXED_RANGE_MISMATCH,
    /** A static pod has started with an ordinary address, but its mirror pod asks for a fixed one. */
    FIXED_ADDRESS_MISSED,
    /** A virtual machine's MTU exceeds the network's. */
    GUEST_MTU,
    /** A peer uses another IPv6 prefix. */
    IPV6_PREFIX_MISMATCH,
    /** A peer's clock differs from this node's. */
    CLOCK_SKEW,
    /** The host's firewall rules are missing or ineffective. */
    HOST_RULES,
    /** The host's firewall drops packets between containers of a secondary network. */
    BRIDGED_PACKETS_DROPPED,
    /** A password file cannot be read, or a replaced password is still accepted. */
    PASSWORD_FILE,
    /** The state file cannot be written. */
    STATE_NOT_SAVED,
    /** A table has reached its size limit, and refuses entries of other nodes. */
    TABLE_FULL,
    /** A container or another client has exceeded its share of a resource that all need. */
    SHARE_EXCEEDED,
    /** Network policies exist but are not enforced. */
    POLICIES_NOT_ENFORCED,
    /** Network policies are invalid or may be stale. */
    NETWORK_POLICY,
    /** The DNS server has a problem. */
    DNS,
    /** The Docker integration has a problem. */
    DOCKER,
    /** Any other problem. A reader also maps codes that it does not know to this one. */
    OTHER
}
