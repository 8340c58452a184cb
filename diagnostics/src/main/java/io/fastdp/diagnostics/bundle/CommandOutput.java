package io.fastdp.diagnostics.bundle;

import io.fastdp.base.process.ChildProcess;
import io.fastdp.base.process.ToolCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;

/**
 * Runs a command on the host, such as {@code ip route}, and supplies its output as a part of a support bundle.
 *
 * @param command the program and its arguments
 */
record CommandOutput(List<String> command) implements BundlePart.Source {
    CommandOutput(String... command) {
        this(List.of(command));
    }

    @Override
    public String read(Duration timeout) throws IOException, InterruptedException {
        ChildProcess.Result result;
        try {
            result = new ChildProcess(ToolCommand.of(command).redirectErrorStream(true))
                    .maxOutput(SupportBundle.MAX_PART_SIZE)
                    .run(timeout);
        } catch (TimeoutException e) {
            throw new IOException("'" + this + "' did not finish within " + timeout.toSeconds() + " s", e);
        }
        String output = result.truncated() ? result.output() + "\n(truncated)\n" : result.output();
        if (result.status() == ToolCommand.NOT_FOUND) {
            throw new IOException(command.get(0) + " is not installed");
        }
        if (result.status() != 0) {
            throw new IOException("'" + this + "' failed with status " + result.status() + ": " + output.strip());
        }
        return output;
    }

    @Override
    public String toString() {
        return String.join(" ", command);
    }
}
