package io.fastdp.netlink.conntrack;

/**
 * The conditions that select entries of the conntrack table. Linux 5.8 and newer evaluates the conditions on IPv4
 * addresses in the kernel, which makes searching a large table cheap. {@link #matches} evaluates the remaining ones in
 * user space. Immutable.
 *
 * @param status the required values of the status bits that the mask {@code statusBits} selects
 */
public record ConnectionFilter(TuplePattern original, TuplePattern reply, int statusBits, int status) {
    /** Every connection. */
    public static final ConnectionFilter ALL = new ConnectionFilter(TuplePattern.ANY, TuplePattern.ANY, 0, 0);

    public ConnectionFilter withOriginal(TuplePattern pattern) {
        return new ConnectionFilter(pattern, reply, statusBits, status);
    }

    public ConnectionFilter withReply(TuplePattern pattern) {
        return new ConnectionFilter(original, pattern, statusBits, status);
    }

    /** Returns a filter that requires these status bits to be as in {@code value}. */
    public ConnectionFilter withStatus(int bits, int value) {
        return new ConnectionFilter(original, reply, bits, value);
    }

    /** Whether a connection matches. */
    public boolean matches(TrackedConnection connection) {
        return original.matches(connection.original())
                && reply.matches(connection.reply())
                && ((connection.status() ^ status) & statusBits) == 0;
    }
}
