package io.fastdp.tests.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A child process. Its output goes to files, which can be read while it runs, so no thread has to drain pipes. */
public final class RunningCommand implements AutoCloseable {

    private static final int TAIL_LINES = 40;

    private final List<String> command;
    private final Process process;
    private final Path output;
    private final Path errors;

    private RunningCommand(List<String> command, Process process, Path output, Path errors) {
        this.command = command;
        this.process = process;
        this.output = output;
        this.errors = errors;
    }

    public static RunningCommand start(Path output, Path errors, List<String> command) {
        try {
            ProcessBuilder builder = new ProcessBuilder(command)
                    .redirectInput(Path.of("/dev/null").toFile())
                    .redirectOutput(output.toFile())
                    .redirectError(errors.toFile());
            if (MeasuresMemory.Switch.on()) {
                builder.environment().put("FASTDP_LAB_NO_PREFAULT", "yes");
            }
            return new RunningCommand(command, builder.start(), output, errors);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs to the end; a command that takes longer is killed and reported as an error. */
    public static CommandResult run(Duration limit, String... command) {
        try {
            Path output = Files.createTempFile("command", ".out");
            Path errors = Files.createTempFile("command", ".err");
            try (RunningCommand running = start(output, errors, new ArrayList<>(Arrays.asList(command)))) {
                return running.await(limit);
            } finally {
                Files.deleteIfExists(output);
                Files.deleteIfExists(errors);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public CommandResult await(Duration limit) {
        try {
            if (!process.waitFor(limit.toMillis() * Await.SLOWNESS, TimeUnit.MILLISECONDS)) {
                close();
                throw new AssertionError(
                        "still running after " + limit + ": " + new CommandResult(command, -1, output(), errors()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while waiting for " + command, e);
        }
        return new CommandResult(command, process.exitValue(), output(), errors());
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public void terminate() {
        process.destroy();
    }

    /** As by Ctrl-C: ping and tcpdump say what they have seen. */
    public void interrupt() {
        run(Duration.ofSeconds(10), "kill", "-INT", String.valueOf(pid()));
    }

    public String output() {
        return read(output);
    }

    public String errors() {
        return read(errors);
    }

    /** Its command with the end of what it printed. */
    public String tail() {
        List<String> lines = (output() + errors()).lines().toList();
        return "\n==> " + String.join(" ", command) + "\n"
                + String.join("\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Kills it, as by SIGKILL, and waits until it is gone. */
    @Override
    public void close() {
        process.destroyForcibly();
        try {
            process.waitFor(10, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
