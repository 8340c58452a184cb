package io.fastdp.mesh.connection;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A trusted subnet: traffic to a peer in it is not encrypted if that peer trusts us too.
 * Immutable.
 *
 * @param member any address of the subnet
 * @param prefixLength 0..32, for IPv6 0..128
 * @param text as given, for people
 */
public record Subnet(InetAddress member, int prefixLength, String text) {

    private static final Pattern IPV4 = Pattern.compile("(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})");
    private static final Pattern IPV6 = Pattern.compile("[0-9a-fA-F]*:[0-9a-fA-F:.]+");

    public Subnet {
        if (prefixLength < 0 || prefixLength > member.getAddress().length * Byte.SIZE) {
            throw new IllegalArgumentException("invalid CIDR address: " + text);
        }
    }

    /** Whether the address lies in the subnet; one of the other family never does. */
    public boolean contains(InetAddress candidate) {
        byte[] ours = member.getAddress();
        byte[] theirs = candidate.getAddress();
        boolean same = ours.length == theirs.length;
        for (int bit = 0; same && bit < prefixLength; bit++) {
            same = ((ours[bit / Byte.SIZE] ^ theirs[bit / Byte.SIZE]) & (0x80 >> (bit % Byte.SIZE))) == 0;
        }
        return same;
    }

    @Override
    public String toString() {
        return text;
    }

    /** Parses an address of either family without asking a resolver. */
    static InetAddress literal(String text) throws UnknownHostException {
        Matcher matcher = IPV4.matcher(text);
        if (!matcher.matches()) {
            byte[] octets = IPV6.matcher(text).matches() ? NetUtil.createByteArrayFromIpAddressString(text) : null;
            if (octets == null) {
                throw new UnknownHostException(text);
            }
            return InetAddress.getByAddress(octets);
        }
        byte[] address = new byte[4];
        for (int group = 1; group <= 4; group++) {
            int octet = Integer.parseInt(matcher.group(group));
            if (octet > 255) {
                throw new UnknownHostException(text);
            }
            address[group - 1] = (byte) octet;
        }
        return InetAddress.getByAddress(address);
    }
}
