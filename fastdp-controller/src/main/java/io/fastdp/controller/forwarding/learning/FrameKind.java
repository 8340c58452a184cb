package io.fastdp.controller.forwarding.learning;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import io.fastdp.netlink.EtherTypes;
import io.fastdp.odp.FlowKey;
import io.fastdp.odp.FlowKeys;
import io.fastdp.odp.FlowMatch;
import io.fastdp.sleeve.forwarder.TunnelTags;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The VLAN tags and EtherType of an Ethernet frame, as the openvswitch datapath parses and matches them. Immutable.
 *
 * <p>A flow without a tag matches untagged frames only. A flow with a tag must match the inner EtherType, but need not
 * match the VLAN id (Linux, {@code net/openvswitch/flow_netlink.c}).
 *
 * @param tags types of the VLAN tags (0x8100, 0x88a8), outermost first; the kernel reads at most two
 * @param type the inner EtherType; {@link FlowKey.EtherType#ABSENT} for a length (802.2) or zero
 */
public record FrameKind(ImmutableList<Integer> tags, FlowKey.EtherType type) {
    /** EtherTypes that containers use: IPv4, ARP, IPv6. */
    public static final ImmutableSet<Integer> USUAL = ImmutableSet.of(EtherTypes.IPV4, EtherTypes.ARP, EtherTypes.IPV6);

    /** Without tag or EtherType. */
    public static final FrameKind PLAIN = new FrameKind(ImmutableList.of(), FlowKey.EtherType.ABSENT);

    private static final int NSH = 0x894f;
    private static final Set<Integer> TAG_TYPES = Set.of(0x8100, 0x88a8);
    private static final FlowKey.EtherType EXACT = new FlowKey.EtherType(0xffff);

    /** The bit of the TCI that marks a tag as present. */
    private static final FlowKey.Vlan TAGGED = new FlowKey.Vlan(0x1000);

    /** An untagged frame of this EtherType. */
    public static FrameKind of(int etherType) {
        return new FrameKind(ImmutableList.of(), new FlowKey.EtherType(etherType));
    }

    /** The kind of a frame whose key the kernel extracted. */
    public static FrameKind of(FlowKeys key) {
        ImmutableList.Builder<Integer> tags = ImmutableList.builder();
        FlowKeys at = key;
        Optional<FlowKey.Encap> inside = at.find(FlowKey.Encap.class);
        while (inside.isPresent() && at.etherType().isPresent()) {
            tags.add(at.etherType().get().value());
            at = new FlowKeys(inside.get().keys());
            inside = at.find(FlowKey.Encap.class);
        }
        return new FrameKind(tags.build(), at.etherType().orElse(FlowKey.EtherType.ABSENT));
    }

    public boolean isTagged() {
        return !tags.isEmpty();
    }

    /** Whether its outermost tag is a service tag. */
    public boolean hasServiceTag() {
        return isTagged() && tags.get(0) == TunnelTags.SERVICE;
    }

    public boolean isUsual() {
        return USUAL.contains(type.value());
    }

    /**
     * Whether the kernel accepts a flow for such frames. It does not for a third tag, which it reads as a type, nor for
     * NSH, whose flows need further keys.
     */
    public boolean canBeMatched() {
        return !TAG_TYPES.contains(type.value()) && type.value() != NSH;
    }

    /** Adds the keys for this kind, with any VLAN id, to a match that has none of them yet. */
    public FlowMatch.Builder addTo(FlowMatch.Builder match) {
        List<FlowMatch.Field> fields = typeFields();
        for (int tag : tags.reverse()) {
            List<FlowMatch.Field> outer = new ArrayList<>();
            outer.add(new FlowMatch.Field(new FlowKey.EtherType(tag), EXACT));
            outer.add(new FlowMatch.Field(TAGGED, TAGGED));
            outer.add(encapsulated(fields));
            fields = outer;
        }
        fields.forEach(field -> match.field(field.key(), field.mask()));
        return match;
    }

    private List<FlowMatch.Field> typeFields() {
        FlowMatch.Builder inner = FlowMatch.builder();
        if (type.equals(FlowKey.EtherType.ABSENT)) {
            inner.etherTypeAbsent();
        } else {
            inner.etherType(type.value());
        }
        return inner.build().fields();
    }

    private static FlowMatch.Field encapsulated(List<FlowMatch.Field> inner) {
        return new FlowMatch.Field(
                new FlowKey.Encap(inner.stream()
                        .map(FlowMatch.Field::key)
                        .filter(key -> !key.equals(FlowKey.EtherType.ABSENT))
                        .toList()),
                new FlowKey.Encap(inner.stream()
                        .map(FlowMatch.Field::mask)
                        .filter(mask -> !mask.equals(FlowKey.EtherType.ABSENT))
                        .toList()));
    }

    /** A readable form, such as {@code 8100/0800}. */
    @Override
    public String toString() {
        return tags.stream().map(tag -> String.format("%04x/", tag)).collect(Collectors.joining())
                + (type.equals(FlowKey.EtherType.ABSENT) ? "none" : String.format("%04x", type.value()));
    }
}
