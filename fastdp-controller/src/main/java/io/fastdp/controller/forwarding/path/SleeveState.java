package io.fastdp.controller.forwarding.path;

/**
 * The state of sleeve, the user-space fallback overlay, on one connection. Immutable.
 *
 * @param stage how far sleeve has been set up on the connection
 * @param reason why sleeve cannot be used; empty while it can
 * @param mtu the largest frame of a container, without Ethernet header, that is known to pass; 0 until it is known
 * @param encrypted whether its packets are encrypted
 */
public record SleeveState(Stage stage, String reason, int mtu, boolean encrypted) {
    /** The progress of the overlay. */
    public enum Stage {
        /** The two ends have agreed on it and are testing the path. */
        PREPARED,
        /** The other end has received our heartbeats. */
        ESTABLISHED,
        /** It cannot be used as long as the connection exists. */
        FAILED
    }

    /** Not agreed on by both ends. */
    static final SleeveState ABSENT = new SleeveState(Stage.FAILED, "not offered", 0, false);

    /** Agreed on by both ends. */
    public static SleeveState prepared(boolean encrypted) {
        return new SleeveState(Stage.PREPARED, "", 0, encrypted);
    }

    public SleeveState fail(String why) {
        return new SleeveState(Stage.FAILED, why, 0, encrypted);
    }

    public boolean established() {
        return stage == Stage.ESTABLISHED;
    }

    boolean failed() {
        return stage == Stage.FAILED;
    }

    public SleeveState establish() {
        return failed() ? this : new SleeveState(Stage.ESTABLISHED, "", mtu, encrypted);
    }

    public SleeveState verified(int nextMtu) {
        return failed() ? this : new SleeveState(stage, "", nextMtu, encrypted);
    }
}
