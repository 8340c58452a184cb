package io.fastdp.feature;

import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.PacketCount;

/** A cache that forwards the packets of established connections past the bridge and netfilter. Thread-safe. */
public interface PacketCache {
    /** Call this after changing the path or the verdict of packets. */
    void clear();

    /** What the cache has sent without a tunnel. */
    PacketCount sentDirectly();

    /** The part of {@link #sentDirectly()} that went to one peer. */
    PacketCount sentDirectly(MacAddress peer, boolean ipv6);

    PacketCount receivedDirectly();
}
