package io.fastdp.agent.cli;

import io.fastdp.base.file.IoReason;
import io.fastdp.feature.cli.Console;
import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** A command's standard output. It keeps the first write error, which a {@link PrintStream} would discard. */
final class StandardOutput extends FilterOutputStream {
    /** {@code EX_IOERR} of {@code sysexits.h}. The lower statuses are the verdicts of some commands. */
    static final int NOT_WRITTEN = 74;

    private static final int S_IFMT = 0xf000;
    private static final int S_IFIFO = 0x1000;
    private static final int S_IFSOCK = 0xc000;

    private final PrintStream text = new PrintStream(new BufferedOutputStream(this), true, StandardCharsets.UTF_8);
    private final Path file;
    private volatile Optional<IOException> failure = Optional.empty();

    /** @param file leads to the file that the stream writes */
    StandardOutput(OutputStream stream, Path file) {
        super(stream);
        this.file = file;
    }

    PrintStream text() {
        return text;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            out.write(bytes, offset, length);
        } catch (IOException e) {
            failure = failure.or(() -> Optional.of(e));
            throw e;
        }
    }

    /**
     * Flushes the output, and returns the command's exit status. A successful command fails if its output is incomplete.
     * A pipe is exempt, because its reader decides when it has had enough.
     */
    int finish(int status, PrintStream err) {
        text.flush();
        if (status != Console.OK || failure.isEmpty() || isPipe()) {
            return status;
        }
        err.println("fastdp: cannot write standard output: " + IoReason.of(failure.get()));
        return NOT_WRITTEN;
    }

    private boolean isPipe() {
        try {
            int type = (Integer) Files.getAttribute(file, "unix:mode") & S_IFMT;
            return type == S_IFIFO || type == S_IFSOCK;
        } catch (IOException e) {
            return false;
        }
    }
}
