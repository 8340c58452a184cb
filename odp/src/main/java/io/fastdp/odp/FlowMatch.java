package io.fastdp.odp;

import io.fastdp.netlink.AttributeReader;
import io.fastdp.netlink.AttributeWriter;
import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.MalformedMessageException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The match of an Open vSwitch datapath flow, which selects the packets that the flow applies to. It is a list of
 * packet fields, each with a value and a mask. The list is always sorted in the kernel's order. Immutable.
 *
 * <p>Datapath flows have no priorities, so no packet should satisfy the matches of two installed flows.
 *
 * <p>The same match can be written in several ways, and {@link #equals} tells these apart. To compare meanings, for
 * example of a match that was sent and one that the kernel dumps, compare the {@link #normalised} forms.
 *
 * @param fields the fields to match, at most one of each kind
 */
public record FlowMatch(List<Field> fields) {
    private static final int ETH_P_MPLS_UC = 0x8847;
    private static final int ETH_P_MPLS_MC = 0x8848;
    private static final int PORT_BITS = 0xffff;

    /**
     * A key and the mask over it.
     *
     * @param key the value; {@link FlowKey.EtherType#ABSENT} for frames without an EtherType
     * @param mask of the same kind; all zero matches anything
     */
    public record Field(FlowKey key, FlowKey mask) {
        public Field {
            if (key.attribute() != mask.attribute()) {
                throw new IllegalArgumentException("the mask " + mask + " does not fit the key " + key);
            }
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Field that && key.equals(that.key) && mask.equals(that.mask);
        }

        @Override
        public int hashCode() {
            return 31 * key.hashCode() + mask.hashCode();
        }

        boolean matchesAnything() {
            // The kernel shows a wildcarded port with a mask above the bits that ports have.
            return mask instanceof FlowKey.InPort port ? (port.bits() & PORT_BITS) == 0 : mask.isZero();
        }
    }

    public FlowMatch {
        List<Field> sorted = new ArrayList<>(fields);
        sorted.sort(Comparator.comparingInt(field -> KeyAttributeOrder.of(field.key())));
        for (int i = 1; i < sorted.size(); i++) {
            if (sorted.get(i - 1).key().attribute() == sorted.get(i).key().attribute()) {
                throw new IllegalArgumentException("two keys of one kind: " + sorted.get(i - 1) + ", " + sorted.get(i));
            }
        }
        fields = List.copyOf(sorted);
    }

    // Written by hand, as in all parts of matches and actions: each change compares thousands of them, and the
    // generated method is several times slower under the first compiler (C1), the only one that the agent uses.
    @Override
    public boolean equals(Object other) {
        return other instanceof FlowMatch that && fields.equals(that.fields);
    }

    @Override
    public int hashCode() {
        return fields.hashCode();
    }

    public static Builder builder() {
        return new Builder();
    }

    /**
     * Decodes the key and mask of a flow.
     *
     * @param mask empty if there is none, so that the key is matched exactly
     * @throws MalformedMessageException if the bytes are not flow keys
     */
    public static FlowMatch read(AttributeReader key, Optional<AttributeReader> mask) {
        return of(FlowKeyCodec.readAll(key), mask.map(FlowKeyCodec::readAll));
    }

    /**
     * Puts decoded keys and masks together. A mask without key, which the kernel adds to dumps, is dropped if it is
     * zero; that over the EtherType stays, as a match on frames that have none. A key without mask is matched exactly
     * if there is no mask at all, and not matched otherwise.
     */
    static FlowMatch of(List<FlowKey> keys, Optional<List<FlowKey>> masks) {
        Map<Integer, FlowKey> left = new HashMap<>();
        for (FlowKey mask : masks.orElse(List.of())) {
            left.put(mask.attribute(), mask);
        }
        List<Field> fields = new ArrayList<>(keys.size() + 1);
        Set<Integer> seen = new HashSet<>();
        for (FlowKey key : keys) {
            if (!seen.add(key.attribute())) {
                throw new MalformedMessageException(0, "flow key", "two attributes of type " + key.attribute());
            }
            FlowKey mask = left.remove(key.attribute());
            if (mask == null) {
                mask = masks.isPresent() ? FlowKeyCodec.zero(key) : key.exactMask();
            }
            fields.add(new Field(key, mask));
        }
        for (FlowKey mask : left.values()) {
            if (mask instanceof FlowKey.EtherType) {
                fields.add(new Field(FlowKey.EtherType.ABSENT, mask));
            } else if (!mask.isZero()) {
                fields.add(new Field(FlowKeyCodec.zero(mask), mask));
            }
        }
        return new FlowMatch(fields);
    }

    /**
     * The normal form of the match: bits outside the mask are zero, and keys with a zero mask are left out. Equal for a
     * match that was sent and the dump of its flow. For comparing only: the kernel may refuse it, since it insists on
     * some keys that are not matched.
     */
    public FlowMatch normalised() {
        List<Field> kept = new ArrayList<>(fields.size());
        for (Field field : fields) {
            if (field.matchesAnything()) {
                continue;
            }
            if (field.mask() instanceof FlowKey.InPort) {
                kept.add(reusing(field, new Field(field.key(), new FlowKey.InPort(VportNumber.EXACT))));
            } else if (field.key() instanceof FlowKey.Encap) {
                kept.add(encapsulated(field).normalised().toEncap());
            } else {
                FlowKey mask = field.mask() instanceof FlowKey.Arp arp ? FlowKeyCodec.arpBits(arp) : field.mask();
                kept.add(reusing(field, new Field(FlowKeyCodec.masked(field.key(), mask), mask)));
            }
        }
        return kept.equals(fields) ? this : new FlowMatch(kept);
    }

    /** Callers keep normal forms beside their matches, so the two share what is equal. */
    private static Field reusing(Field field, Field normal) {
        return normal.equals(field) ? field : normal;
    }

    /** The {@linkplain #normalised() normal form} with the key that the kernel insists on. */
    FlowMatch installable() {
        FlowMatch normal = normalised();
        if (normal.ethernet().isPresent()) {
            return normal;
        }
        List<Field> fields = new ArrayList<>(normal.fields);
        fields.addAll(builder().anyEthernet().build().fields);
        return new FlowMatch(fields);
    }

    /** This match as the field for the headers after a VLAN tag; the inverse of {@link #encapsulated}. */
    Field toEncap() {
        return new Field(
                new FlowKey.Encap(fields.stream().map(Field::key).toList()),
                new FlowKey.Encap(fields.stream().map(Field::mask).toList()));
    }

    /** The match on the headers after the VLAN tag, from a field whose key is {@link FlowKey.Encap}. */
    static FlowMatch encapsulated(Field field) {
        List<FlowKey> keys = field.key() instanceof FlowKey.Encap encap ? encap.keys() : List.of();
        List<FlowKey> masks = field.mask() instanceof FlowKey.Encap encap ? encap.keys() : List.of();
        return of(keys, Optional.of(masks));
    }

    /** The key of this kind, if the match has one that is not wholly wildcarded. */
    public <K extends FlowKey> Optional<K> key(Class<K> kind) {
        return field(kind).filter(field -> !field.matchesAnything()).map(field -> kind.cast(field.key()));
    }

    /** The mask of this kind, if the match has one that is not all zero. */
    public <K extends FlowKey> Optional<K> mask(Class<K> kind) {
        return field(kind).filter(field -> !field.matchesAnything()).map(field -> kind.cast(field.mask()));
    }

    private Optional<Field> field(Class<? extends FlowKey> kind) {
        for (Field field : fields) {
            if (kind.isInstance(field.key())) {
                return Optional.of(field);
            }
        }
        return Optional.empty();
    }

    /** The vport matched. */
    public Optional<VportNumber> inPort() {
        return key(FlowKey.InPort.class).map(FlowKey.InPort::port);
    }

    /** The tunnel metadata matched. */
    public Optional<TunnelKey> tunnel() {
        return key(FlowKey.Tunnel.class).map(FlowKey.Tunnel::tunnel);
    }

    /** The Ethernet addresses matched; the caller must also check the mask. */
    public Optional<FlowKey.Ethernet> ethernet() {
        return key(FlowKey.Ethernet.class);
    }

    /** The same match with another Ethernet destination under the same mask. It shares all other fields with this one. */
    public FlowMatch withEthernetDestination(MacAddress destination) {
        List<Field> changed = new ArrayList<>(fields);
        changed.replaceAll(field -> field.key() instanceof FlowKey.Ethernet key
                ? new Field(new FlowKey.Ethernet(key.src(), destination), field.mask())
                : field);
        return new FlowMatch(changed);
    }

    /** The same match with this exact key, which replaces any key of its kind. */
    public FlowMatch withExact(FlowKey key) {
        List<Field> changed = new ArrayList<>(fields);
        changed.removeIf(field -> field.key().attribute() == key.attribute());
        changed.add(new Field(key, key.exactMask()));
        return new FlowMatch(changed);
    }

    void writeKey(AttributeWriter writer) {
        for (Field field : fields) {
            if (!FlowKey.EtherType.ABSENT.equals(field.key())) {
                field.key().writeTo(writer);
            }
        }
    }

    void writeMask(AttributeWriter writer) {
        for (Field field : fields) {
            // A mask over a key that is absent is refused unless it says that the EtherType is absent.
            if (!FlowKey.EtherType.ABSENT.equals(field.key()) || !field.mask().isZero()) {
                field.mask().writeTo(writer);
            }
        }
    }

    /** As {@code ovs-dpctl dump-flows -m} prints it. */
    @Override
    public String toString() {
        return FlowText.verbose().format(this);
    }

    /** Collects a {@link FlowMatch}. Bits of keys that the mask leaves out are zeroed, since they are part of its identity. */
    public static final class Builder {
        private static final Inet4Address NO_IPV4 = (Inet4Address) IpAddresses.exact(new byte[4]);
        private static final FlowKey.InPort ALL_PORT = new FlowKey.InPort(VportNumber.EXACT);
        private static final TunnelKey IPV4_TUNNEL_MASK = TunnelKey.exactIdAndAddresses();
        private static final TunnelKey IPV6_TUNNEL_MASK =
                exactAddresses(IpAddresses.exact(new byte[16])).id(-1).build();
        private static final FlowKey.EtherType ALL_TYPE = new FlowKey.EtherType(0xffff);

        private final List<Field> fields = new ArrayList<>();

        private Builder() {}

        /** Matches frames that arrived on this vport. */
        public Builder inPort(VportNumber port) {
            return add(new FlowKey.InPort(port), ALL_PORT);
        }

        /** Frames from and to these addresses, as far as the masks go; zero masks match any. */
        public Builder ethernet(MacAddress src, MacAddress srcMask, MacAddress dst, MacAddress dstMask) {
            return field(new FlowKey.Ethernet(src, dst), new FlowKey.Ethernet(srcMask, dstMask));
        }

        /** Frames with any Ethernet addresses; the kernel requires the key nevertheless. */
        public Builder anyEthernet() {
            return ethernet(MacAddress.ZERO, MacAddress.ZERO, MacAddress.ZERO, MacAddress.ZERO);
        }

        /**
         * Frames of this type. For IPv4, IPv6, ARP, RARP and MPLS the kernel insists on a key for their header: one
         * that matches anything is added unless {@link #field} adds another.
         */
        public Builder etherType(int type) {
            return add(new FlowKey.EtherType(type), ALL_TYPE);
        }

        /** Frames whose type field is a length (802.2), or zero. */
        public Builder etherTypeAbsent() {
            return add(FlowKey.EtherType.ABSENT, ALL_TYPE);
        }

        /** Frames received through any IPv4 or IPv6 tunnel with this outer source and outer destination. */
        public Builder tunnel(long id, InetAddress src, InetAddress dst) {
            return tunnel(
                    TunnelKey.builder().id(id).src(src).dst(dst).build(),
                    dst instanceof Inet4Address ? IPV4_TUNNEL_MASK : IPV6_TUNNEL_MASK);
        }

        /** Frames received through any IPv4 or IPv6 tunnel with this outer source and outer destination. */
        public Builder tunnel(InetAddress src, InetAddress dst) {
            return tunnel(
                    TunnelKey.builder().src(src).dst(dst).build(),
                    exactAddresses(dst).build());
        }

        /** Frames with this tunnel metadata as far as the mask goes. The key must have a destination. */
        public Builder tunnel(TunnelKey key, TunnelKey mask) {
            // Not zeroed outside the mask: the kernel refuses a key without destination even if that is not matched.
            return add(new FlowKey.Tunnel(key), new FlowKey.Tunnel(mask));
        }

        /** Frames whose key equals this one. */
        public Builder exact(FlowKey key) {
            return add(key, key.exactMask());
        }

        /** Frames whose key equals this one in the bits of the mask. */
        public Builder field(FlowKey key, FlowKey mask) {
            return add(FlowKeyCodec.masked(key, mask), mask);
        }

        private static TunnelKey.Builder exactAddresses(InetAddress like) {
            InetAddress ones = TunnelKeyCodec.ones(like);
            return TunnelKey.builder().src(ones).dst(ones);
        }

        private Builder add(FlowKey key, FlowKey mask) {
            fields.add(new Field(key, mask));
            return this;
        }

        /**
         * The match.
         *
         * @throws IllegalArgumentException if a kind of key was given twice
         */
        public FlowMatch build() {
            List<Field> complete = new ArrayList<>(fields);
            for (Field field : fields) {
                if (field.key() instanceof FlowKey.EtherType type) {
                    addHeader(type.value(), complete);
                }
            }
            return new FlowMatch(complete);
        }

        private void addHeader(int etherType, List<Field> to) {
            FlowKey header = switch (etherType) {
                case EtherTypes.IPV4 -> new FlowKey.Ipv4(NO_IPV4, NO_IPV4, 0, 0, 0, 0);
                case EtherTypes.IPV6 -> {
                    Inet6Address none = (Inet6Address) IpAddresses.exact(new byte[16]);
                    yield new FlowKey.Ipv6(none, none, 0, 0, 0, 0, 0);
                }
                case EtherTypes.ARP, EtherTypes.RARP ->
                    new FlowKey.Arp(NO_IPV4, NO_IPV4, 0, MacAddress.ZERO, MacAddress.ZERO);
                case ETH_P_MPLS_UC, ETH_P_MPLS_MC -> new FlowKey.Mpls(List.of(0));
                default -> FlowKey.EtherType.ABSENT;
            };
            boolean there = fields.stream().anyMatch(field -> field.key().attribute() == header.attribute());
            if (!there) {
                to.add(new Field(header, header));
            }
        }
    }
}
