package io.fastdp.netlink.packet;

import io.fastdp.netlink.LibC;
import io.fastdp.netlink.NativeMemory;
import java.net.Inet6Address;
import java.net.InetAddress;

/** Reads the kernel's path MTU to an address, by connecting a UDP socket that never sends. Thread-safe. */
final class PathMtuQuery {
    private static final int IP_MTU = 14;
    private static final int IPV6_MTU = 24;

    private final NativeMemory name = NativeMemory.ofNetworkOrder(InetSocketName.BYTES);

    /** The option's value, and its length. */
    private final NativeMemory option = NativeMemory.ofNativeOrder(2 * Integer.BYTES);

    /** Returns the MTU, or the negated errno. */
    synchronized int read(int fd, InetAddress address) {
        // AF_UNSPEC disconnects. Otherwise the source address for the last destination would influence the route.
        name.bytes().putShort(0, (short) 0);
        LibC.connect(fd, name.address(), InetSocketName.BYTES);
        InetSocketName.write(name.bytes(), 0, InetSocketName.high(address), InetSocketName.low(address), 1);
        int connected = LibC.connect(fd, name.address(), InetSocketName.BYTES);
        if (connected < 0) {
            return connected;
        }
        return address instanceof Inet6Address
                ? get(fd, UdpSocket.SOL_IPV6, IPV6_MTU)
                : get(fd, UdpSocket.SOL_IP, IP_MTU);
    }

    private int get(int fd, int level, int number) {
        option.bytes().putInt(Integer.BYTES, Integer.BYTES);
        int result = LibC.getsockopt(fd, level, number, option.address(), option.address() + Integer.BYTES);
        return result < 0 ? result : option.bytes().getInt(0);
    }
}
