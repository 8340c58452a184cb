package io.fastdp.netlink.xfrm;

import java.net.Inet4Address;
import java.net.InetAddress;

/**
 * An IPsec security association, without its key: ESP in transport mode from one host to another, AES-256-GCM with
 * extended sequence numbers. Immutable.
 *
 * @param sender the host that encrypts
 * @param receiver the host that decrypts, which chose the SPI
 * @param spi the security parameters index, which identifies the association among those to the same receiver
 * @param reqId the request id, which links the association to the policies that require it; it can also identify the
 *     program that made the association
 * @param limits the packet counts and ages at which the association expires
 */
public record Association(InetAddress sender, InetAddress receiver, Spi spi, int reqId, Limits limits) {

    /** Checks that both hosts have addresses of one family. */
    public Association {
        if (sender instanceof Inet4Address != receiver instanceof Inet4Address) {
            throw new IllegalArgumentException(sender + " and " + receiver + " are of different families");
        }
    }

    @Override
    public String toString() {
        return "ESP " + Network.of(sender) + " -> " + Network.of(receiver) + " spi " + spi;
    }
}
