package io.fastdp.feature.cli;

import java.io.PrintStream;

/**
 * Holds the streams to which a {@code fastdp} subcommand prints, and defines the common exit statuses.
 *
 * @param out standard output, for results
 * @param err standard error, for errors and warnings
 */
public record Console(PrintStream out, PrintStream err) {
    /** The exit status of a successful command. */
    public static final int OK = 0;
    /** The exit status of a failed command. */
    public static final int FAILED = 1;
    /** The exit status of a diagnostic command that reaches no verdict. */
    public static final int INCONCLUSIVE = 2;

    /** Prints a warning or a progress message to standard error, after the program's name. */
    public void note(String line) {
        err.println("fastdp: " + line);
    }

    /** Prints an error message and returns {@link #FAILED}. */
    public int failed(String line) {
        note(line);
        return FAILED;
    }
}
