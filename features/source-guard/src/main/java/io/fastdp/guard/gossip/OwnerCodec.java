package io.fastdp.guard.gossip;

import com.google.common.base.Preconditions;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.fastdp.guard.owner.Address;
import io.fastdp.guard.owner.RankedAddresses;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.wire.ProtocolException;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Encodes and decodes the payloads of the channel {@code fastdp-owners}, as docs/develop/protocol.md describes them. Stateless. */
public final class OwnerCodec {
    /** The maximum number of addresses of one node. A bridge has at most 1024 ports. */
    static final int MAX_ADDRESSES = 32_768;

    private static final byte FORMAT_VERSION = 1;

    /** The size from which a further payload begins. */
    private static final int PAYLOAD_SIZE = 64 * 1024;

    /** Far in the future, but low enough that every rank can be exceeded. */
    private static final long MAX_RANK = 1L << 62;

    private OwnerCodec() {}

    static List<byte[]> encode(Iterable<OwnerUpdate> updates) {
        List<byte[]> payloads = new ArrayList<>();
        Iterator<OwnerUpdate> rest = updates.iterator();
        while (rest.hasNext()) {
            ByteArrayOutputStream payload = new ByteArrayOutputStream();
            ByteArrayDataOutput out = ByteStreams.newDataOutput(payload);
            out.writeByte(FORMAT_VERSION);
            while (rest.hasNext() && payload.size() < PAYLOAD_SIZE) {
                OwnerUpdate update = rest.next();
                out.write(update.node().toBytes());
                out.writeLong(update.version());
                out.writeLong(update.base());
                writeRanks(update.ranks(), out);
            }
            payloads.add(payload.toByteArray());
        }
        return payloads;
    }

    /** Returns nothing for a payload of an unknown format version. */
    static List<OwnerUpdate> decode(byte[] payload) throws ProtocolException {
        ByteBuffer in = ByteBuffer.wrap(payload);
        List<OwnerUpdate> updates = new ArrayList<>();
        if (!in.hasRemaining() || in.get() != FORMAT_VERSION) {
            return updates;
        }
        try {
            while (in.hasRemaining()) {
                byte[] name = new byte[PeerName.LENGTH];
                in.get(name);
                updates.add(new OwnerUpdate(PeerName.ofBytes(name), in.getLong(), in.getLong(), readRanks(in)));
            }
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new ProtocolException("the list of owned addresses is malformed at offset " + in.position() + ": "
                    + Objects.requireNonNullElse(e.getMessage(), "it is truncated"));
        }
        return updates;
    }

    /** Writes a list of addresses with their ranks. */
    public static void writeRanks(Map<Address, Long> ranks, ByteArrayDataOutput out) {
        out.writeInt(ranks.size());
        ranks.forEach((address, rank) -> writeRank(address, rank, out));
    }

    /** The same without a copy. */
    public static void writeRanks(RankedAddresses ranks, ByteArrayDataOutput out) {
        out.writeInt(ranks.size());
        ranks.forEach((address, rank) -> writeRank(address, rank, out));
    }

    private static void writeRank(Address address, long rank, ByteArrayDataOutput out) {
        out.writeByte(address.kind().length());
        out.write(address.octets());
        out.writeLong(rank);
    }

    /**
     * Reads what {@link #writeRanks} wrote.
     *
     * @throws BufferUnderflowException if the list is truncated
     * @throws IllegalArgumentException if it has an invalid length or rank
     */
    public static Map<Address, Long> readRanks(ByteBuffer in) {
        int count = in.getInt();
        Preconditions.checkArgument(count >= 0 && count <= MAX_ADDRESSES, "a node cannot have %s addresses", count);
        Map<Address, Long> ranks = new HashMap<>();
        for (int i = 0; i < count; i++) {
            byte[] octets = new byte[Byte.toUnsignedInt(in.get())];
            long rank = in.get(octets).getLong();
            Preconditions.checkArgument(rank <= MAX_RANK, "the rank %s is too high", rank);
            ranks.put(Address.of(octets), rank);
        }
        return ranks;
    }
}
