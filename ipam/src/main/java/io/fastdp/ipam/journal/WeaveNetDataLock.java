package io.fastdp.ipam.journal;

import static java.nio.file.StandardOpenOption.READ;

import io.fastdp.ipam.journal.AllocationStore.AllocationsInUseException;
import io.fastdp.ipam.journal.SavedAllocations.MalformedSavedException;
import io.fastdp.netlink.AdvisoryLock;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a shared lock on Weave Net's data file, if this node has one, and reads that file. Weave Net needs an exclusive
 * lock on the file, so it cannot start while this lock is held. Otherwise both programs could allocate from this node's
 * IP ranges and hand out the same addresses.
 */
record WeaveNetDataLock(Path path, Optional<AdvisoryLock> lock) implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(WeaveNetDataLock.class);

    /**
     * Locks the file.
     *
     * @throws AllocationsInUseException Weave Net is running
     */
    static WeaveNetDataLock open(Path path) throws AllocationsInUseException {
        if (!Files.exists(path)) {
            return new WeaveNetDataLock(path, Optional.empty());
        }
        try {
            Optional<AdvisoryLock> lock = AdvisoryLock.shared(path);
            if (lock.isEmpty()) {
                throw new AllocationsInUseException(path, "the weave router that wrote it");
            }
            return new WeaveNetDataLock(path, lock);
        } catch (AllocationsInUseException e) {
            throw e;
        } catch (IOException e) {
            LOG.warn("Cannot lock {}: {}; make sure that no weave router runs on this node", path, e.toString());
            return new WeaveNetDataLock(path, Optional.empty());
        }
    }

    /** The file's content; empty if it does not exist or cannot be read. It does not need the lock. */
    static Optional<SavedAllocations> read(Path path) {
        if (!Files.exists(path)) {
            return Optional.empty();
        }
        try (FileChannel file = FileChannel.open(path, READ)) {
            ByteBuffer octets = file.map(MapMode.READ_ONLY, 0, Math.min(file.size(), Integer.MAX_VALUE));
            return Optional.of(
                    WeaveNetDataFile.read(octets, address -> LOG.warn("address in {} left out: {}", path, address)));
        } catch (IOException | MalformedSavedException e) {
            LOG.warn("Cannot read {}: {}; starting without the addresses in it", path, e.toString());
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        lock.ifPresent(AdvisoryLock::close);
    }
}
