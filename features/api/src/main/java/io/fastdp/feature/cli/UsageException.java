package io.fastdp.feature.cli;

/**
 * A subcommand was called with invalid arguments. The message is its usage text, which is printed with exit status 1.
 */
public final class UsageException extends Exception {
    private static final long serialVersionUID = 1;

    public UsageException(String usage) {
        super(usage);
    }
}
