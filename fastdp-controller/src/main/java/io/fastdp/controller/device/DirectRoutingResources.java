package io.fastdp.controller.device;

import io.fastdp.netlink.MacAddress;

/** Identifies the kernel objects of direct routing, which the other parts of the agent must leave alone (ADR 52). */
public final class DirectRoutingResources {
    /** The bridge port through which probes enter and leave. It leads to no container. */
    public static final String PORT = DeviceNames.PREFIX + "-direct";

    /** The MAC address behind {@link #PORT}. It is the same on every node, so it is never announced. */
    public static final MacAddress PROBE_MAC = MacAddress.parse("02:66:64:70:00:01");

    /** The first of three consecutive routing tables. */
    public static final int FIRST_TABLE = 6783;

    private static final int LAST_TABLE = FIRST_TABLE + 2;

    private DirectRoutingResources() {}

    /** Whether a routing table belongs to direct routing. */
    public static boolean isTable(int table) {
        return table >= FIRST_TABLE && table <= LAST_TABLE;
    }
}
