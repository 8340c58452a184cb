package io.fastdp.controller.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import io.fastdp.netlink.IoReason;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What has changed since a large state was written whole, in a file beside it. Each line is a checksum, a space and
 * JSON: new claims, and the rest of the state if that has changed. The checksum covers the whole state, too, so lines
 * never apply to another one, such as that of a release which does not know this file. Confined to one thread.
 */
public final class StateJournal {
    /** What follows the name of the state's file. */
    public static final String SUFFIX = ".changes";

    private static final int CHECKSUM = "00000000 ".length();

    private static final Logger LOG = LoggerFactory.getLogger(StateJournal.class);

    private final Path path;
    private final int base;
    private long room;

    private StateJournal(Path state, byte[] whole) {
        CRC32C crc = new CRC32C();
        crc.update(whole);
        this.path = pathBeside(state);
        this.base = (int) crc.getValue();
        this.room = whole.length / 2;
    }

    static Path pathBeside(Path state) {
        return state.resolveSibling(state.getFileName() + SUFFIX);
    }

    /**
     * Writes a state whole, and begins its journal.
     *
     * @throws IOException the disk is full, read-only or broken; what was saved still holds
     */
    public static StateJournal begin(StateFile file, SavedState state) throws IOException {
        byte[] whole = state.toJson();
        file.write(whole);
        Files.deleteIfExists(pathBeside(file.path()));
        return new StateJournal(file.path(), whole);
    }

    /** Whether the journal has half the size of its state, which is then to be written whole. */
    public boolean isFull() {
        return room <= 0;
    }

    /**
     * Adds a change, and flushes it.
     *
     * @param change the present state with the new claims only
     * @param claimsOnly whether nothing else has changed
     * @throws IOException it may be written in part, so the journal must not be used again
     */
    public void append(SavedState change, boolean claimsOnly) throws IOException {
        byte[] json = SavedStateJson.write(change, claimsOnly);
        byte[] line = Bytes.concat(checksum(json), json, new byte[] {'\n'});
        Files.write(path, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND, StandardOpenOption.DSYNC);
        room -= line.length;
    }

    private byte[] checksum(byte[] json) {
        CRC32C crc = new CRC32C();
        crc.update(Ints.toByteArray(base));
        crc.update(json);
        return (HexFormat.of().toHexDigits((int) crc.getValue()) + " ").getBytes(UTF_8);
    }

    /**
     * A saved state with the changes of its journal, up to a line that is cut short or of another state.
     *
     * @param state the file of the whole state
     * @param whole its content
     * @throws IOException either has a correct checksum and is no saved state
     */
    public static SavedState read(Path state, byte[] whole) throws IOException {
        StateJournal journal = new StateJournal(state, whole);
        SavedState newest = SavedStateJson.read(whole);
        List<SavedState.Word> claims = new ArrayList<>(newest.claims());
        for (String line : journal.lines()) {
            byte[] json = line.substring(Math.min(CHECKSUM, line.length())).getBytes(StandardCharsets.ISO_8859_1);
            if (!line.startsWith(new String(journal.checksum(json), UTF_8))) {
                break;
            }
            SavedState change = SavedStateJson.read(json, newest);
            claims.addAll(change.claims());
            newest = change;
        }
        return newest.withWords(claims).checked();
    }

    private List<String> lines() {
        try {
            return Files.readAllLines(path, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException e) {
            LOG.warn("Cannot read {}: {}; starting with an older state", path, IoReason.of(e));
            return List.of();
        }
    }
}
