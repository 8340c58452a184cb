package io.fastdp.netlink;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if the kernel refuses an operation or the netlink socket fails. It names the operation and its object, the
 * error number, and the kernel's explanation if there is one. Immutable, apart from what every {@code Throwable}
 * allows.
 */
@SuppressWarnings("serial") // never serialised; Errno is a plain value
public class NetlinkException extends IOException {
    private final String operation;
    private final Errno errno;
    private final @Nullable String explanation;

    /**
     * @param operation the operation and its object, such as {@code create bridge weave}
     * @param errno the kernel's error number
     */
    public NetlinkException(String operation, Errno errno) {
        this(operation, errno, null, null);
    }

    /**
     * Wraps a refusal that occurred within a larger operation, keeping the error number and explanation of the cause.
     */
    public NetlinkException(String operation, NetlinkException cause) {
        this(operation, cause.errno, cause.explanation, cause);
    }

    /** A failure that is not a refusal, such as an answer that cannot be decoded. */
    public NetlinkException(String operation, Errno errno, Throwable cause) {
        this(operation, errno, null, cause);
    }

    NetlinkException(String operation, Errno errno, @Nullable String explanation, @Nullable Throwable cause) {
        super(describe(operation, errno, explanation, cause), cause);
        this.operation = operation;
        this.errno = errno;
        this.explanation = explanation;
    }

    private static String describe(
            String operation, Errno errno, @Nullable String explanation, @Nullable Throwable cause) {
        StringBuilder text = new StringBuilder(operation).append(": ").append(errno);
        if (explanation != null) {
            text.append(": ").append(explanation);
        }
        if (errno.equals(Errno.EPERM)) {
            text.append("; CAP_NET_ADMIN and CAP_NET_RAW are needed");
        }
        if (errno.equals(Errno.EXFULL)) {
            text.append("; a bridge has at most 1023 ports, so remove containers or unused links from it");
        }
        if (cause instanceof MalformedMessageException) {
            text.append(": ").append(cause.getMessage());
        }
        return text.toString();
    }

    /** The failed operation and its object. */
    public String operation() {
        return operation;
    }

    public Errno errno() {
        return errno;
    }

    /** Whether the error number is one of these. */
    public boolean is(Errno... candidates) {
        for (Errno candidate : candidates) {
            if (candidate.equals(errno)) {
                return true;
            }
        }
        return false;
    }
}
