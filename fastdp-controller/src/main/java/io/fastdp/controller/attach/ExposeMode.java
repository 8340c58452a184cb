package io.fastdp.controller.attach;

/** What the host does for others in a subnet in which its bridge has an address. */
public enum ExposeMode {
    /** It routes, and gives traffic between that subnet and other networks its own address. */
    MASQUERADED,
    /** The same for a container that needs a gateway. That must not open an address that is only for the host. */
    GATEWAY,
    /** It routes, and the traffic keeps its addresses. */
    ROUTED,
    /** It routes nothing into that subnet or out of it. */
    HOST_ONLY;

    public boolean masquerades() {
        return this == MASQUERADED || this == GATEWAY;
    }
}
