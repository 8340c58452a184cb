package io.fastdp.mesh.connection;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Socket addresses as text: {@code ip:port}. */
public final class Addresses {
    private Addresses() {}

    /** {@code ip:port}; {@code :port} for a wildcard, as the original prints it; a name that has no address as it is. */
    public static String text(InetSocketAddress address) {
        if (address.isUnresolved()) {
            return address.getHostString() + ":" + address.getPort();
        }
        boolean wildcard = address.getAddress().isAnyLocalAddress();
        return (wildcard ? "" : address.getAddress().getHostAddress()) + ":" + address.getPort();
    }

    /** The address in a peer's description, or null if it is no IPv4 address with a port (text of a remote). */
    static @Nullable InetSocketAddress parse(String text) {
        return parse(text, new HashMap<>());
    }

    /** The same, where {@code hosts} keeps the hosts that were parsed. */
    static @Nullable InetSocketAddress parse(String text, Map<String, InetAddress> hosts) {
        int colon = text.lastIndexOf(':');
        if (colon < 0 || text.length() > 21) {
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
                address = Subnet.literal(host);
                hosts.put(host, address);
            }
            return new InetSocketAddress(address, port);
        } catch (NumberFormatException | UnknownHostException e) {
            return null;
        }
    }
}
