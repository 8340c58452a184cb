package io.fastdp.guard;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Preconditions;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import com.google.common.primitives.Ints;
import io.fastdp.base.file.StateFile;
import io.fastdp.guard.gossip.OwnerCodec;
import io.fastdp.guard.owner.PortAllocation;
import io.fastdp.guard.owner.RankedAddresses;
import io.fastdp.netlink.route.LinkIndex;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The content of the file {@code owners}. Immutable.
 *
 * <p>The file has the format version (one octet), the boot id, the number of ports, the ports, and then gossip payloads up
 * to its end. A port has its index, name, rank and addresses. Texts and payloads begin with their length, in four octets.
 *
 * @param bootId the boot in which the ports existed
 * @param gossip the announcements of all nodes, so that their addresses are guarded before the mesh has connected
 */
record SavedOwners(String bootId, List<PortAllocation> ports, List<byte[]> gossip) {
    static final SavedOwners NONE = new SavedOwners("", List.of(), List.of());

    private static final byte FORMAT_VERSION = 1;

    /** Returns the content in parts, because joining the payloads of a large cluster would enlarge the heap. */
    byte[][] encode() {
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        out.writeByte(FORMAT_VERSION);
        write(bootId.getBytes(UTF_8), out);
        out.writeInt(ports.size());
        for (PortAllocation each : ports) {
            out.writeInt(each.port().value());
            write(each.name().getBytes(UTF_8), out);
            out.writeLong(each.rank());
            OwnerCodec.writeRanks(each.addresses(), out);
        }
        return Stream.concat(
                        Stream.of(out.toByteArray()),
                        gossip.stream().flatMap(payload -> Stream.of(Ints.toByteArray(payload.length), payload)))
                .toArray(byte[][]::new);
    }

    /** Returns what the last agent saved. A damaged file is moved aside. */
    static SavedOwners load(StateFile file) {
        return file.read(SavedOwners::decode).orElse(NONE);
    }

    static SavedOwners decode(byte[] content) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(content);
        try {
            Preconditions.checkArgument(in.get() == FORMAT_VERSION, "its format version is unknown");
            String bootId = new String(read(in), UTF_8);
            List<PortAllocation> ports = new ArrayList<>();
            for (int left = in.getInt(); left > 0; left--) {
                ports.add(new PortAllocation(
                        new LinkIndex(in.getInt()),
                        new String(read(in), UTF_8),
                        in.getLong(),
                        RankedAddresses.EMPTY.with(OwnerCodec.readRanks(in))));
            }
            List<byte[]> gossip = new ArrayList<>();
            while (in.hasRemaining()) {
                gossip.add(read(in));
            }
            return new SavedOwners(bootId, ports, gossip);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new IOException(Objects.requireNonNullElse(e.getMessage(), "it is truncated"), e);
        }
    }

    private static void write(byte[] octets, ByteArrayDataOutput out) {
        out.writeInt(octets.length);
        out.write(octets);
    }

    private static byte[] read(ByteBuffer in) {
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] octets = new byte[length];
        in.get(octets);
        return octets;
    }
}
