package io.fastdp.ipam.journal;

import io.fastdp.ipam.AddressAssignment;
import io.fastdp.ipam.AddressAssignments;
import io.fastdp.ipam.AllocatorSnapshot;
import io.fastdp.ipam.bolt.BoltFile;
import io.fastdp.ipam.bolt.BoltFile.MalformedBoltException;
import io.fastdp.ipam.gossip.WeaveNetDataCodec;
import io.fastdp.ipam.journal.SavedAllocations.MalformedSavedException;
import io.fastdp.ipam.ring.Ring;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.wire.ProtocolException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Parses Weave Net's data file, {@code <db-prefix>data.db}, a BoltDB file with one bucket and a few keys. Stateless.
 */
public final class WeaveNetDataFile {
    static final String BUCKET = "top";
    static final String VERSION = "version";
    static final String PEER_NAME = "peername";
    static final String RING = "ring";
    static final String OWNED_ADDRESSES = "ownedAddresses";
    static final String TARGETS = "directPeers";
    static final String RECLAIM_FLAG = "flag:peer-reclaim";
    static final int MAJOR_VERSION = 1;

    private static final int VERSION_OCTETS = 2;

    private final BoltFile file;
    private final Consumer<String> leftOut;

    private WeaveNetDataFile(BoltFile file, Consumer<String> leftOut) {
        this.file = file;
        this.leftOut = leftOut;
    }

    /**
     * Reads the state that Weave Net saved.
     *
     * @param octets the whole file, which must not change meanwhile
     * @param leftOut receives each address that is skipped because another identifier has it too
     */
    public static SavedAllocations read(ByteBuffer octets, Consumer<String> leftOut) throws MalformedSavedException {
        try {
            return new WeaveNetDataFile(BoltFile.open(octets), leftOut).content();
        } catch (MalformedBoltException | ProtocolException e) {
            throw new MalformedSavedException("Weave Net's data file: " + e.getMessage(), e);
        }
    }

    /**
     * The peer name in the file; empty if there is none or the file is damaged. {@link #read} reports damage.
     *
     * @param octets the whole file, which must not change meanwhile
     */
    public static Optional<PeerName> peerName(ByteBuffer octets) {
        try {
            Optional<byte[]> name = new WeaveNetDataFile(BoltFile.open(octets), ignored -> {}).value(PEER_NAME);
            return name.isPresent() ? Optional.of(WeaveNetDataCodec.peerName(name.get())) : Optional.empty();
        } catch (MalformedBoltException | ProtocolException e) {
            return Optional.empty();
        }
    }

    /**
     * The peer-reclaim flag that Weave Net sets on Kubernetes, still encoded; empty if it is not set or the file is
     * corrupt.
     */
    static Optional<byte[]> reclaimFlag(ByteBuffer octets) {
        try {
            return new WeaveNetDataFile(BoltFile.open(octets), ignored -> {}).value(RECLAIM_FLAG);
        } catch (MalformedBoltException e) {
            return Optional.empty();
        }
    }

    private SavedAllocations content() throws MalformedSavedException, MalformedBoltException, ProtocolException {
        Optional<byte[]> version = value(VERSION);
        if (version.isPresent() && (version.get().length != VERSION_OCTETS || version.get()[0] != MAJOR_VERSION)) {
            throw new MalformedSavedException(
                    "mismatched version " + HexFormat.of().formatHex(version.get()));
        }
        Optional<byte[]> targets = value(TARGETS);
        return new SavedAllocations(
                snapshot(),
                targets.isPresent() ? WeaveNetDataCodec.texts(targets.get()) : List.of(),
                OptionalLong.of(file.transaction()));
    }

    /** Without the peer name or the ring, neither fastdp nor Weave Net can use the rest. */
    private Optional<AllocatorSnapshot> snapshot()
            throws MalformedSavedException, MalformedBoltException, ProtocolException {
        Optional<byte[]> name = value(PEER_NAME);
        Optional<byte[]> stored = value(RING);
        if (name.isEmpty() || stored.isEmpty()) {
            return Optional.empty();
        }
        PeerName holder = WeaveNetDataCodec.peerName(name.get());
        Ring ring = WeaveNetDataCodec.ring(stored.get()).heldBy(holder);
        if (ring.check().isPresent()) {
            throw new MalformedSavedException("stored ring: " + ring.check().get());
        }
        return Optional.of(AllocatorSnapshot.of(ring, AddressAssignments.of(assignments(), leftOut)));
    }

    private SortedMap<String, AddressAssignment> assignments() throws MalformedBoltException, ProtocolException {
        SortedMap<String, AddressAssignment> assignments = new TreeMap<>();
        Optional<byte[]> owned = value(OWNED_ADDRESSES);
        if (owned.isPresent()) {
            WeaveNetDataCodec.ownedAddresses(owned.get()).forEach((identifier, has) -> {
                if (!has.addresses().isEmpty()) {
                    assignments.put(identifier, new AddressAssignment(has.container(), has.addresses()));
                }
            });
        }
        return assignments;
    }

    private Optional<byte[]> value(String key) throws MalformedBoltException {
        return file.value(BUCKET, key).map(view -> {
            byte[] octets = new byte[view.remaining()];
            view.get(octets);
            return octets;
        });
    }
}
