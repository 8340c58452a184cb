package io.fastdp.ipam.journal;

import io.fastdp.base.file.AgentFile;
import io.fastdp.ipam.AllocatorSnapshot;
import io.fastdp.ipam.journal.AllocationStore.AllocationsInUseException;
import io.fastdp.ipam.journal.JournalFiles.Predecessor;
import io.fastdp.ipam.journal.WeaveNetDataWriter.DataFile;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Exports the allocator's state to Weave Net's data file, so that a node can be rolled back to Weave Net with its
 * address ranges and allocations. The static method writes the file, and the record summarizes what it wrote.
 * Immutable.
 *
 * @param file the file that was written, {@code <db-prefix>data.db}
 * @param owned how many addresses of the allocation range belong to this node
 * @param inUse how many addresses in use are in the file
 * @param leftOut addresses in use that are not in the file because another peer owns them, each with its identifier.
 *     Weave Net asks that peer for an address that it finds on an interface
 * @param outdated whether other peers may own or use addresses that the file gives to this node, because the agent had
 *     not yet heard from all of them. Weave Net allocates addresses without waiting for such a confirmation
 */
public record WeaveNetExport(Path file, long owned, int inUse, List<String> leftOut, boolean outdated) {
    private static final String FETCH_RING =
            "start the agent so that it fetches the ring from the other nodes, stop it, and try again";

    /** Copies the list. */
    public WeaveNetExport {
        leftOut = List.copyOf(leftOut);
    }

    /**
     * Writes the file from the journal of an agent that has stopped. The existing file is kept as
     * {@code data.db.before-hand-back} until the new one has replaced it.
     *
     * @param dbPrefix as given to the agent, and to Weave Net
     * @param self the agent's peer name, which Weave Net must also use, as it discards data of other peers
     * @throws IOException the message names the file and a remedy; Weave Net's file is either unchanged or the new one
     */
    public static WeaveNetExport write(String dbPrefix, PeerName self) throws IOException {
        return write(dbPrefix, Optional.of(self));
    }

    /**
     * Whether there is nothing to export, because an agent ran with this prefix and stopped before its first save, and
     * Weave Net never ran here. The journal's lock file tells such a prefix from a mistyped one.
     */
    public static boolean isUnnecessary(String dbPrefix) {
        JournalFiles journal = JournalFiles.ofJournal(dbPrefix);
        return Files.exists(journal.lock())
                && Files.notExists(journal.path())
                && Files.notExists(AgentFile.WEAVE_DATABASE.path(dbPrefix))
                && !AllocationStore.isInUse(dbPrefix);
    }

    /**
     * Like {@link #write}, for an agent that stops on a node where Weave Net has run and may start next.
     *
     * @return empty if Weave Net never ran here
     */
    public static Optional<WeaveNetExport> renew(String dbPrefix) throws IOException {
        return Files.exists(AgentFile.WEAVE_DATABASE.path(dbPrefix))
                        && Files.exists(JournalFiles.ofJournal(dbPrefix).path())
                ? Optional.of(write(dbPrefix, Optional.empty()))
                : Optional.empty();
    }

    private static WeaveNetExport write(String dbPrefix, Optional<PeerName> expected) throws IOException {
        JournalFiles data = new JournalFiles(AgentFile.WEAVE_DATABASE.path(dbPrefix));
        JournalFiles files = JournalFiles.ofJournal(dbPrefix);
        Path journal = files.path();
        if (!Files.exists(journal)) {
            String remedy =
                    Files.exists(files.lock()) ? FETCH_RING : "give the --db-prefix that the agent was started with";
            throw new IOException("cannot write " + data.path() + ": there is no " + journal + "; " + remedy);
        }
        try (AllocationStore store = AllocationStore.open(dbPrefix)) {
            AllocationStore.Loaded loaded = store.loaded();
            AllocatorSnapshot snapshot = requireOf(expected, loaded.content(), journal);
            long transaction =
                    Math.max(1, loaded.content().weaveNetTransaction().orElse(1));
            DataFile made =
                    WeaveNetDataWriter.make(snapshot, loaded.content().targets(), present(data.path()), transaction);
            data.replace(Predecessor.HANDED_BACK, to -> to.accept(made.octets()))
                    .close();
            Files.deleteIfExists(data.kept(Predecessor.HANDED_BACK));
            store.saveWeaveNetTransaction(transaction, () -> snapshot);
            return new WeaveNetExport(
                    data.path(),
                    snapshot.ring().shares().getOrDefault(snapshot.ring().self(), 0L),
                    made.addresses(),
                    made.leftOut(),
                    isOutdated(loaded, snapshot));
        } catch (AllocationsInUseException e) {
            throw new IOException(
                    "cannot write " + data.path() + ": " + e.holder() + " is running and has locked " + e.file()
                            + "; stop it and try again",
                    e);
        }
    }

    private static AllocatorSnapshot requireOf(Optional<PeerName> expected, SavedAllocations content, Path journal)
            throws IOException {
        AllocatorSnapshot snapshot = content.snapshot()
                .orElseThrow(() -> new IOException("cannot read the address ring in " + journal + "; " + FETCH_RING));
        PeerName self = snapshot.ring().self();
        if (!self.equals(expected.orElse(self))) {
            throw new IOException(journal + " belongs to peer " + self + ", not to " + expected.get()
                    + "; give the --name that the agent was started with");
        }
        return snapshot;
    }

    private static Optional<ByteBuffer> present(Path data) throws IOException {
        return Files.exists(data) ? Optional.of(ByteBuffer.wrap(Files.readAllBytes(data))) : Optional.empty();
    }

    private static boolean isOutdated(AllocationStore.Loaded loaded, AllocatorSnapshot snapshot) {
        return loaded.ringMayBeStale()
                || !snapshot.metadata().stale().isEmpty()
                || !snapshot.metadata().splitBrainPeers().isEmpty();
    }
}
