package io.fastdp.policy.explain;

/**
 * Thrown when an argument of a {@code fastdp policy} command is invalid or ambiguous. The message says why, and
 * suggests a correction.
 */
public final class InvalidQueryException extends RuntimeException {
    private static final long serialVersionUID = 1;

    InvalidQueryException(String message) {
        super(message);
    }
}
