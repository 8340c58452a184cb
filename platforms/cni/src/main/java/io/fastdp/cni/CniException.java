package io.fastdp.cni;

import java.io.Serial;

/** A failed CNI call, with the error code and message that are reported to the container runtime. */
final class CniException extends Exception {
    @Serial
    private static final long serialVersionUID = 1;

    /** The error codes of the CNI specification, and a plugin-specific one for all other failures. */
    enum Code {
        INCOMPATIBLE_VERSION(1),
        UNSUPPORTED_FIELD(2),
        INVALID_ENVIRONMENT(4),
        DECODING_FAILED(6),
        INVALID_CONFIGURATION(7),
        INVALID_NAMESPACE(8),
        TRY_AGAIN_LATER(11),
        NOT_AVAILABLE(50),
        OTHER(100);

        private final int number;

        Code(int number) {
            this.number = number;
        }

        int number() {
            return number;
        }
    }

    private final Code code;
    private final String details;

    CniException(Code code, String message) {
        this(code, message, "");
    }

    CniException(Code code, String message, String details) {
        super(message);
        this.code = code;
        this.details = details;
    }

    CniException(Code code, String message, Throwable cause) {
        super(message, cause);
        this.code = code;
        this.details = "";
    }

    Code code() {
        return code;
    }

    /** Further details; may be empty. */
    String details() {
        return details;
    }

    String text() {
        return String.valueOf(getMessage());
    }
}
