package io.fastdp.netlink.xfrm;

import static io.fastdp.netlink.IpProtocols.ESP;
import static io.fastdp.netlink.IpProtocols.UDP;
import static io.fastdp.netlink.xfrm.Xfrm.*;
import static io.fastdp.netlink.xfrm.Xfrm.AF_INET6;
import static io.fastdp.netlink.xfrm.Xfrm.XFRMA_IF_ID;
import static io.fastdp.netlink.xfrm.Xfrm.XFRMA_MARK;
import static io.fastdp.netlink.xfrm.Xfrm.XFRMA_SEC_CTX;
import static io.fastdp.netlink.xfrm.Xfrm.XFRM_POLICY_ALLOW;

import io.fastdp.netlink.AttributeReader;
import io.fastdp.netlink.AttributeWriter;
import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.MalformedMessageException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Encodes and decodes IPsec associations and policies as the structs of {@code linux/xfrm.h}. Offsets are from the
 * start of the struct.
 */
final class XfrmCodec {
    /** AES-GCM as RFC 4106 uses it, by the kernel's name. */
    private static final String CIPHER = "rfc4106(gcm(aes))";

    private static final int ICV_BITS = 128;
    /**
     * How many packets may overtake each other; this is the kernel's maximum. ESP numbers a packet before the card's queue,
     * and a fair queue such as fq_codel then reorders the packets of different connections.
     */
    private static final int REPLAY_WINDOW = 4096;

    private static final long UNLIMITED = -1;
    private static final int ANY_ALGORITHM = -1;
    private static final int WHOLE_PORT = 0xffff;

    // struct xfrm_usersa_info
    private static final int SA_DESTINATION = 56;
    private static final int SA_SPI = 72;
    private static final int SA_PROTOCOL = 76;
    private static final int SA_SOURCE = 80;
    private static final int SA_LIMITS = 96;
    private static final int SA_USAGE = 160;
    private static final int SA_REQ_ID = 208;
    private static final int SA_FAMILY = 212;
    private static final int SA_MODE = 214;
    // struct xfrm_selector
    private static final int SELECTOR_SOURCE = 16;
    private static final int SELECTOR_PORT = 32;
    private static final int SELECTOR_SOURCE_PORT = 36;
    private static final int SELECTOR_FAMILY = 40;
    private static final int SELECTOR_PREFIXES = 42;
    private static final int SELECTOR_PROTOCOL = 44;
    private static final int SELECTOR_INTERFACE = 48;
    // struct xfrm_userpolicy_info
    private static final int POLICY_PRIORITY = 152;
    private static final int POLICY_DIRECTION = 160;
    private static final int POLICY_ACTION = 161;
    // struct xfrm_user_tmpl
    private static final int TMPL_PROTOCOL = 20;
    private static final int TMPL_REQ_ID = 44;
    private static final int TMPL_OPTIONAL = 50;

    private XfrmCodec() {}

    static AttributeWriter association(Association association, AeadKey key) {
        AttributeWriter body = new AttributeWriter();
        zeros(body, SELECTOR);
        address(body, association.receiver());
        body.putBe32(association.spi().value()).putU8(ESP);
        zeros(body, 3);
        address(body, association.sender());
        limits(body, association.limits());
        zeros(body, SA_REQ_ID - SA_USAGE);
        body.putU32(association.reqId()).putU16(family(association.sender())).putU8(XFRM_MODE_TRANSPORT);
        // With extended sequence numbers the window is in the attribute, and this one must be 0.
        body.putU8(0).putU8(XFRM_STATE_ESN);
        zeros(body, USERSA_INFO - body.length());
        byte[] octets = key.octets();
        body.bytes(XFRMA_ALG_AEAD, cipher(octets)).bytes(XFRMA_REPLAY_ESN_VAL, replayWindow());
        Arrays.fill(octets, (byte) 0);
        return body;
    }

    /** An outbound association with a {@code struct xfrm_user_offload}. */
    static AttributeWriter offloadedAssociation(Association association, AeadKey key, int linkIndex) {
        return association(association, key)
                .bytes(
                        Xfrm.XFRMA_OFFLOAD_DEV,
                        new AttributeWriter().putU32(linkIndex).putU32(0).toByteBuffer());
    }

    private static ByteBuffer cipher(byte[] key) {
        AttributeWriter cipher = new AttributeWriter().putBytes(CIPHER.getBytes(StandardCharsets.US_ASCII));
        zeros(cipher, ALG_NAME - cipher.length());
        return cipher.putU32(key.length * Byte.SIZE)
                .putU32(ICV_BITS)
                .putBytes(key)
                .toByteBuffer();
    }

    private static ByteBuffer replayWindow() {
        int words = REPLAY_WINDOW / Integer.SIZE;
        AttributeWriter window = new AttributeWriter().putU32(words);
        zeros(window, 4 * Integer.BYTES);
        window.putU32(REPLAY_WINDOW);
        zeros(window, words * Integer.BYTES);
        return window.toByteBuffer();
    }

    /** Identifies an association, to delete it. */
    static AttributeWriter associationId(Association association) {
        AttributeWriter body = new AttributeWriter();
        address(body, association.receiver());
        body.putBe32(association.spi().value())
                .putU16(family(association.sender()))
                .putU8(ESP)
                .putU8(0);
        return body.bytes(XFRMA_SRCADDR, padded(association.sender()));
    }

    /** An association of our kind: ESP in transport mode. */
    static Optional<InstalledAssociation> readAssociation(ByteBuffer payload) {
        ByteBuffer info = struct(payload, USERSA_INFO, "xfrm_usersa_info");
        int spi = bigEndian(info).getInt(SA_SPI);
        int octets = addressOctets(info.getShort(SA_FAMILY));
        if (octets == 0
                || Byte.toUnsignedInt(info.get(SA_PROTOCOL)) != ESP
                || info.get(SA_MODE) != XFRM_MODE_TRANSPORT
                || Integer.compareUnsigned(spi, Spi.MIN) < 0) {
            return Optional.empty();
        }
        Association association = new Association(
                address(info, SA_SOURCE, octets),
                address(info, SA_DESTINATION, octets),
                new Spi(spi),
                info.getInt(SA_REQ_ID),
                limits(info, SA_LIMITS));
        return Optional.of(
                new InstalledAssociation(association, info.getLong(SA_USAGE), info.getLong(SA_USAGE + Long.BYTES)));
    }

    static AttributeWriter policy(Policy policy) {
        AttributeWriter body = new AttributeWriter();
        selector(body, policy);
        limits(body, Limits.NONE);
        zeros(body, POLICY_PRIORITY - body.length());
        // The policy with the lowest priority number applies. The kernel chooses the index.
        int prefixes = policy.source().prefixLength() + policy.destination().prefixLength();
        body.putU32(2 * Network.bits(policy.source().first()) - prefixes).putU32(0);
        body.putU8(policy.direction().number());
        zeros(body, USERPOLICY_INFO - body.length());
        return body.bytes(XFRMA_TMPL, template(policy));
    }

    private static ByteBuffer template(Policy policy) {
        AttributeWriter template = new AttributeWriter();
        address(template, policy.destination().first());
        // No SPI: any association with the request id matches, so a new one is used as soon as it exists.
        template.putU32(0).putU8(ESP);
        zeros(template, 3);
        template.putU16(family(policy.source().first())).putU16(0);
        address(template, policy.source().first());
        template.putU32(policy.reqId()).putU8(XFRM_MODE_TRANSPORT).putU8(0);
        template.putU8(policy.optional() ? 1 : 0).putU8(0);
        return template.putU32(ANY_ALGORITHM)
                .putU32(ANY_ALGORITHM)
                .putU32(ANY_ALGORITHM)
                .toByteBuffer();
    }

    /** Identifies a policy, to delete it. */
    static AttributeWriter policyId(Policy policy) {
        AttributeWriter body = new AttributeWriter();
        selector(body, policy);
        body.putU32(0).putU8(policy.direction().number());
        zeros(body, USERPOLICY_ID - body.length());
        return body;
    }

    /** A policy of our kind: UDP to one port, with one template. */
    static Optional<Policy> readPolicy(ByteBuffer payload) {
        ByteBuffer info = struct(payload, USERPOLICY_INFO, "xfrm_userpolicy_info");
        Optional<Direction> direction = direction(info.get(POLICY_DIRECTION));
        AttributeReader attributes = AttributeReader.of(info.duplicate().position(USERPOLICY_INFO));
        ByteBuffer template = null;
        while (attributes.next()) {
            if (attributes.type() == XFRMA_TMPL && attributes.length() == USER_TMPL) {
                template = attributes.buffer();
            }
        }
        Optional<InstalledPolicy.Selector> selector = readSelector(info)
                .filter(it -> it.protocol() == UDP && it.destinationPorts().mask() == WHOLE_PORT);
        if (direction.isEmpty() || template == null || selector.isEmpty() || template.get(TMPL_PROTOCOL) != ESP) {
            return Optional.empty();
        }
        return Optional.of(new Policy(
                direction.get(),
                selector.get().source(),
                selector.get().destination(),
                selector.get().destinationPorts().value(),
                template.get(TMPL_OPTIONAL) != 0,
                template.getInt(TMPL_REQ_ID)));
    }

    /** A policy of any kind, unless it is for forwarded packets, one socket or an XFRM interface. */
    static Optional<InstalledPolicy> readInstalledPolicy(ByteBuffer payload) {
        ByteBuffer info = struct(payload, USERPOLICY_INFO, "xfrm_userpolicy_info");
        Optional<Direction> direction = direction(info.get(POLICY_DIRECTION));
        Optional<InstalledPolicy.Selector> selector = readSelector(info);
        if (direction.isEmpty() || selector.isEmpty()) {
            return Optional.empty();
        }
        boolean cleartext = info.get(POLICY_ACTION) == XFRM_POLICY_ALLOW;
        boolean conditional = info.getInt(SELECTOR_INTERFACE) != 0;
        List<Integer> reqIds = new ArrayList<>();
        AttributeReader attributes = AttributeReader.of(info.duplicate().position(USERPOLICY_INFO));
        while (attributes.next()) {
            if (attributes.type() == XFRMA_IF_ID) {
                return Optional.empty();
            }
            conditional |= attributes.type() == XFRMA_MARK || attributes.type() == XFRMA_SEC_CTX;
            if (attributes.type() == XFRMA_TMPL) {
                ByteBuffer templates = attributes.buffer();
                for (int at = 0; at + USER_TMPL <= attributes.length(); at += USER_TMPL) {
                    reqIds.add(templates.getInt(at + TMPL_REQ_ID));
                    // An optional template transforms outbound packets whenever it has an association.
                    cleartext &= direction.get() == Direction.IN && templates.get(at + TMPL_OPTIONAL) != 0;
                }
            }
        }
        long priority = Integer.toUnsignedLong(info.getInt(POLICY_PRIORITY));
        return Optional.of(
                new InstalledPolicy(direction.get(), selector.get(), priority, cleartext, conditional, reqIds));
    }

    private static Optional<InstalledPolicy.Selector> readSelector(ByteBuffer selector) {
        int octets = addressOctets(selector.getShort(SELECTOR_FAMILY));
        int destinationBits = Byte.toUnsignedInt(selector.get(SELECTOR_PREFIXES));
        int sourceBits = Byte.toUnsignedInt(selector.get(SELECTOR_PREFIXES + 1));
        if (octets == 0 || Math.max(sourceBits, destinationBits) > octets * Byte.SIZE) {
            return Optional.empty();
        }
        return Optional.of(new InstalledPolicy.Selector(
                new Network(address(selector, SELECTOR_SOURCE, octets), sourceBits),
                new Network(address(selector, 0, octets), destinationBits),
                Byte.toUnsignedInt(selector.get(SELECTOR_PROTOCOL)),
                ports(selector, SELECTOR_SOURCE_PORT),
                ports(selector, SELECTOR_PORT)));
    }

    private static InstalledPolicy.Ports ports(ByteBuffer selector, int at) {
        ByteBuffer in = bigEndian(selector);
        return new InstalledPolicy.Ports(
                Short.toUnsignedInt(in.getShort(at)), Short.toUnsignedInt(in.getShort(at + Short.BYTES)));
    }

    private static Optional<Direction> direction(int number) {
        return Arrays.stream(Direction.values())
                .filter(direction -> direction.number() == number)
                .findFirst();
    }

    private static void selector(AttributeWriter body, Policy policy) {
        address(body, policy.destination().first());
        address(body, policy.source().first());
        body.putBe16(policy.destinationPort()).putBe16(WHOLE_PORT).putU32(0);
        body.putU16(family(policy.source().first()));
        body.putU8(policy.destination().prefixLength()).putU8(policy.source().prefixLength());
        body.putU8(UDP);
        zeros(body, SELECTOR - SELECTOR_PROTOCOL - 1);
    }

    private static void limits(AttributeWriter body, Limits limits) {
        body.putU64(UNLIMITED).putU64(UNLIMITED);
        body.putU64(limits.softPackets() == 0 ? UNLIMITED : limits.softPackets());
        body.putU64(limits.hardPackets() == 0 ? UNLIMITED : limits.hardPackets());
        body.putU64(limits.softAge().toSeconds()).putU64(limits.hardAge().toSeconds());
        body.putU64(0).putU64(0);
    }

    private static Limits limits(ByteBuffer info, int at) {
        return new Limits(
                packets(info.getLong(at + 16)),
                packets(info.getLong(at + 24)),
                seconds(info.getLong(at + 32)),
                seconds(info.getLong(at + 40)));
    }

    private static long packets(long number) {
        return number == UNLIMITED ? 0 : number;
    }

    /** Other programs may have set any number. */
    private static Duration seconds(long number) {
        return Duration.ofSeconds(number < 0 ? 0 : number);
    }

    private static void address(AttributeWriter body, InetAddress address) {
        body.putBytes(padded(address));
    }

    private static byte[] padded(InetAddress address) {
        return Arrays.copyOf(address.getAddress(), ADDRESS);
    }

    private static int family(InetAddress address) {
        return address instanceof Inet4Address ? AF_INET : AF_INET6;
    }

    /** Zero for other families than those of IP. */
    private static int addressOctets(int family) {
        return family == AF_INET ? Integer.BYTES : family == AF_INET6 ? ADDRESS : 0;
    }

    private static InetAddress address(ByteBuffer info, int at, int length) {
        byte[] octets = new byte[length];
        info.get(at, octets);
        return IpAddresses.exact(octets);
    }

    private static void zeros(AttributeWriter body, int count) {
        body.putBytes(new byte[count]);
    }

    private static ByteBuffer bigEndian(ByteBuffer bytes) {
        return bytes.duplicate().order(ByteOrder.BIG_ENDIAN);
    }

    private static ByteBuffer struct(ByteBuffer payload, int size, String name) {
        if (payload.remaining() < size) {
            throw new MalformedMessageException(0, name, "only " + payload.remaining() + " of " + size + " bytes");
        }
        return payload.slice().order(ByteOrder.nativeOrder());
    }
}
