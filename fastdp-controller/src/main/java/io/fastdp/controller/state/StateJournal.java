package io.fastdp.controller.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import io.fastdp.base.file.IoReason;
import io.fastdp.base.file.StateFile;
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
 * An append-only log of the changes to a large {@link SavedState} since its last full snapshot, in a file next to that
 * snapshot. Confined to one thread.
 *
 * <p>Each line has a checksum, a space and JSON. The JSON holds the peers' new announcements of MAC and IP addresses
 * (claims), and the rest of the state if that has changed. The checksum also covers the snapshot, so a line never
 * applies to another snapshot, such as one written by a release that does not know the journal.
 */
public final class StateJournal {
    /** Appended to the snapshot's file name. */
    public static final String SUFFIX = ".changes";

    private static final int CHECKSUM = "00000000 ".length();

    private static final Logger LOG = LoggerFactory.getLogger(StateJournal.class);

    private final Path path;
    private final int snapshotChecksum;
    private long remainingBytes;

    private StateJournal(Path state, byte[] snapshot) {
        CRC32C crc = new CRC32C();
        crc.update(snapshot);
        this.path = pathBeside(state);
        this.snapshotChecksum = (int) crc.getValue();
        this.remainingBytes = snapshot.length / 2;
    }

    static Path pathBeside(Path state) {
        return state.resolveSibling(state.getFileName() + SUFFIX);
    }

    /**
     * Writes a full snapshot, and starts an empty journal for it.
     *
     * @throws IOException if the disk is full, read-only or broken; the previously saved state remains valid
     */
    public static StateJournal writeSnapshot(StateFile file, SavedState state) throws IOException {
        byte[] snapshot = state.toJson();
        file.write(snapshot);
        Files.deleteIfExists(pathBeside(file.path()));
        return new StateJournal(file.path(), snapshot);
    }

    /** Whether the journal has reached half the size of its snapshot, so that a new snapshot is due. */
    public boolean isFull() {
        return remainingBytes <= 0;
    }

    /**
     * Appends a change and syncs it to disk.
     *
     * @param change the current state with only the new claims
     * @param claimsOnly whether nothing else has changed
     * @throws IOException if the write fails; it may be partial, so this journal must not be used again
     */
    public void append(SavedState change, boolean claimsOnly) throws IOException {
        byte[] json = SavedStateJson.write(change, claimsOnly);
        byte[] line = Bytes.concat(checksum(json), json, new byte[] {'\n'});
        Files.write(path, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND, StandardOpenOption.DSYNC);
        remainingBytes -= line.length;
    }

    private byte[] checksum(byte[] json) {
        CRC32C crc = new CRC32C();
        crc.update(Ints.toByteArray(snapshotChecksum));
        crc.update(json);
        return (HexFormat.of().toHexDigits((int) crc.getValue()) + " ").getBytes(UTF_8);
    }

    /**
     * Reads a snapshot and replays its journal, up to the first line that is truncated or belongs to another snapshot.
     *
     * @param state the snapshot's file
     * @param snapshot the snapshot's content
     * @throws IOException if the snapshot or a line has a correct checksum but invalid content
     */
    public static SavedState read(Path state, byte[] snapshot) throws IOException {
        StateJournal journal = new StateJournal(state, snapshot);
        SavedState newest = SavedStateJson.read(snapshot);
        List<SavedState.ClaimEntry> claims = new ArrayList<>(newest.claims());
        for (String line : journal.lines()) {
            byte[] json = line.substring(Math.min(CHECKSUM, line.length())).getBytes(StandardCharsets.ISO_8859_1);
            if (!line.startsWith(new String(journal.checksum(json), UTF_8))) {
                break;
            }
            SavedState change = SavedStateJson.read(json, newest);
            claims.addAll(change.claims());
            newest = change;
        }
        return newest.withEntries(claims).validated();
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
