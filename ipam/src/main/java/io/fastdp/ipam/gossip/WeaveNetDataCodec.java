package io.fastdp.ipam.gossip;

import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.ipam.ring.Ring;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.wire.GobSlot;
import io.fastdp.mesh.wire.GobType;
import io.fastdp.mesh.wire.GobValue;
import io.fastdp.mesh.wire.GobWriter;
import io.fastdp.mesh.wire.ProtocolException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Encodes and decodes the IP allocator's state in Weave Net's data file, so that a node can migrate from Weave Net and
 * back with its address ranges and allocations. The file uses the same types in gob, Go's serialization format, as the
 * gossip. Stateless; corrupt values cause only {@link ProtocolException}.
 */
public final class WeaveNetDataCodec {
    private static final int MAX_TEXTS = 10_000;
    private static final int IPV4_BITS = 32;
    private static final String IS_CONTAINER = "IsContainer";
    private static final String CIDRS = "Cidrs";
    private static final String ADDRESS = "Addr";
    private static final String PREFIX_LENGTH = "PrefixLen";

    private static final GobType CIDR =
            GobType.struct("CIDR", fields -> fields.field(ADDRESS, GobType.UINT).field(PREFIX_LENGTH, GobType.INT));

    private static final GobType OWNED = GobType.struct(
            "", fields -> fields.field(IS_CONTAINER, GobType.BOOL).field(CIDRS, GobType.slice("[]address.CIDR", CIDR)));

    private static final GobType OWNED_ADDRESSES = GobType.map("", GobType.STRING, OWNED);
    private static final GobType TEXTS = GobType.slice("", GobType.STRING);

    private WeaveNetDataCodec() {}

    /**
     * What one identifier owns.
     *
     * @param container whether the identifier is a container whose lifecycle is tracked
     * @param addresses its addresses, each with the prefix length of the subnet that was asked for
     */
    public record Owned(boolean container, List<Cidr> addresses) {
        public Owned {
            addresses = List.copyOf(addresses);
        }
    }

    /** The value of the key {@code ring}. */
    public static Ring ring(byte[] stored) throws ProtocolException {
        return AllocationCodec.decode(
                stored, "a stored ring", value -> RingCodec.read(value, new GossipPrimitivesCodec()));
    }

    /** The value of the key {@code ring}. */
    public static byte[] encodeRing(Ring ring) {
        return encodeRing(GobWriter.open(), ring);
    }

    static byte[] encodeRing(GobWriter writer, Ring ring) {
        return writer.write(GossipTypes.RINGS, slot -> RingCodec.write(slot, ring))
                .toBytes();
    }

    /** The value of the key {@code peername}. */
    public static PeerName peerName(byte[] stored) throws ProtocolException {
        return AllocationCodec.decode(stored, "a stored peer name", value -> new GossipPrimitivesCodec().name(value));
    }

    /** The value of the key {@code peername}. */
    public static byte[] encodePeerName(PeerName name) {
        return GobWriter.open().unsigned(name.value()).toBytes();
    }

    /** The value of the key {@code directPeers}. */
    public static List<String> texts(byte[] stored) throws ProtocolException {
        return AllocationCodec.decode(stored, "stored texts", value -> {
            List<String> texts = new ArrayList<>();
            value.asSlice(element -> {
                GossipPrimitivesCodec.requireAtMost(MAX_TEXTS, texts.size() + 1, "texts");
                texts.add(element.asString());
            });
            return List.copyOf(texts);
        });
    }

    /** The value of the key {@code directPeers}. */
    public static byte[] encodeTexts(List<String> texts) {
        return encodeTexts(GobWriter.open(), texts);
    }

    static byte[] encodeTexts(GobWriter writer, List<String> texts) {
        return writer.write(TEXTS, slot -> slot.slice(texts, GobSlot::text)).toBytes();
    }

    /** The value of the key {@code ownedAddresses}: identifier by identifier, sorted. */
    public static Map<String, Owned> ownedAddresses(byte[] stored) throws ProtocolException {
        return AllocationCodec.decode(stored, "stored addresses", value -> {
            Map<String, Owned> owned = new TreeMap<>();
            value.asMap((identifier, content) -> {
                String text = identifier.asString();
                owned.put(text, owned(content));
            });
            return Collections.unmodifiableMap(owned);
        });
    }

    /** The value of the key {@code ownedAddresses}. */
    public static byte[] encodeOwnedAddresses(Map<String, Owned> owned) {
        return encodeOwnedAddresses(GobWriter.open(), owned);
    }

    static byte[] encodeOwnedAddresses(GobWriter writer, Map<String, Owned> owned) {
        return writer.write(OWNED_ADDRESSES, slot -> slot.map(owned, GobSlot::text, WeaveNetDataCodec::write))
                .toBytes();
    }

    private static void write(GobSlot slot, Owned owned) {
        slot.struct(fields -> {
            fields.field(IS_CONTAINER).bool(owned.container());
            fields.field(CIDRS)
                    .slice(
                            owned.addresses(),
                            (element, cidr) -> element.struct(content -> {
                                content.field(ADDRESS).unsigned(Ipv4.toLong(cidr.address()));
                                content.field(PREFIX_LENGTH).integer(cidr.prefixLength());
                            }));
        });
    }

    private static Owned owned(GobValue value) throws ProtocolException {
        boolean[] container = {false};
        List<Cidr> addresses = new ArrayList<>();
        value.asStruct((name, content) -> {
            switch (name) {
                case IS_CONTAINER -> container[0] = content.asBool();
                case CIDRS -> content.asSlice(element -> addresses.add(cidr(element)));
                default -> content.skip();
            }
        });
        return new Owned(container[0], addresses);
    }

    private static Cidr cidr(GobValue value) throws ProtocolException {
        long[] read = {0, 0};
        value.asStruct((name, content) -> {
            switch (name) {
                case ADDRESS -> read[0] = GossipPrimitivesCodec.u32(content, "address");
                case PREFIX_LENGTH -> read[1] = content.asInt();
                default -> content.skip();
            }
        });
        if (read[1] < 0 || read[1] > IPV4_BITS) {
            throw new ProtocolException("allocation: prefix length " + read[1]);
        }
        return new Cidr(Ipv4.ofLong(read[0]), (int) read[1]);
    }
}
