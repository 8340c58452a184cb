package io.fastdp.controller.endpoints;

import com.google.common.collect.ImmutableSet;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.wire.ProtocolException;
import io.fastdp.netlink.MacAddress;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Encodes and decodes the gossip in which peers announce the MAC and IP addresses on their bridges
 * ({@link EndpointClaim}). A payload is the format version, one octet 01, followed by the claims. Each claim has these
 * fields, with their sizes in octets:
 *
 * <pre>
 * 6  peer name          8  version            1  flags: bit 0 set = withdrawn
 * 6  MAC address        1  number of addresses, then for each: 1  length (4 or 16), and the address
 * </pre>
 *
 * All numbers are big-endian. A new format gets a new version; payloads of unknown versions are ignored.
 */
final class ClaimCodec {
    private static final byte FORMAT_VERSION = 1;
    private static final int WITHDRAWN = 1;

    /** Half of the largest message in the mesh, so that any relay can add its own framing. */
    private static final int MAX_PAYLOAD_SIZE = 4 * 1024 * 1024;

    /** An interface with more addresses announces the first ones. */
    static final int MAX_ADDRESSES = 255;

    private static final int VERSION_OFFSET = 6;
    private static final int FLAGS_OFFSET = 14;

    private ClaimCodec() {}

    /** Encodes claims into payloads; none for no claims. */
    static List<byte[]> encode(Collection<EndpointClaim> claims) {
        Payloads payloads = new Payloads();
        if (claims instanceof StoredClaims stored) {
            stored.writeTo(payloads);
        } else {
            claims.stream().map(ClaimCodec::encode).forEach(octets -> payloads.add(octets, 0, octets.length));
        }
        payloads.finishCurrent();
        return payloads.finished;
    }

    /** Collects encoded claims in payloads of a limited size. */
    static final class Payloads {
        private final List<byte[]> finished = new ArrayList<>();
        private final ByteArrayOutputStream current = new ByteArrayOutputStream();

        /** Appends one claim. */
        void add(byte[] source, int from, int to) {
            if (current.size() == 0) {
                current.write(FORMAT_VERSION);
            }
            current.write(source, from, to - from);
            if (current.size() > MAX_PAYLOAD_SIZE) {
                finishCurrent();
            }
        }

        private void finishCurrent() {
            if (current.size() > 0) {
                finished.add(current.toByteArray());
                current.reset();
            }
        }
    }

    static byte[] encode(EndpointClaim claim) {
        List<InetAddress> addresses =
                claim.addresses().stream().limit(MAX_ADDRESSES).toList();
        int size = addresses.stream().mapToInt(a -> 1 + a.getAddress().length).sum();
        ByteBuffer out = ByteBuffer.allocate(22 + size);
        put48(out, claim.peer().value());
        out.putLong(claim.version()).put((byte) (claim.present() ? 0 : WITHDRAWN));
        put48(out, claim.mac().toLong());
        out.put((byte) addresses.size());
        for (InetAddress address : addresses) {
            byte[] octets = address.getAddress();
            out.put((byte) octets.length).put(octets);
        }
        return out.array();
    }

    /**
     * Reads a payload.
     *
     * @throws ProtocolException the payload is malformed; none of its claims is used
     */
    static List<EndpointClaim> decode(byte[] payload) throws ProtocolException {
        ByteBuffer in = ByteBuffer.wrap(payload);
        List<EndpointClaim> claims = new ArrayList<>();
        if (!in.hasRemaining() || in.get() != FORMAT_VERSION) {
            return claims;
        }
        int start = in.position();
        PeerName peer = PeerName.UNKNOWN;
        try {
            while (in.hasRemaining()) {
                start = in.position();
                // A payload has many claims of one peer, which share one object for its name.
                long name = get48(in);
                peer = peer.value() == name ? peer : PeerName.of(name);
                claims.add(decodeOne(peer, in));
            }
        } catch (BufferUnderflowException | UnknownHostException e) {
            throw new ProtocolException("endpoint claim at offset " + start + " of " + payload.length
                    + " octets is truncated or has an address that is neither IPv4 nor IPv6");
        }
        return claims;
    }

    /** Reads a claim that {@link #encode(EndpointClaim)} has written at this offset. */
    static EndpointClaim decodeStored(byte[] octets, int offset) {
        ByteBuffer in = ByteBuffer.wrap(octets).position(offset);
        try {
            return decodeOne(PeerName.of(get48(in)), in);
        } catch (UnknownHostException e) {
            throw new AssertionError("stored addresses have 4 or 16 octets", e);
        }
    }

    /** Reads only the version of such a claim. */
    static long version(byte[] octets, int offset) {
        return ByteBuffer.wrap(octets).getLong(offset + VERSION_OFFSET);
    }

    static boolean isPresent(byte[] octets, int offset) {
        return (octets[offset + FLAGS_OFFSET] & WITHDRAWN) == 0;
    }

    private static EndpointClaim decodeOne(PeerName peer, ByteBuffer in) throws UnknownHostException {
        long version = in.getLong();
        boolean present = (in.get() & WITHDRAWN) == 0;
        MacAddress mac = MacAddress.of(get48(in));
        int count = Byte.toUnsignedInt(in.get());
        ImmutableSet.Builder<InetAddress> addresses = ImmutableSet.builder();
        for (int i = 0; i < count; i++) {
            byte[] octets = new byte[Byte.toUnsignedInt(in.get())];
            in.get(octets);
            addresses.add(InetAddress.getByAddress(octets));
        }
        return new EndpointClaim(peer, mac, version, present, addresses.build());
    }

    private static void put48(ByteBuffer out, long value) {
        out.putShort((short) (value >>> 32)).putInt((int) value);
    }

    private static long get48(ByteBuffer in) {
        return (long) Short.toUnsignedInt(in.getShort()) << 32 | Integer.toUnsignedLong(in.getInt());
    }
}
