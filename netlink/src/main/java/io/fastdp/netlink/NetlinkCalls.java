package io.fastdp.netlink;

import java.util.Optional;

/** The usual ways to handle the failure of a call to the kernel. */
public final class NetlinkCalls {
    private NetlinkCalls() {}

    /** A call with a result. */
    @FunctionalInterface
    public interface Call<T> {
        T run() throws NetlinkException;
    }

    /** A call without a result. */
    @FunctionalInterface
    public interface Action {
        void run() throws NetlinkException;
    }

    /** Returns the call's result, or empty if it fails with one of the errors that say that there is none. */
    public static <T> Optional<T> ifPresent(Call<T> call, Errno... absent) throws NetlinkException {
        try {
            return Optional.of(call.run());
        } catch (NetlinkException e) {
            if (e.is(absent)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Runs the action. Returns false if it fails with one of the expected errors. */
    public static boolean attempt(Action action, Errno... expected) throws NetlinkException {
        Call<Boolean> call = () -> {
            action.run();
            return true;
        };
        return ifPresent(call, expected).isPresent();
    }

    /** Runs a call that decodes replies. A malformed reply fails the operation with EPROTO. */
    public static <T> T decoding(String operation, Call<T> call) throws NetlinkException {
        try {
            return call.run();
        } catch (MalformedMessageException e) {
            throw new NetlinkException(operation, Errno.EPROTO, e);
        }
    }

    /** Runs a call that finishes opening a socket, and closes the socket if the call fails. */
    public static <T> T closingOnFailure(Runnable close, Call<T> call) throws NetlinkException {
        try {
            return call.run();
        } catch (NetlinkException | RuntimeException | Error e) {
            close.run();
            throw e;
        }
    }
}
