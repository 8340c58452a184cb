package io.fastdp.mesh.connection;

import io.netty.util.NetUtil;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Formats and parses socket addresses as {@code ip:port}, with IPv6 addresses in brackets. */
public final class Addresses {

    private static final int LONGEST = 53;

    private Addresses() {}

    /**
     * Formats as {@code ip:port}; a wildcard as {@code :port}, like Weave Net; an unresolved address with its host
     * name.
     */
    public static String text(InetSocketAddress address) {
        if (address.isUnresolved()) {
            return address.getHostString() + ":" + address.getPort();
        }
        boolean wildcard = address.getAddress().isAnyLocalAddress();
        return (wildcard ? "" : host(address.getAddress())) + ":" + address.getPort();
    }

    private static String host(InetAddress address) {
        return address instanceof Inet6Address
                ? "[" + NetUtil.toAddressString(address) + "]"
                : address.getHostAddress();
    }

    /** Whether the text is an IPv6 address, without brackets and port. */
    public static boolean isIpv6(String text) {
        try {
            return text.contains(":") && Subnet.literal(text) instanceof Inet6Address;
        } catch (UnknownHostException e) {
            return false;
        }
    }

    /** The host of an untrusted {@code ip:port}; empty for any other text. */
    public static Optional<InetAddress> hostOf(String text) {
        return Optional.ofNullable(parse(text)).map(InetSocketAddress::getAddress);
    }

    /** Parses an untrusted address from a peer's description; null if it is not an IP address with a port. */
    static @Nullable InetSocketAddress parse(String text) {
        return parse(text, new HashMap<>());
    }

    /** As the other {@code parse}, with {@code hosts} as a cache of parsed hosts. */
    static @Nullable InetSocketAddress parse(String text, Map<String, InetAddress> hosts) {
        int colon = text.lastIndexOf(':');
        if (colon < 0 || text.length() > LONGEST) {
            return null;
        }
        try {
            int port = Integer.parseInt(text, colon + 1, text.length(), 10);
            if (port < 1 || port > 65535) {
                return null;
            }
            String host = text.substring(0, colon);
            InetAddress address = hosts.get(host);
            if (address == null) {
                boolean brackets = host.startsWith("[") && host.endsWith("]");
                if (brackets != host.contains(":")) {
                    return null;
                }
                address = Subnet.literal(brackets ? host.substring(1, host.length() - 1) : host);
                hosts.put(host, address);
            }
            return new InetSocketAddress(address, port);
        } catch (NumberFormatException | UnknownHostException e) {
            return null;
        }
    }
}
