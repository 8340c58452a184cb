package io.fastdp.netlink;

/**
 * Thrown if a netlink message does not have the expected layout. Decoding throws no other exception, whatever the
 * input.
 *
 * <p>Unchecked, because only the few callers that read from a socket can handle it: they turn it into a failure of that
 * one request or event. Immutable.
 */
public final class MalformedMessageException extends RuntimeException {
    /**
     * @param offset where in the buffer being read
     * @param field the field being read, by its name in the kernel header
     * @param problem the error in it
     */
    public MalformedMessageException(int offset, String field, String problem) {
        super("malformed netlink message: " + field + " at offset " + offset + ": " + problem);
    }
}
