package io.fastdp.odp;

import io.fastdp.netlink.IpAddresses;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.nio.ByteBuffer;

/** Creates IP addresses from raw bytes. */
final class InetAddresses {
    private InetAddresses() {}

    static Inet4Address ipv4(ByteBuffer from) {
        return (Inet4Address) IpAddresses.exact(take(from, 4));
    }

    static Inet6Address ipv6(ByteBuffer from) {
        return (Inet6Address) IpAddresses.exact(take(from, 16));
    }

    private static byte[] take(ByteBuffer from, int count) {
        byte[] bytes = new byte[count];
        from.get(bytes);
        return bytes;
    }
}
