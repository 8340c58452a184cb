package io.fastdp.netlink;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A netlink extended acknowledgement: the kernel's explanation of why it refused a request (linux/netlink.h, {@code
 * enum nlmsgerr_attrs}). It may hold an error text and identify the offending attribute. Immutable.
 *
 * <p>rtnetlink explains most of its refusals this way. The Open vSwitch netlink families do so only if an attribute
 * fails netlink's generic validation.
 */
public final class ExtendedAck {
    private static final int NLMSGERR_ATTR_MSG = 1;
    private static final int NLMSGERR_ATTR_OFFS = 2;
    private static final int NLMSGERR_ATTR_MISS_TYPE = 5;

    private final Optional<String> message;
    private final OptionalInt offset;
    private final OptionalInt missingType;

    private ExtendedAck(Optional<String> message, OptionalInt offset, OptionalInt missingType) {
        this.message = message;
        this.offset = offset;
        this.missingType = missingType;
    }

    /** Decodes the attributes that follow an error; empty if none of them is known. */
    static Optional<ExtendedAck> read(ByteBuffer attributes) {
        Optional<String> message = Optional.empty();
        OptionalInt offset = OptionalInt.empty();
        OptionalInt missing = OptionalInt.empty();
        AttributeReader reader = AttributeReader.of(attributes);
        while (reader.next()) {
            switch (reader.type()) {
                case NLMSGERR_ATTR_MSG -> message = Optional.of(reader.string());
                case NLMSGERR_ATTR_OFFS -> offset = OptionalInt.of(reader.u32());
                case NLMSGERR_ATTR_MISS_TYPE -> missing = OptionalInt.of(reader.u32());
                default -> {}
            }
        }
        boolean empty = message.isEmpty() && offset.isEmpty() && missing.isEmpty();
        return empty ? Optional.empty() : Optional.of(new ExtendedAck(message, offset, missing));
    }

    /** The kernel's text. */
    public Optional<String> message() {
        return message;
    }

    /** Offset of the attribute at fault in the request, in bytes from the start of its message header. */
    public OptionalInt offset() {
        return offset;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(message.orElse("attribute refused"));
        offset.ifPresent(
                value -> text.append(" (attribute at offset ").append(value).append(')'));
        missingType.ifPresent(
                value -> text.append(" (attribute type ").append(value).append(" is missing)"));
        return text.toString();
    }
}
