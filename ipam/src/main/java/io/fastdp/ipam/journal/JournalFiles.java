package io.fastdp.ipam.journal;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.AtomicFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the files of the IP allocator's journal on disk. Each rewrite of the journal creates a new file, called a
 * generation, which atomically replaces the current one. The newest generation has the configured path, the previous
 * one has the suffix {@code .old}, and a corrupt one {@code .damaged}. Once the first generation exists, there is
 * always a file at the path. Stateless.
 */
record JournalFiles(Path path) {
    private static final Logger LOG = LoggerFactory.getLogger(JournalFiles.class);

    JournalFiles {
        path = path.toAbsolutePath();
    }

    /** Returns the journal of the agent with this {@code --db-prefix}. */
    static JournalFiles ofJournal(String dbPrefix) {
        return new JournalFiles(AgentFile.IPAM_JOURNAL.path(dbPrefix));
    }

    Path lock() {
        return sibling(".lock");
    }

    Path damaged() {
        return kept(Predecessor.DAMAGED);
    }

    /** The name under which the present file is kept when a new one replaces it. */
    Path kept(Predecessor present) {
        return sibling(present.suffix);
    }

    /** Reads the newest state from these files. */
    RecoveredState recover() {
        try (JournalInput newest = JournalInput.open(path);
                JournalInput before = JournalInput.open(sibling(".old"))) {
            return RecoveredState.of(Optional.ofNullable(newest), Optional.ofNullable(before));
        }
    }

    /** The present file's role when a new generation replaces it. */
    enum Predecessor {
        /** Complete: the new file begins with the same state. */
        COMPLETE(".old"),
        /** Lacks changes, but is kept as the previous generation. */
        BEHIND(".old"),
        /** Damaged; the generation before it stays the previous one. */
        DAMAGED(".damaged"),
        /** Weave Net's file rather than a generation of the journal. */
        HANDED_BACK(".before-hand-back");

        private final String suffix;

        Predecessor(String suffix) {
            this.suffix = suffix;
        }
    }

    /**
     * Writes a new generation to the disk, which then replaces the present one.
     *
     * @param content passes the file's content to its argument, piece by piece
     * @return the file, open for appending
     * @throws IOException the present file is unchanged
     */
    JournalWriter.Output replace(Predecessor present, Consumer<Consumer<ByteBuffer>> content) throws IOException {
        Files.deleteIfExists(fresh());
        JournalWriter.Output out = new JournalWriter.Output(fresh());
        try {
            content.accept(out::appendUnchecked);
            place(out, present);
        } catch (UncheckedIOException e) {
            discard(out);
            throw e.getCause();
        } catch (IOException e) {
            discard(out);
            throw e;
        }
        return out;
    }

    private void place(JournalWriter.Output out, Predecessor present) throws IOException {
        out.sync();
        AtomicFile.keepAs(path, kept(present));
        Files.move(fresh(), path, ATOMIC_MOVE, REPLACE_EXISTING);
        syncFolder();
    }

    private void discard(JournalWriter.Output out) {
        try {
            out.close();
            Files.deleteIfExists(fresh());
        } catch (IOException e) {
            LOG.debug("removing {}: {}", fresh(), e.toString());
        }
    }

    private Path fresh() {
        return sibling(".new");
    }

    /** A failure is only logged, because the new generation is already in place. */
    private void syncFolder() {
        try {
            AtomicFile.syncDirectoryOf(path);
        } catch (IOException e) {
            LOG.warn("Cannot flush {}: {}; its newest state may not survive a loss of power", folder(), e.toString());
        }
    }

    Path folder() {
        Path parent = path.getParent();
        return parent == null ? path : parent;
    }

    private Path sibling(String suffix) {
        return path.resolveSibling(path.getFileName() + suffix);
    }
}
