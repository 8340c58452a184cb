package io.fastdp.base.file;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Replaces files so that a reader, a crash or a loss of power finds either the old content or the new. */
public final class AtomicFile {
    private static final int SLICE = 1 << 16;

    private AtomicFile() {}

    /** Replaces a file's text. The directory must exist, and only one thread may write the file. */
    public static void write(Path file, CharSequence text) throws IOException {
        move(prepare(file, text.toString().getBytes(StandardCharsets.UTF_8)), file);
    }

    /** Writes a file's next content to a temporary file beside it, and returns that for {@link #move}. */
    public static Path prepare(Path file, byte[]... parts) throws IOException {
        Path temporary = temporaryOf(file);
        try (FileChannel out = FileChannel.open(temporary, CREATE, WRITE, TRUNCATE_EXISTING)) {
            for (byte[] part : parts) {
                // The JDK copies each slice into a native buffer, which the thread then keeps.
                for (int done = 0; done < part.length; ) {
                    done += out.write(ByteBuffer.wrap(part, done, Math.min(SLICE, part.length - done)));
                }
            }
            out.force(true);
        }
        return temporary;
    }

    /** Like {@link #prepare}, for content that only the file's owner may read. */
    public static Path preparePrivate(Path file, byte[]... parts) throws IOException {
        PrivateFiles.recreate(temporaryOf(file));
        return prepare(file, parts);
    }

    private static Path temporaryOf(Path file) {
        return Path.of(file + ".new");
    }

    /** Renames a file durably, and replaces the target. */
    public static void move(Path from, Path to) throws IOException {
        Files.move(from, to, ATOMIC_MOVE);
        syncDirectoryOf(to);
    }

    /** Keeps a file that is about to be replaced under a second name. Does nothing if the file does not exist. */
    public static void keepAs(Path file, Path copy) throws IOException {
        if (Files.exists(file)) {
            Path temporary = Path.of(file + ".keep");
            Files.deleteIfExists(temporary);
            try {
                Files.createLink(temporary, file);
            } catch (IOException | UnsupportedOperationException e) {
                Files.copy(file, temporary, REPLACE_EXISTING); // The file system has no hard links.
            }
            Files.move(temporary, copy, ATOMIC_MOVE);
        }
    }

    /** Makes a file's name survive a loss of power. */
    public static void syncDirectoryOf(Path file) throws IOException {
        sync(file.toAbsolutePath().resolveSibling("."));
    }

    /** Makes a file's content and permissions survive a loss of power. */
    public static void sync(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, READ)) {
            channel.force(true);
        }
    }
}
