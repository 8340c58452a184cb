package io.fastdp.netlink.conntrack;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The conntrack entry of a TCP connection. Immutable.
 *
 * @param timeout the time until the entry expires
 */
public record TcpEntry(TrackedConnection connection, State state, Duration timeout) {
    /** The values of {@code enum tcp_conntrack}, in its order. */
    public enum State {
        NONE,
        SYN_SENT,
        SYN_RECV,
        ESTABLISHED,
        FIN_WAIT,
        CLOSE_WAIT,
        LAST_ACK,
        TIME_WAIT,
        CLOSE,
        SYN_SENT2;

        private static final List<State> BY_NUMBER = List.of(values());

        static Optional<State> of(int number) {
            return number < BY_NUMBER.size() ? Optional.of(BY_NUMBER.get(number)) : Optional.empty();
        }
    }
}
