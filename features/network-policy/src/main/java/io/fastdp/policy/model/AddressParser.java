package io.fastdp.policy.model;

import io.fastdp.netlink.route.IpPrefix;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the IP addresses and CIDRs in Kubernetes objects. It also accepts legacy notations that remain in stored
 * objects: host bits, leading zeros, and IPv4-mapped IPv6. Never queries DNS. Stateless.
 */
public final class AddressParser {
    private static final Pattern IPV4 = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})\\.(\\d{1,4})\\.(\\d{1,4})");
    /** Texts that Java treats as literal addresses, valid or not, and never passes to a resolver. */
    private static final Pattern IPV6 = Pattern.compile("[0-9a-fA-F:][0-9a-fA-F:.]*");

    private static final Pattern PREFIX = Pattern.compile("([^/]{2,45})/(\\d{1,3})");
    private static final int OCTET = 255;
    private static final int BITS_IPV4 = 32;
    private static final int BITS_IPV6 = 128;

    private AddressParser() {}

    /** Parses an address; empty if the text is not one. */
    public static Optional<InetAddress> address(String text) {
        Matcher quad = IPV4.matcher(text);
        try {
            if (quad.matches()) {
                byte[] octets = new byte[4];
                for (int i = 0; i < octets.length; i++) {
                    int octet = Integer.parseInt(quad.group(i + 1));
                    if (octet > OCTET) {
                        return Optional.empty();
                    }
                    octets[i] = (byte) octet;
                }
                return Optional.of(InetAddress.getByAddress(octets));
            }
            if (text.indexOf(':') >= 0 && IPV6.matcher(text).matches()) {
                return Optional.of(InetAddress.getByName(text));
            }
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
        return Optional.empty();
    }

    /** Parses {@code address/length}; empty if the text is not a CIDR. */
    public static Optional<IpPrefix> prefix(String text) {
        Matcher parts = PREFIX.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        int length = Integer.parseInt(parts.group(2));
        return address(parts.group(1)).flatMap(address -> prefix(address, parts.group(1), length));
    }

    private static Optional<IpPrefix> prefix(InetAddress address, String text, int length) {
        int bits = address.getAddress().length * Byte.SIZE;
        // Java gives an IPv4 address for ::ffff:1.2.3.4.
        int actual = bits == BITS_IPV4 && text.indexOf(':') >= 0 ? length - (BITS_IPV6 - BITS_IPV4) : length;
        return actual >= 0 && actual <= bits ? Optional.of(new IpPrefix(address, actual)) : Optional.empty();
    }
}
