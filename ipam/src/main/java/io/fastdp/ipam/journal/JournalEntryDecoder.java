package io.fastdp.ipam.journal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fastdp.ipam.AddressAssignment;
import io.fastdp.ipam.AllocatorChange.AssignmentChanged;
import io.fastdp.ipam.AllocatorChange.AssignmentsCleared;
import io.fastdp.ipam.AllocatorChange.MetadataChanged;
import io.fastdp.ipam.AllocatorChange.RingChanged;
import io.fastdp.ipam.AllocatorMetadata;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.election.AcceptedValue;
import io.fastdp.ipam.election.Ballot;
import io.fastdp.ipam.election.NodeId;
import io.fastdp.ipam.election.PaxosClaims;
import io.fastdp.ipam.election.ProposalId;
import io.fastdp.ipam.journal.JournalWriter.ChangeWriter;
import io.fastdp.ipam.journal.SavedAllocations.MalformedSavedException;
import io.fastdp.ipam.journal.SavedChange.Allocation;
import io.fastdp.ipam.journal.SavedChange.TargetsChanged;
import io.fastdp.ipam.journal.SavedChange.WeaveNetDataImported;
import io.fastdp.ipam.ring.Ring;
import io.fastdp.ipam.ring.RingEntry;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decodes the journal entries that {@link JournalWriter.ChangeWriter} encodes. Any other input causes a
 * {@link MalformedSavedException}.
 */
final class JournalEntryDecoder {
    private static final int LAST_SHIFT = 63;

    private final ByteBuffer in;

    /** Reads from the buffer's position to its limit. */
    JournalEntryDecoder(ByteBuffer in) {
        this.in = in;
    }

    @FunctionalInterface
    private interface Element<T> {
        T read() throws MalformedSavedException;
    }

    /** All changes up to the end. */
    List<SavedChange> changes() throws MalformedSavedException {
        return guarded(() -> {
            List<SavedChange> changes = new ArrayList<>();
            while (in.hasRemaining()) {
                changes.add(change());
            }
            return changes;
        });
    }

    /** A number outside of changes. */
    long header() throws MalformedSavedException {
        return guarded(this::number);
    }

    private static <T> T guarded(Element<T> element) throws MalformedSavedException {
        try {
            return element.read();
        } catch (BufferUnderflowException e) {
            throw new MalformedSavedException("it extends past the end of its record", e);
        } catch (IllegalArgumentException e) {
            throw new MalformedSavedException("it is invalid: " + e.getMessage(), e);
        }
    }

    private SavedChange change() throws MalformedSavedException {
        long kind = number();
        return switch (Math.clamp(kind, 0, Integer.MAX_VALUE)) {
            case ChangeWriter.TARGETS -> new TargetsChanged(list(this::text));
            case ChangeWriter.WEAVE_NET_IMPORT -> new WeaveNetDataImported(number());
            case ChangeWriter.HOLDING -> new Allocation(new AssignmentChanged(text(), assignment()));
            case ChangeWriter.FORGOTTEN -> new Allocation(new AssignmentsCleared());
            case ChangeWriter.RING -> new Allocation(new RingChanged(ring()));
            case ChangeWriter.MEMORY -> new Allocation(new MetadataChanged(metadata(this::names, this::names)));
            case ChangeWriter.OLD_MEMORY -> new Allocation(new MetadataChanged(metadata(this::names, Set::of)));
            case ChangeWriter.OLDEST_MEMORY -> new Allocation(new MetadataChanged(metadata(Set::of, Set::of)));
            default -> throw new MalformedSavedException("change of unknown kind " + kind);
        };
    }

    private AddressAssignment assignment() throws MalformedSavedException {
        return new AddressAssignment(number() != 0, list(() -> new Cidr(Ipv4.ofLong(number()), small())));
    }

    private Ring ring() throws MalformedSavedException {
        Ring ring = new Ring(
                span(), name(), list(this::name), list(() -> new RingEntry(number(), name(), number(), number())));
        if (ring.check().isPresent()) {
            throw new MalformedSavedException("ring: " + ring.check().get());
        }
        return ring;
    }

    /** Older files lack the last fields: {@code later} and {@code last} read them or return their defaults. */
    private AllocatorMetadata metadata(Element<Set<PeerName>> later, Element<Set<PeerName>> last)
            throws MalformedSavedException {
        Optional<Ballot> ballot = number() == 0 ? Optional.empty() : Optional.of(ballot());
        return new AllocatorMetadata(
                ballot, list(this::span), names(), wanted(), names(), later.read(), later.read(), last.read());
    }

    private Set<PeerName> names() throws MalformedSavedException {
        return Set.copyOf(list(this::name));
    }

    private Map<Long, Set<PeerName>> wanted() throws MalformedSavedException {
        Map<Long, Set<PeerName>> wanted = new HashMap<>();
        int count = count();
        for (int i = 0; i < count; i++) {
            wanted.put(number(), names());
        }
        return wanted;
    }

    private Ballot ballot() throws MalformedSavedException {
        return new Ballot(
                node(), new PaxosClaims(proposal(), proposal(), new AcceptedValue(list(this::name), proposal())));
    }

    private ProposalId proposal() {
        return new ProposalId(number(), node());
    }

    private NodeId node() {
        return new NodeId(name(), PeerUid.of(number()));
    }

    private Span span() {
        return new Span(number(), number());
    }

    private PeerName name() {
        return PeerName.of(number());
    }

    private String text() throws MalformedSavedException {
        byte[] octets = new byte[count()];
        in.get(octets);
        return new String(octets, UTF_8);
    }

    private <T> List<T> list(Element<T> element) throws MalformedSavedException {
        int count = count();
        List<T> list = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            list.add(element.read());
        }
        return list;
    }

    /** Reads an element count. Each element needs at least one octet. */
    private int count() throws MalformedSavedException {
        long count = number();
        if (count < 0 || count > in.remaining()) {
            throw new MalformedSavedException(
                    Long.toUnsignedString(count) + " announced where " + in.remaining() + " octets are left");
        }
        return (int) count;
    }

    private int small() {
        return (int) Math.min(number() & Long.MAX_VALUE, Integer.MAX_VALUE);
    }

    private long number() {
        long number = 0;
        for (int shift = 0; shift <= LAST_SHIFT; shift += 7) {
            byte octet = in.get();
            number |= (long) (octet & 0x7f) << shift;
            if (octet >= 0) {
                return number;
            }
        }
        throw new IllegalArgumentException("a number of more than 64 bits");
    }
}
