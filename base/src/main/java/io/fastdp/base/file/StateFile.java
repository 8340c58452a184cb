package io.fastdp.base.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import com.google.common.collect.ObjectArrays;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A state file that is replaced atomically: the content is written to a temporary file with a checksum in its first
 * line, synced, and renamed. The previous generation is kept as a fallback. A damaged file is moved aside and logged
 * once, and never prevents the agent from starting. Not thread-safe.
 */
public final class StateFile {
    private static final String MAGIC = "fastdp-state crc32c=";
    static final int HEADER = MAGIC.length() + 8 + 1;
    private static final Logger LOG = LoggerFactory.getLogger(StateFile.class);

    private final Path path;
    private final boolean isPrivate;

    /** Neither the file nor its directory needs to exist yet. */
    public StateFile(Path path) {
        this(path, false);
    }

    private StateFile(Path path, boolean isPrivate) {
        this.path = path.toAbsolutePath();
        this.isPrivate = isPrivate;
    }

    /** A file that only its owner may read. */
    public static StateFile ownerOnly(Path path) {
        return new StateFile(path, true);
    }

    public Path path() {
        return path;
    }

    /** Whether the file or its previous generation exists, whatever its content. */
    public boolean exists() {
        return Files.exists(path) || Files.exists(sibling(".old"));
    }

    /**
     * Replaces the content with the concatenation of these parts.
     *
     * @throws IOException if the disk is full, read-only or broken; the old content is unchanged
     */
    public void write(byte[]... parts) throws IOException {
        replaceBy(prepare(parts));
    }

    /** Writes the next generation to a temporary file. */
    Path prepare(byte[]... parts) throws IOException {
        Files.createDirectories(path.getParent());
        byte[][] all = ObjectArrays.concat(header(checksum(parts)), parts);
        return isPrivate ? AtomicFile.preparePrivate(path, all) : AtomicFile.prepare(path, all);
    }

    void replaceBy(Path temporary) throws IOException {
        AtomicFile.keepAs(path, sibling(".old"));
        AtomicFile.move(temporary, path);
    }

    /** The newest undamaged content: that of the file, or of the previous generation; empty if there is none. */
    public Optional<byte[]> read() {
        return read(path).or(() -> read(sibling(".old")));
    }

    /** Parses a file's content. */
    public interface Decoder<T> {
        T decode(byte[] content) throws IOException;
    }

    /** Decodes the newest undamaged content. If the decoder refuses it, the file is moved aside. */
    public <T> Optional<T> read(Decoder<T> decoder) {
        Optional<byte[]> content = read();
        try {
            return content.isPresent() ? Optional.of(decoder.decode(content.get())) : Optional.empty();
        } catch (IOException e) {
            reject(String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    /**
     * Deletes the file and its previous generation.
     *
     * @throws IOException if one of them cannot be deleted
     */
    public void delete() throws IOException {
        Files.deleteIfExists(path);
        Files.deleteIfExists(sibling(".old"));
    }

    /** Moves the file aside because its content is invalid despite a correct checksum. */
    public void reject(String reason) {
        setAside(path, reason);
    }

    private static Optional<byte[]> read(Path file) {
        byte[] bytes;
        try {
            bytes = Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            LOG.warn("Cannot read {}: {}; starting without it", file, IoReason.of(e));
            return Optional.empty();
        }
        Optional<byte[]> content = content(bytes);
        if (content.isEmpty()) {
            setAside(file, "its checksum does not match its content");
        }
        return content;
    }

    /** Extracts the content from a file's bytes; empty if the checksum does not match. */
    public static Optional<byte[]> content(byte[] bytes) {
        if (bytes.length < HEADER) {
            return Optional.empty();
        }
        byte[] content = Arrays.copyOfRange(bytes, HEADER, bytes.length);
        return Arrays.equals(bytes, 0, HEADER, header(checksum(content)), 0, HEADER)
                ? Optional.of(content)
                : Optional.empty();
    }

    private static void setAside(Path file, String reason) {
        Path aside = file.resolveSibling(file.getFileName() + ".damaged");
        try {
            Files.move(file, aside, REPLACE_EXISTING);
            LOG.warn("{} is damaged: {}; it was moved to {}", file, reason, aside);
        } catch (IOException e) {
            LOG.warn("{} is damaged: {}; it could not be moved aside: {}", file, reason, e.toString());
        }
    }

    static int checksum(byte[]... parts) {
        CRC32C crc = new CRC32C();
        for (byte[] part : parts) {
            crc.update(part);
        }
        return (int) crc.getValue();
    }

    static byte[] header(int checksum) {
        return String.format("%s%08x\n", MAGIC, checksum).getBytes(UTF_8);
    }

    Path sibling(String suffix) {
        return path.resolveSibling(path.getFileName() + suffix);
    }
}
