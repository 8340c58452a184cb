package io.fastdp.controller.device;

import io.fastdp.netlink.MacAddress;

/** Identifies the kernel objects of direct routing, which the other parts of the agent must leave alone (ADR 60). */
public final class DirectRoutingResources {
    /** The bridge port through which direct packets arrive. It leads to no container. */
    public static final String PORT = DeviceNames.PREFIX + "-direct";

    /** The other end of {@link #PORT}. */
    public static final String INLET = DeviceNames.PREFIX + "-prober";

    /** The agent's MAC address behind {@link #PORT}. It is the same on every node, so it is never announced. */
    public static final MacAddress PROBE_MAC = MacAddress.parse("02:66:64:70:00:01");

    private DirectRoutingResources() {}
}
