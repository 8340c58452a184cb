package io.fastdp.netlink.packet;

import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.LibC;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Reads and writes IP socket addresses ({@code struct sockaddr_in} and {@code sockaddr_in6}) in big-endian buffers.
 * Stateless.
 *
 * <p>IP addresses are passed as plain numbers, which need no allocation. An IPv4 address is an int: 10.0.0.1 is {@code
 * 0x0a000001}. Where either IP version is allowed, an address is two longs, its <em>high</em> and <em>low</em> 64 bits,
 * and IPv4 takes the mapped form {@code ::ffff:10.0.0.1}.
 */
public final class InetSocketName {

    /** Of the longer struct; the kernel ignores what follows the shorter one. */
    static final int BYTES = 28;

    private static final short IPV4 = family(LibC.AF_INET);
    private static final short IPV6 = family(LibC.AF_INET6);
    private static final long MAPPED = 0xffff;
    private static final int PORT = 2;
    private static final int ADDRESS = 4;
    private static final int FLOW = 4;
    private static final int HIGH = 8;
    private static final int LOW = 16;
    private static final int SCOPE = 24;

    private InetSocketName() {}

    /** The family alone is in native byte order. */
    private static short family(int number) {
        return ByteOrder.nativeOrder() == ByteOrder.BIG_ENDIAN ? (short) number : Short.reverseBytes((short) number);
    }

    public static int toInt(Inet4Address address) {
        return ByteBuffer.wrap(address.getAddress()).getInt();
    }

    public static long high(InetAddress address) {
        return address instanceof Inet4Address
                ? 0
                : ByteBuffer.wrap(address.getAddress()).getLong();
    }

    public static long low(InetAddress address) {
        return address instanceof Inet4Address ipv4
                ? low(toInt(ipv4))
                : ByteBuffer.wrap(address.getAddress()).getLong(Long.BYTES);
    }

    /** Of an IPv4 address, whose high half is zero. */
    public static long low(int address) {
        return MAPPED << Integer.SIZE | Integer.toUnsignedLong(address);
    }

    public static boolean isIpv4(long high, long low) {
        return high == 0 && low >>> Integer.SIZE == MAPPED;
    }

    public static Inet4Address toAddress(int address) {
        return (Inet4Address) toAddress(0, low(address));
    }

    public static InetAddress toAddress(long high, long low) {
        return IpAddresses.of(
                ByteBuffer.allocate(2 * Long.BYTES).putLong(high).putLong(low).array());
    }

    static ByteBuffer of(InetAddress address, int port) {
        ByteBuffer name = ByteBuffer.allocateDirect(BYTES);
        write(name, 0, high(address), low(address), port);
        return name;
    }

    static void write(ByteBuffer names, int at, long high, long low, int port) {
        names.putShort(at + PORT, (short) port);
        if (isIpv4(high, low)) {
            names.putShort(at, IPV4).putInt(at + ADDRESS, (int) low);
        } else {
            names.putShort(at, IPV6)
                    .putInt(at + FLOW, 0)
                    .putLong(at + HIGH, high)
                    .putLong(at + LOW, low)
                    .putInt(at + SCOPE, 0);
        }
    }

    static long high(ByteBuffer names, int at) {
        return names.getShort(at) == IPV4 ? 0 : names.getLong(at + HIGH);
    }

    static long low(ByteBuffer names, int at) {
        return names.getShort(at) == IPV4 ? low(names.getInt(at + ADDRESS)) : names.getLong(at + LOW);
    }

    static int port(ByteBuffer names, int at) {
        return names.getShort(at + PORT) & 0xffff;
    }
}
