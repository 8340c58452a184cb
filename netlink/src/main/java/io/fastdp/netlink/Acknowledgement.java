package io.fastdp.netlink;

import static io.fastdp.netlink.MessageFlags.NLM_F_ACK_TLVS;
import static io.fastdp.netlink.MessageFlags.NLM_F_CAPPED;

import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the message with which the kernel ends a request: {@code NLMSG_ERROR} (error 0 is success) or
 * {@code NLMSG_DONE}.
 *
 * @param error the error number; 0 for success
 * @param explanation the kernel's reason for a refusal, if it gives one
 */
record Acknowledgement(int error, @Nullable String explanation) {
    private static final int STATUS_BYTES = 4;
    private static final int NLMSGERR_ATTR_MSG = 1;
    private static final int NLMSGERR_ATTR_OFFS = 2;
    private static final int NLMSGERR_ATTR_MISS_TYPE = 5;

    static boolean ends(NetlinkMessage message) {
        return message.type() == NetlinkMessage.NLMSG_ERROR || message.type() == NetlinkMessage.NLMSG_DONE;
    }

    /** Decodes either of the two kinds. */
    static Acknowledgement of(NetlinkMessage message) {
        ByteBuffer payload = message.payload();
        boolean done = message.type() == NetlinkMessage.NLMSG_DONE;
        if (payload.remaining() < STATUS_BYTES) {
            if (done) {
                // Some dumps of old kernels end without a status, which means success.
                return new Acknowledgement(0, null);
            }
            throw new MalformedMessageException(0, "nlmsgerr", "only " + payload.remaining() + " bytes");
        }
        int status = payload.getInt(0);
        if (status == Integer.MIN_VALUE) {
            throw new MalformedMessageException(0, "nlmsgerr", "invalid error number");
        }
        String explanation = message.has(NLM_F_ACK_TLVS) ? explanation(attributes(message, payload, done)) : null;
        // A dump's positive status is a length left over from how the kernel builds it, not an error.
        return new Acknowledgement(Math.max(0, -status), explanation);
    }

    /** The attributes come after the status and, in an error, after the repeated request or its header. */
    private static ByteBuffer attributes(NetlinkMessage message, ByteBuffer payload, boolean done) {
        int start = STATUS_BYTES;
        if (!done) {
            if (payload.remaining() < STATUS_BYTES + NetlinkMessage.HEADER_BYTES) {
                throw new MalformedMessageException(STATUS_BYTES, "nlmsgerr.msg", "header of the request is truncated");
            }
            int repeated = message.has(NLM_F_CAPPED) ? NetlinkMessage.HEADER_BYTES : payload.getInt(STATUS_BYTES);
            if (repeated < NetlinkMessage.HEADER_BYTES || repeated > payload.remaining() - STATUS_BYTES) {
                throw new MalformedMessageException(STATUS_BYTES, "nlmsgerr.msg.nlmsg_len", "impossible: " + repeated);
            }
            start = Math.min(payload.limit(), STATUS_BYTES + ((repeated + 3) & ~3));
        }
        return payload.position(start);
    }

    /**
     * Formats an extended acknowledgement (linux/netlink.h, {@code enum nlmsgerr_attrs}); null if none of its attributes
     * is known. rtnetlink explains most of its refusals this way. The Open vSwitch netlink families do so only if an
     * attribute fails netlink's generic validation.
     */
    private static @Nullable String explanation(ByteBuffer attributes) {
        String text = null;
        String offset = "";
        String missing = "";
        AttributeReader reader = AttributeReader.of(attributes);
        while (reader.next()) {
            switch (reader.type()) {
                case NLMSGERR_ATTR_MSG -> text = reader.string();
                case NLMSGERR_ATTR_OFFS -> offset = " (attribute at offset " + reader.u32() + ")";
                case NLMSGERR_ATTR_MISS_TYPE -> missing = " (attribute type " + reader.u32() + " is missing)";
                default -> {}
            }
        }
        if (text == null && offset.isEmpty() && missing.isEmpty()) {
            return null;
        }
        return Objects.requireNonNullElse(text, "attribute refused") + offset + missing;
    }

    boolean success() {
        return error == 0;
    }

    boolean is(Errno errno) {
        return error == errno.number();
    }

    /** The failure as an exception; only when not {@link #success}. */
    NetlinkException failure(String operation) {
        return new NetlinkException(operation, Errno.of(error), explanation, null);
    }

    void throwIfFailed(String operation) throws NetlinkException {
        if (!success()) {
            throw failure(operation);
        }
    }
}
