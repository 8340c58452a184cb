package io.fastdp.ipam.journal;

import io.fastdp.ipam.AddressAssignment;
import io.fastdp.ipam.AddressAssignments;
import io.fastdp.ipam.AllocatorSnapshot;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.bolt.BoltWriter;
import io.fastdp.ipam.gossip.WeaveNetDataCodec;
import io.fastdp.ipam.gossip.WeaveNetDataCodec.Owned;
import io.fastdp.ipam.ring.Ring;
import io.fastdp.mesh.peer.PeerName;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Converts the IP allocator's state into a Weave Net data file, for a rollback to Weave Net. It omits addresses in use
 * that lie in the ranges of other peers: Weave Net would load them without asking those peers, which might then
 * allocate them again. Instead, Weave Net requests such an address at startup if it finds the address on an interface.
 */
public final class WeaveNetDataWriter {
    /** Weave Net records all addresses of a container under its id, whichever interface or network has them. */
    private static final Pattern OF_CONTAINER = Pattern.compile("^([0-9a-f]{64}|[0-9a-f]{8}-[0-9a-f-]{27})[:@].*$");

    private final Ring ring;
    private final Map<String, Owned> owned = new TreeMap<>();
    private final TreeSet<Long> used = new TreeSet<>();
    private final List<String> leftOut = new ArrayList<>();

    private WeaveNetDataWriter(AllocatorSnapshot snapshot) {
        this.ring = snapshot.ring();
        snapshot.assignments().asMap().forEach(this::add);
    }

    /**
     * A new data file.
     *
     * @param octets all of it
     * @param addresses how many addresses in use are in it
     * @param leftOut each address in use that is not in it, with its identifier and owner
     */
    public record DataFile(ByteBuffer octets, int addresses, List<String> leftOut) {
        /** Copies the list. */
        public DataFile {
            leftOut = List.copyOf(leftOut);
        }
    }

    /**
     * Makes a file.
     *
     * @param snapshot its ring's holder is the peer that Weave Net must run as
     * @param targets where to connect to
     * @param before the file that is replaced, whose flags stay; one that cannot be read has none
     * @param transaction the number of the file's last transaction, at least 1
     */
    public static DataFile make(
            AllocatorSnapshot snapshot, List<String> targets, Optional<ByteBuffer> before, long transaction) {
        WeaveNetDataWriter writer = new WeaveNetDataWriter(snapshot);
        Map<String, byte[]> values = new HashMap<>();
        values.put(WeaveNetDataFile.VERSION, new byte[] {WeaveNetDataFile.MAJOR_VERSION, 0});
        values.put(
                WeaveNetDataFile.PEER_NAME,
                WeaveNetDataCodec.encodePeerName(snapshot.ring().self()));
        values.put(WeaveNetDataFile.RING, WeaveNetDataCodec.encodeRing(writer.ring.reportFree(writer::freeIn)));
        values.put(WeaveNetDataFile.OWNED_ADDRESSES, WeaveNetDataCodec.encodeOwnedAddresses(writer.owned));
        values.put(WeaveNetDataFile.TARGETS, WeaveNetDataCodec.encodeTexts(targets));
        before.flatMap(WeaveNetDataFile::reclaimFlag)
                .ifPresent(flag -> values.put(WeaveNetDataFile.RECLAIM_FLAG, flag));
        ByteBuffer octets = BoltWriter.write(Map.of(WeaveNetDataFile.BUCKET, values), transaction);
        return new DataFile(octets, writer.used.size(), writer.leftOut);
    }

    private void add(String identifier, AddressAssignment has) {
        if (identifier.equals(AddressAssignments.PROBE)) {
            return; // Weave Net has no direct routing, and would never release this address.
        }
        List<Cidr> kept = new ArrayList<>();
        for (Cidr address : has.addresses()) {
            long number = Ipv4.toLong(address.address());
            Optional<PeerName> owner = ring.ownerOf(number);
            if (ring.universe().contains(number) && !owner.equals(Optional.of(ring.self()))) {
                leftOut.add(address + " of " + identifier + ": "
                        + owner.map(peer -> peer + " owns it").orElse("the range is not divided yet"));
            } else {
                kept.add(address);
                used.add(number);
            }
        }
        if (!kept.isEmpty()) {
            owned.merge(
                    OF_CONTAINER.matcher(identifier).replaceFirst("$1"),
                    new Owned(has.container(), kept),
                    WeaveNetDataWriter::both);
        }
    }

    private static Owned both(Owned one, Owned other) {
        List<Cidr> addresses = new ArrayList<>(one.addresses());
        addresses.addAll(other.addresses());
        return new Owned(one.container() || other.container(), addresses);
    }

    private long freeIn(Span span) {
        return span.size() - used.subSet(span.start(), span.end()).size();
    }
}
