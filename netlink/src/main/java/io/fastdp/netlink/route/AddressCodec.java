package io.fastdp.netlink.route;

import static io.fastdp.netlink.route.Rtnetlink.*;

import io.fastdp.netlink.AttributeReader;
import io.fastdp.netlink.AttributeWriter;
import io.fastdp.netlink.MalformedMessageException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Encodes and decodes the rtnetlink messages for interface addresses ({@code ifaddrmsg}). */
final class AddressCodec {
    static final int IFA_F_NODAD = 2;

    private static final int IFADDRMSG = 8;

    private AddressCodec() {}

    static AttributeWriter write(InterfaceAddress address) {
        return write(address, 0);
    }

    static AttributeWriter write(InterfaceAddress address, int flags) {
        IpPrefix prefix = address.prefix();
        AttributeWriter body = header(family(prefix.address()), prefix.length(), flags, address.link())
                .ip(IFA_LOCAL, prefix.address())
                .ip(IFA_ADDRESS, prefix.address());
        // A /31 or /32 has no broadcast address, IPv6 none at all.
        if (prefix.address() instanceof Inet4Address && prefix.length() < 31) {
            body.ip(IFA_BROADCAST, prefix.last());
        }
        return body;
    }

    static AttributeWriter list(LinkIndex link) {
        return header(AF_UNSPEC, 0, 0, link);
    }

    static AttributeWriter listIn(int namespaceId) {
        return list(LinkIndex.NONE).u32(IFA_TARGET_NETNSID, namespaceId);
    }

    /** Whether the address is of another namespace. Kernels that ignore the requested one send those of the socket's own. */
    static boolean isOfOtherNamespace(ByteBuffer payload) {
        return new FixedHeader(payload, IFADDRMSG, "ifaddrmsg").attributes().seek(IFA_TARGET_NETNSID);
    }

    private static AttributeWriter header(int family, int prefixLength, int flags, LinkIndex link) {
        return new AttributeWriter()
                .putU8(family)
                .putU8(prefixLength)
                .putU8(flags)
                .putU8(0)
                .putU32(link.value());
    }

    static InterfaceAddress read(ByteBuffer payload) {
        FixedHeader fixed = new FixedHeader(payload, IFADDRMSG, "ifaddrmsg");
        Optional<InetAddress> address = Optional.empty();
        Optional<InetAddress> local = Optional.empty();
        AttributeReader attributes = fixed.attributes();
        while (attributes.next()) {
            switch (attributes.type()) {
                case IFA_ADDRESS -> address = Optional.of(attributes.ip());
                case IFA_LOCAL -> local = Optional.of(attributes.ip());
                default -> {
                    // Labels, lifetimes.
                }
            }
        }
        // LOCAL is the link's own address; on point-to-point links ADDRESS is the other end. IPv6 has only ADDRESS.
        Optional<InetAddress> own = local.isPresent() ? local : address;
        return new InterfaceAddress(
                fixed.index(4),
                prefix(
                        own.orElseThrow(() -> new MalformedMessageException(IFADDRMSG, "IFA_LOCAL", "missing")),
                        fixed.u8(1)));
    }

    static int family(InetAddress address) {
        return address instanceof Inet4Address ? AF_INET : AF_INET6;
    }

    static IpPrefix prefix(InetAddress address, int length) {
        if (length > address.getAddress().length * Byte.SIZE) {
            throw new MalformedMessageException(1, "prefix length", length + " for " + address.getHostAddress());
        }
        return new IpPrefix(address, length);
    }
}
