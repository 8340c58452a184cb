package io.fastdp.mesh.connection;

import io.fastdp.mesh.peer.ConnectionFailure;
import java.net.NoRouteToHostException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Converts socket exceptions into the error texts that Weave Net logs, such as {@code connection refused}. These are
 * the C library's messages in lower case. It also classifies such a text, for example as a timeout or a failure of the
 * network path.
 */
final class ConnectErrors {
    private static final List<String> KNOWN = List.of(
            "connection refused",
            "no route to host",
            "network is unreachable",
            "host is down",
            "connection timed out",
            "connection reset by peer",
            "broken pipe",
            "address already in use",
            "cannot assign requested address",
            "permission denied",
            "too many open files");

    private ConnectErrors() {}

    static String text(Throwable cause) {
        if (cause instanceof io.netty.channel.ConnectTimeoutException) {
            return "connection timed out";
        }
        if (cause instanceof NoRouteToHostException) {
            // netty's own has no text but the address
            return "no route to host";
        }
        if (cause instanceof ClosedChannelException) {
            return "use of closed network connection";
        }
        String said = Optional.ofNullable(cause.getMessage()).orElse(cause.toString());
        String lower = said.toLowerCase(Locale.ROOT);
        return KNOWN.stream().filter(lower::contains).findFirst().orElse(said);
    }

    /** The code for a connect that failed with a result of {@link #text}. */
    static ConnectionFailure ofDial(String text) {
        if (text.equals("connection refused")) {
            return ConnectionFailure.DIAL_REFUSED;
        }
        // The reset can arrive before the dialling thread has noticed that the connect succeeded.
        if (text.equals("connection reset by peer")) {
            return ConnectionFailure.NOT_ADMITTED;
        }
        return isTimeout(text) ? ConnectionFailure.DIAL_TIMEOUT : ConnectionFailure.DIAL_ERROR;
    }

    /** Whether a text ends with one of the kernel's errors for a host that does not answer. */
    static boolean isTimeout(String text) {
        return text.endsWith("connection timed out") || text.endsWith("no route to host");
    }

    /** Whether the path failed rather than the remote's process. */
    static boolean isPathFailure(String text) {
        return text.equals("no route to host")
                || text.equals("network is unreachable")
                || text.equals("host is down")
                || text.equals("connection timed out");
    }
}
