package io.fastdp.controller.attach;

/** What the host does for others in a subnet in which its bridge has an address. */
public enum ExposeMode {
    /** It routes, also for other hosts, and gives traffic between that subnet and other networks its own address. */
    MASQUERADED,
    /**
     * The same for a container that needs a gateway, but other hosts cannot open connections through it. That must not
     * open an address that is only for the host.
     */
    GATEWAY,
    /** The gateway of a Kubernetes node. The node needs it, even if the address has been only for the host. */
    NODE_GATEWAY,
    /** It routes, also for other hosts, and the traffic keeps its addresses. */
    ROUTED,
    /** It routes nothing into that subnet or out of it. */
    HOST_ONLY;

    public boolean masquerades() {
        return this == MASQUERADED || isGateway();
    }

    /** Whether the agent has assigned the address, rather than the operator. */
    public boolean isGateway() {
        return this == GATEWAY || this == NODE_GATEWAY;
    }
}
