package io.fastdp.dns;

import com.google.common.collect.Lists;
import io.fastdp.base.text.DomainNames;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.wire.GobReader;
import io.fastdp.mesh.wire.GobSlot;
import io.fastdp.mesh.wire.GobType;
import io.fastdp.mesh.wire.GobValue;
import io.fastdp.mesh.wire.GobWriter;
import io.fastdp.mesh.wire.ProtocolException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Encodes and decodes DNS entries for the gossip channel {@code nameserver}, in Weave Net's wire format (Go's gob).
 * Stateless.
 */
final class NameGossipCodec {
    /**
     * The maximum number of entries per message, which keeps it below the mesh's frame size limit even with the longest
     * strings.
     */
    private static final int MAX_ENTRIES_PER_MESSAGE = 10_000;

    private static final int MAX_STRING_LENGTH = 255;

    private static final GobType ENTRY = GobType.struct(
            "Entry",
            fields -> fields.field("ContainerID", GobType.STRING)
                    .field("Origin", GobType.UINT)
                    .field("Addr", GobType.UINT)
                    .field("Hostname", GobType.STRING)
                    .field("Version", GobType.INT)
                    .field("Tombstone", GobType.INT));
    private static final GobType MESSAGE = GobType.struct(
            "GossipData",
            fields -> fields.field("Timestamp", GobType.INT).field("Entries", GobType.slice("Entries", ENTRY)));

    /** The gob type id that Weave Net's router happens to assign to the first type. */
    private static final int FIRST_ID = 73;

    private NameGossipCodec() {}

    /** @param now Unix time in seconds */
    static List<byte[]> encode(Collection<NameEntry> entries, long now) {
        return Lists.partition(entries.stream().sorted(NameEntry.ORDER).toList(), MAX_ENTRIES_PER_MESSAGE).stream()
                .map(part -> GobWriter.openWithIdsFrom(FIRST_ID)
                        .write(
                                MESSAGE,
                                message -> message.struct(fields -> {
                                    fields.field("Timestamp").integer(now);
                                    fields.field("Entries").slice(part, NameGossipCodec::write);
                                }))
                        .toBytes())
                .toList();
    }

    private static void write(GobSlot slot, NameEntry entry) {
        slot.struct(fields -> {
            fields.field("ContainerID").text(entry.container());
            fields.field("Origin").unsigned(entry.origin().value());
            fields.field("Addr").unsigned(Ipv4.toLong(entry.address()));
            fields.field("Hostname").text(entry.hostname());
            fields.field("Version").integer(entry.version());
            fields.field("Tombstone").integer(entry.tombstone());
        });
    }

    /** Decodes a message, skipping entries whose name, peer, address or container id is invalid. */
    static List<NameEntry> decode(byte[] payload) throws ProtocolException {
        List<NameEntry> entries = new ArrayList<>();
        GobReader.of(payload).next("names").asStruct((name, value) -> {
            if (name.equals("Entries")) {
                value.asSlice(element -> {
                    Fields read = new Fields();
                    element.asStruct(read::read);
                    read.entry().ifPresent(entries::add);
                });
            }
        });
        return entries;
    }

    /** The fields of one entry, collected during decoding. */
    private static final class Fields {
        private String container = "";
        private String hostname = "";
        private long origin;
        private long address;
        private long version;
        private long tombstone;

        void read(String name, GobValue value) throws ProtocolException {
            switch (name) {
                case "ContainerID" -> container = value.asString();
                case "Origin" -> origin = value.asUint();
                case "Addr" -> address = value.asUint();
                case "Hostname" -> hostname = value.asString();
                case "Version" -> version = value.asInt();
                case "Tombstone" -> tombstone = value.asInt();
                default -> value.skip();
            }
        }

        Optional<NameEntry> entry() {
            boolean fits = origin >>> (Byte.SIZE * PeerName.LENGTH) == 0
                    && address >>> Integer.SIZE == 0
                    && container.length() <= MAX_STRING_LENGTH;
            return fits && DomainNames.isValid(hostname)
                    ? Optional.of(new NameEntry(
                            hostname, PeerName.of(origin), container, Ipv4.ofLong(address), version, tombstone))
                    : Optional.empty();
        }
    }
}
