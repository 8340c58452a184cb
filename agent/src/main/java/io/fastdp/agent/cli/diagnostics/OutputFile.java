package io.fastdp.agent.cli.diagnostics;

import io.fastdp.base.file.IoReason;
import io.fastdp.base.file.PrivateFiles;
import io.fastdp.feature.cli.Console;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/**
 * Where a bundle or a capture goes: standard output for the name {@code -}, or else a new file that only its owner can
 * read. An existing file is never changed or removed.
 */
record OutputFile(String name, Console console) {

    interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    boolean isStandardOutput() {
        return name.equals("-");
    }

    /** Writes content that is useless if incomplete, so a failure removes the new file. Prints the file's name. */
    int writeWhole(Content content) {
        int status = write(out -> {
            try {
                content.writeTo(out);
            } catch (IOException e) {
                if (!isStandardOutput()) {
                    Files.deleteIfExists(Path.of(name));
                }
                throw e;
            }
        });
        if (status == Console.OK && !isStandardOutput()) {
            console.out().println(name);
        }
        return status;
    }

    /** Reports a failure on the console, keeps what was written before it, and returns the exit status. */
    int write(Content content) {
        try {
            if (isStandardOutput()) {
                content.writeTo(standardOutput());
            } else {
                try (OutputStream out = create()) {
                    content.writeTo(out);
                }
            }
            return Console.OK;
        } catch (FileAlreadyExistsException e) {
            return console.failed(name + " already exists: choose another file, or remove it");
        } catch (IOException e) {
            String advice =
                    isOnReadOnlyFileSystem() ? "; choose another directory, or the file - for standard output" : "";
            return console.failed("cannot write " + this + ": " + IoReason.of(e) + advice);
        }
    }

    /** Throws after a write error, so that a capture ends with its reader. */
    private OutputStream standardOutput() {
        return new FilterOutputStream(console.out()) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                out.write(bytes, offset, length);
                if (console.out().checkError()) {
                    throw new IOException("its reader has gone, or its disk is full");
                }
            }
        };
    }

    /** The working directory of the agent's container is read-only. */
    private boolean isOnReadOnlyFileSystem() {
        try {
            return !isStandardOutput()
                    && Files.getFileStore(Path.of(name).resolveSibling(".")).isReadOnly();
        } catch (IOException e) {
            return false;
        }
    }

    private OutputStream create() throws IOException {
        return Channels.newOutputStream(Files.newByteChannel(
                Path.of(name),
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PrivateFiles.ownerOnly()));
    }

    @Override
    public String toString() {
        return isStandardOutput() ? "standard output" : name;
    }
}
