package io.fastdp.tests.lab.faultplan;

/** Skips a step whose precondition does not hold. Any step can therefore be deleted from a plan to shrink it. */
final class NotApplicableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    NotApplicableException(String missing) {
        super("it needs " + missing);
    }

    static void require(boolean condition, String what) {
        if (!condition) {
            throw new NotApplicableException(what);
        }
    }
}
