package io.fastdp.controller.config;

/** Wraps a password so that it is redacted in logs and other output. Immutable. */
public final class Secret {
    /** Printed in place of the password. */
    public static final String REDACTED = "<redacted>";

    private final String text;

    private Secret(String text) {
        this.text = text;
    }

    /** Wraps a secret text. */
    public static Secret of(String text) {
        return new Secret(text);
    }

    /** The secret as text; the caller must not log it. */
    public String reveal() {
        return text;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Secret secret && secret.text.equals(text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return REDACTED;
    }
}
