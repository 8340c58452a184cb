package io.fastdp.tests.lab;

import java.util.List;

/** The exit status and output of a finished command. */
public record CommandResult(List<String> command, int status, String output, String errors) {

    public boolean succeeded() {
        return status == 0;
    }

    /** Whether the agent has given up an attachment, the doctor some checks, or a trace a query, for lack of time. */
    boolean ranOutOfTime() {
        return errors.contains("is busy; try again later")
                || (errors.contains("not seen: ") && errors.contains(": timed out"))
                || output.replaceAll("\\s+", " ").contains("the agent did not respond in time");
    }

    /** Returns this result, or throws an error with the full output if the command failed. */
    public CommandResult orFail() {
        if (!succeeded()) {
            throw new AssertionError(this.toString());
        }
        return this;
    }

    @Override
    public String toString() {
        return "%s: exit status %d%n%s%s".formatted(String.join(" ", command), status, output, errors);
    }
}
