package io.fastdp.feature.cli;

import java.io.PrintStream;

/**
 * Holds the streams to which a {@code fastdp} subcommand prints, and defines the exit statuses for success and failure.
 *
 * @param out standard output, for results
 * @param err standard error, for errors and warnings
 */
public record Console(PrintStream out, PrintStream err) {
    /** The exit status of a successful command. */
    public static final int OK = 0;
    /** The exit status of a failed command. */
    public static final int FAILED = 1;

    /** Prints an error message and returns {@link #FAILED}. */
    public int failed(String line) {
        err.println("fastdp: " + line);
        return FAILED;
    }
}
