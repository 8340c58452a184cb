package io.fastdp.flows.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.ImmutableList;
import com.google.common.io.ByteStreams;
import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonFieldException;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.explain.Port;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.RandomAccess;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * A copy of one node's history, with its binary format (docs/develop/protocol.md). Immutable.
 *
 * @param workloads all workloads that the node knows. Those without rows are included, so that a suggested policy does
 *     not select them by accident.
 * @param running those that have a pod on the node now
 */
public record NodeHistory(Header header, List<FlowEnd> workloads, Set<FlowEnd> running, List<FlowRow> rows) {
    private static final int VERSION = 1;
    private static final ImmutableList<FlowRow.SeenBy> SEEN_BY = ImmutableList.copyOf(FlowRow.SeenBy.values());
    private static final String RUNNING = "running";
    private static final String REFUSAL = "refusal";
    /** The encoded size of a row. */
    public static final int ROW_BYTES = 25;

    private static final int MAX_ENDS = 65_535;
    private static final int MAX_INFLATED_BYTES = 48 << 20;

    /**
     * The period and the networks that the rows cover.
     *
     * @param networks the containers' address ranges
     * @param gaps what the rows lack, by the code of its {@link Gap}
     */
    public record Header(Instant from, Instant until, List<IpPrefix> networks, Map<String, Tally> gaps)
            implements JsonRecord {}

    /** An entry of the format's table of ends. The entry of a blocked row's source also holds the row's refusal. */
    private record Entry(FlowEnd end, Optional<Refusal> refusal) {
        static Entry of(FlowEnd end) {
            return new Entry(end, Optional.empty());
        }

        static Entry sourceOf(FlowRow row) {
            return new Entry(row.flow().source(), row.refusal());
        }

        JsonField toJson(boolean isRunning) {
            JsonField json = JsonField.root(JsonWriter.outline(end, false));
            json = isRunning ? json.with(RUNNING, true) : json;
            return refusal.isPresent() ? json.with(REFUSAL, refusal.get()) : json;
        }
    }

    public NodeHistory(Header header, List<FlowEnd> workloads, List<FlowRow> rows) {
        this(header, workloads, Set.of(), rows);
    }

    /** Writes what follows the history in a file. */
    public interface Trailer {
        void write(DataOutput out) throws IOException;
    }

    public byte[] encode() {
        return encode(out -> {});
    }

    public byte[] encode(Trailer trailer) {
        Map<Entry, Integer> ends = new LinkedHashMap<>();
        ToIntFunction<Entry> index = entry -> ends.computeIfAbsent(entry, any -> ends.size());
        workloads.forEach(each -> ends.putIfAbsent(Entry.of(each), ends.size()));
        ByteBuffer table = ByteBuffer.allocate(rows.size() * ROW_BYTES);
        rows.forEach(row -> write(row, index, table));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        try (var out = new DataOutputStream(new BufferedOutputStream(new DeflaterOutputStream(bytes, deflater)))) {
            out.writeByte(VERSION);
            writeJson(header, out);
            out.writeInt(ends.size());
            for (Entry each : ends.keySet()) {
                out.writeUTF(JsonWriter.compact(
                        each.toJson(running.contains(each.end())).value()));
            }
            out.writeInt(rows.size());
            out.write(table.array());
            trailer.write(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            deflater.end();
        }
        return bytes.toByteArray();
    }

    private static void write(FlowRow row, ToIntFunction<Entry> index, ByteBuffer out) {
        out.putShort((short) index.applyAsInt(Entry.sourceOf(row)))
                .putShort((short) index.applyAsInt(Entry.of(row.flow().destination())))
                .put((byte) row.flow().port().protocol())
                .putShort((short) row.flow().port().port())
                .put((byte) (row.isBlocked() ? 1 : 0))
                .put((byte) SEEN_BY.indexOf(row.seenBy()))
                .putLong(row.tally().count())
                .putInt((int) row.tally().first())
                .putInt((int) row.tally().last());
    }

    /** Returns a stream of the decompressed bytes. {@link #read} consumes the history, and leaves the trailer in it. */
    public static DataInputStream open(byte[] encoded) {
        return new DataInputStream(new BufferedInputStream(
                ByteStreams.limit(new InflaterInputStream(new ByteArrayInputStream(encoded)), MAX_INFLATED_BYTES)));
    }

    public static NodeHistory decode(byte[] encoded) throws IOException {
        return new Decoder().decode(encoded);
    }

    public static NodeHistory decode(byte[] encoded, int maxInflatedBytes) throws IOException {
        try (var in = new DataInputStream(ByteStreams.limit(open(encoded), maxInflatedBytes))) {
            return read(in);
        }
    }

    public static NodeHistory read(DataInput in) throws IOException {
        return new Decoder().read(in);
    }

    /** Decodes the histories of many nodes. Those share most of their ends, so it parses each end once. Not thread-safe. */
    public static final class Decoder {
        private final Map<String, Parsed> known = new HashMap<>();

        private record Parsed(Entry entry, boolean isRunning) {}

        /** The rows of the result stay encoded, and each access decodes one. */
        public NodeHistory decode(byte[] encoded) throws IOException {
            try (DataInputStream in = open(encoded)) {
                return read(in);
            }
        }

        private NodeHistory read(DataInput in) throws IOException {
            try {
                int version = in.readUnsignedByte();
                if (version != VERSION) {
                    throw new IOException("its format " + version + " is that of a later release");
                }
                Header header = readJson(in, Header.class);
                List<Entry> ends = new ArrayList<>();
                Set<FlowEnd> running = new HashSet<>();
                for (int left = Objects.checkIndex(in.readInt(), MAX_ENDS + 1); left > 0; left--) {
                    Parsed parsed = readEnd(in);
                    ends.add(parsed.entry());
                    if (parsed.isRunning()) {
                        running.add(parsed.entry().end());
                    }
                }
                byte[] table = new byte[Objects.checkIndex(in.readInt(), FlowHistory.MAX_ROWS + 1) * ROW_BYTES];
                in.readFully(table);
                return new NodeHistory(
                        header,
                        ends.stream()
                                .map(Entry::end)
                                .filter(FlowEnd::isWorkload)
                                .toList(),
                        running,
                        new EncodedRows(ByteBuffer.wrap(table), ends));
            } catch (EOFException | IndexOutOfBoundsException e) {
                throw new IOException("it is truncated or too large, or a number in it is out of range", e);
            } catch (JsonFieldException e) {
                throw new IOException(e.getMessage(), e);
            }
        }

        private Parsed readEnd(DataInput in) throws IOException {
            String text = in.readUTF();
            Parsed parsed = known.get(text);
            if (parsed == null) {
                JsonField json = JsonField.parse(text);
                FlowEnd end = json.as(FlowEnd.class).shared();
                parsed = new Parsed(
                        new Entry(end, json.get(REFUSAL).optional(it -> it.as(Refusal.class))), json.has(RUNNING));
                if (known.size() < MAX_ENDS) {
                    known.put(text, parsed);
                }
            }
            return parsed;
        }
    }

    /** A view of the format's table of rows, which takes a fifth of the memory of their objects. Immutable. */
    private static final class EncodedRows extends AbstractList<FlowRow> implements RandomAccess {
        private static final int SEEN_BY_OFFSET = 8;

        private final ByteBuffer table;
        private final List<Entry> ends;

        /** @throws IndexOutOfBoundsException if a row is invalid */
        EncodedRows(ByteBuffer table, List<Entry> ends) {
            this.table = table;
            this.ends = ends;
            for (int at = 0; at < table.limit(); at += ROW_BYTES) {
                Objects.checkIndex(Math.max(table.getChar(at), table.getChar(at + 2)), ends.size());
                Objects.checkIndex(table.get(at + SEEN_BY_OFFSET), SEEN_BY.size());
            }
        }

        @Override
        public FlowRow get(int index) {
            ByteBuffer in = table.slice(index * ROW_BYTES, ROW_BYTES);
            Entry source = ends.get(in.getChar());
            return new FlowRow(
                    new RecordedFlow(
                            source.end(),
                            ends.get(in.getChar()).end(),
                            new Port(Byte.toUnsignedInt(in.get()), in.getChar())),
                    in.get() != 0,
                    SEEN_BY.get(in.get()),
                    new Tally(
                            Math.max(0, in.getLong()),
                            Integer.toUnsignedLong(in.getInt()),
                            Integer.toUnsignedLong(in.getInt())),
                    source.refusal());
        }

        @Override
        public int size() {
            return table.limit() / ROW_BYTES;
        }
    }

    public static void writeJson(JsonRecord value, DataOutput out) throws IOException {
        out.writeUTF(JsonWriter.compact(value));
    }

    public static <T extends JsonRecord> T readJson(DataInput in, Class<T> type) throws IOException {
        return Json.read(in.readUTF().getBytes(UTF_8), type);
    }
}
