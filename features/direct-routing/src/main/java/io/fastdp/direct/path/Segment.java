package io.fastdp.direct.path;

import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;

/** This host's interface on an Ethernet segment that it shares with a peer. Immutable. */
public record Segment(LinkIndex link, String name, MacAddress mac) {
    public static Segment of(Link link) {
        return new Segment(link.index(), link.name(), link.mac());
    }
}
