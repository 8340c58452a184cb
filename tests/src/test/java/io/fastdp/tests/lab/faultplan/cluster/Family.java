package io.fastdp.tests.lab.faultplan.cluster;

import com.google.common.net.InetAddresses;
import io.fastdp.tests.lab.Lab;
import java.net.InetAddress;

/** An IP version. Every container has an address of each. */
public enum Family {
    IPV4(20, "239.1.1."),
    IPV6(40, "ff15::1:");

    private static final int UDP_HEADER = 8;

    private final int header;
    private final String groupPrefix;

    Family(int header, String groupPrefix) {
        this.header = header;
        this.groupPrefix = groupPrefix;
    }

    /** Returns a container's IPv4 address, or the IPv6 address that the agent derives from it. */
    public InetAddress address(String ipv4) {
        return InetAddresses.forString(this == IPV4 ? ipv4 : Lab.IPV6_RANGE.replaceAll("/.*", ipv4));
    }

    /** Returns the size of the UDP payload that fills a packet of this size. */
    public int payload(int packetSize) {
        return packetSize - header - UDP_HEADER;
    }

    /** Returns the multicast group that the container in this slot joins. */
    InetAddress group(String slot) {
        return InetAddresses.forString(groupPrefix + (1 + FaultCluster.SLOTS.indexOf(slot)));
    }
}
