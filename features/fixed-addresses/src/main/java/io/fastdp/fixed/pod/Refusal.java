package io.fastdp.fixed.pod;

import java.io.IOException;

/** A pod cannot have the address that it asks for. The message says what to change, and becomes an event on the pod. */
public final class Refusal extends IOException {
    private static final long serialVersionUID = 1L;

    private final Reason reason;

    /** The reason of the event. */
    public enum Reason {
        INVALID("FixedAddressInvalid"),
        NOT_ALLOWED("FixedAddressNotAllowed"),
        TAKEN("FixedAddressTaken"),
        NO_PERMISSION("FixedAddressUnavailable");

        private final String code;

        Reason(String code) {
            this.code = code;
        }

        public String code() {
            return code;
        }
    }

    public Refusal(Reason reason, String text) {
        super(text);
        this.reason = reason;
    }

    /** The pod must wait. The text names the holders of its addresses. */
    public static Refusal taken(String holders) {
        return new Refusal(Reason.TAKEN, "waiting for a fixed address: " + holders);
    }

    public Reason reason() {
        return reason;
    }
}
