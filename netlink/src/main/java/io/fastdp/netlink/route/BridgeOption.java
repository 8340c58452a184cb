package io.fastdp.netlink.route;

import io.fastdp.netlink.AttributeWriter;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** An on/off option of a Linux bridge ({@code IFLA_BR_*} of {@code linux/if_link.h}). */
public enum BridgeOption {
    /** The spanning tree protocol, run by the kernel or by a daemon ({@code IFLA_BR_STP_STATE}). */
    STP(5, Integer.BYTES),
    /** Ports pass only the VLANs that they are members of. */
    VLAN_FILTERING(7, Byte.BYTES),
    /** While an IGMP or MLD querier is present, multicast goes only to ports with known members. On in a new bridge. */
    MULTICAST_SNOOPING(23, Byte.BYTES);

    /** Holds {@code struct br_boolopt_multi}: the values of further options, and a mask of those to change. */
    private static final int IFLA_BR_MULTI_BOOLOPT = 46;

    /** The bit of {@code BR_BOOLOPT_NO_LL_LEARN}. */
    private static final int NO_LINK_LOCAL_LEARNING = 1;

    private final int attribute;
    private final int bytes;

    BridgeOption(int attribute, int bytes) {
        this.attribute = attribute;
        this.bytes = bytes;
    }

    /** Encodes a request that changes these options. */
    static AttributeWriter write(LinkIndex bridge, Map<BridgeOption, Boolean> options) {
        return request(bridge, data -> options.forEach((option, on) -> option.write(data, on ? 1 : 0)));
    }

    static AttributeWriter writeNoLinkLocalLearning(LinkIndex bridge) {
        AttributeWriter option =
                new AttributeWriter().putU32(NO_LINK_LOCAL_LEARNING).putU32(NO_LINK_LOCAL_LEARNING);
        return request(bridge, data -> data.bytes(IFLA_BR_MULTI_BOOLOPT, option.toByteBuffer()));
    }

    /** Decodes a link message; empty if the link is not a bridge, or the kernel lacks the option. */
    static Optional<Boolean> readLinkLocalLearning(ByteBuffer payload) {
        return LinkReader.kindData(payload, "bridge")
                .filter(data -> data.seek(IFLA_BR_MULTI_BOOLOPT))
                .map(data -> {
                    ByteBuffer option = new AttributeWriter().putU64(data.u64()).toByteBuffer();
                    return (option.getInt(0) & NO_LINK_LOCAL_LEARNING) == 0;
                });
    }

    private static AttributeWriter request(LinkIndex bridge, Consumer<AttributeWriter> data) {
        return LinkWriter.withKind(LinkWriter.byIndex(bridge), "bridge", data);
    }

    private void write(AttributeWriter data, int value) {
        if (bytes == Byte.BYTES) {
            data.u8(attribute, value);
        } else {
            data.u32(attribute, value);
        }
    }

    /** Decodes the options in a link message; none if the link is not a Linux bridge. */
    static Map<BridgeOption, Boolean> read(ByteBuffer payload) {
        Map<BridgeOption, Boolean> options = new EnumMap<>(BridgeOption.class);
        LinkReader.kindData(payload, "bridge").ifPresent(data -> {
            while (data.next()) {
                for (BridgeOption option : values()) {
                    if (option.attribute == data.type()) {
                        options.put(option, (option.bytes == Byte.BYTES ? data.u8() : data.u32()) != 0);
                    }
                }
            }
        });
        return options;
    }
}
