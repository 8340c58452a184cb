package io.fastdp.feature.flag;

/** An invalid command line or configuration. Carries a one-line message and the exit status. */
public final class FlagException extends Exception {
    private static final long serialVersionUID = 1;

    /** Exit status of a command line that cannot be parsed. */
    public static final int BAD_FLAG = 125;
    /** Exit status of an invalid configuration. */
    private static final int FATAL = 1;

    private static final int NO_PEER_NAME = 2;

    private final int exitStatus;

    private FlagException(String message, int exitStatus) {
        super(message);
        this.exitStatus = exitStatus;
    }

    public static FlagException badFlag(String message) {
        return new FlagException(message, BAD_FLAG);
    }

    /** Refuses flags that a secondary network cannot use. */
    public static FlagException notSecondary(String flags, String reason) {
        return fatal("a secondary network (--secondary) cannot use " + flags + ", because " + reason);
    }

    public static FlagException fatal(String message) {
        return new FlagException(message, FATAL);
    }

    /** Wraps a failure to determine the peer name in a Kubernetes pod. */
    public static FlagException noPeerName(FlagException reason) {
        return new FlagException("Unable to get peer name: " + reason.getMessage(), NO_PEER_NAME);
    }

    public int exitStatus() {
        return exitStatus;
    }
}
