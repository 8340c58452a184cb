package io.fastdp.base.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Bytes;
import io.fastdp.base.file.PatchedFile.Patch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a {@link StateFile} whose content is JSON with long lists. The amortized cost of saving a change does not depend on
 * their length. Not thread-safe.
 *
 * <p>In a large file, each list ends with white space. A new element overwrites some of it, and a removed element is
 * overwritten with white space. The file is written whole when a list has no room left. It is always ordinary JSON.
 *
 * @param <K> identifies an element among those of all lists
 * @param <V> an immutable element
 */
public final class JsonListFile<K, V> {
    /** Below this many bytes, a patch saves no time, so the lists get no room. */
    private static final int MIN_PATCHED = 16 << 10;

    /** The room of each list is this fraction of the size of all lists. */
    private static final int ROOM_DIVISOR = 4;

    private static final byte SPACE = ' ';
    private static final byte COMMA = ',';
    private static final Logger LOG = LoggerFactory.getLogger(JsonListFile.class);

    private final StateFile file;
    private final ToIntFunction<V> listOf;
    private final Function<V, byte[]> encoder;
    private final List<Elements> lists;
    private List<String> writtenFrame = List.of();

    /** Null while the offsets are not those of the file. */
    private @Nullable PatchedFile patched;

    /** An element. Its offset is that of its separator, which is a space for the first element of a list. */
    private record Slot<V>(V value, int offset) {}

    /** One list, in the order of the file. */
    private final class Elements {
        private final Map<K, Slot<V>> slots = new LinkedHashMap<>();
        private int end;
        private int limit;

        void add(K key, V value, List<Patch> patches) {
            if (patched != null) {
                byte[] text = text(value, slots.isEmpty());
                patches.add(new Patch(end, spaces(text.length), text));
                slots.put(key, new Slot<>(value, end));
                end += text.length;
                if (end > limit) {
                    patched = null;
                }
            } else {
                slots.put(key, new Slot<>(value, 0));
            }
        }

        void remove(K key, List<Patch> patches) {
            boolean isFirst =
                    !slots.isEmpty() && slots.keySet().iterator().next().equals(key);
            Slot<V> slot = slots.remove(key);
            if (slot != null && patched != null) {
                byte[] text = text(slot.value(), isFirst);
                patches.add(new Patch(slot.offset(), text, spaces(text.length)));
                if (isFirst && !slots.isEmpty()) {
                    patches.add(new Patch(slots.values().iterator().next().offset(), new byte[] {COMMA}, spaces(1)));
                }
            }
        }

        /** Returns the text of all elements. Their offsets are relative to it. */
        byte[] pack() {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            slots.replaceAll((key, slot) -> {
                int offset = out.size();
                out.writeBytes(text(slot.value(), offset == 0));
                return new Slot<>(slot.value(), offset);
            });
            return out.toByteArray();
        }

        void place(int start, int size, int room) {
            slots.replaceAll((key, slot) -> new Slot<>(slot.value(), start + slot.offset()));
            end = start + size;
            limit = end + room;
        }
    }

    /**
     * Starts with empty lists, whatever the file holds.
     *
     * @param listOf returns the number of an element's list, from 0
     * @param encoder returns an element as JSON, and must always return the same bytes for it
     */
    public JsonListFile(StateFile file, int lists, ToIntFunction<V> listOf, Function<V, byte[]> encoder) {
        this.file = file;
        this.listOf = listOf;
        this.encoder = encoder;
        this.lists = Stream.generate(Elements::new).limit(lists).toList();
    }

    /**
     * Applies changes, and saves the result durably.
     *
     * @param frame the text before, between and after the elements of the lists, including their brackets
     * @param changes the new element of each key; empty to remove it
     * @throws IOException if the disk is full, read-only or broken. The file is unchanged, and the next call saves these
     *     changes too.
     */
    public void save(List<String> frame, Map<K, Optional<V>> changes) throws IOException {
        List<Patch> patches = new ArrayList<>();
        changes.forEach((key, value) -> {
            lists.forEach(list -> list.remove(key, patches));
            value.ifPresent(it -> lists.get(listOf.applyAsInt(it)).add(key, it, patches));
        });
        if (patched != null && frame.equals(writtenFrame)) {
            try {
                patched.apply(patches);
                return;
            } catch (IOException | UnsupportedOperationException e) {
                LOG.debug("Cannot patch {}, so it is written whole: {}", file.path(), e.toString());
            }
        }
        writeWhole(frame);
    }

    private void writeWhole(List<String> frame) throws IOException {
        patched = null;
        List<byte[]> packed = lists.stream().map(Elements::pack).toList();
        int size = packed.stream().mapToInt(each -> each.length).sum();
        int room = size < MIN_PATCHED ? 0 : size / ROOM_DIVISOR;
        List<byte[]> parts = new ArrayList<>();
        for (int i = 0; i < lists.size(); i++) {
            parts.add(frame.get(i).getBytes(UTF_8));
            lists.get(i).place(parts.stream().mapToInt(each -> each.length).sum(), packed.get(i).length, room);
            parts.add(packed.get(i));
            parts.add(spaces(room));
        }
        parts.add(frame.get(lists.size()).getBytes(UTF_8));
        PatchedFile written = new PatchedFile(file, parts.toArray(byte[][]::new));
        patched = room == 0 ? null : written;
        writtenFrame = frame;
    }

    private byte[] text(V value, boolean isFirst) {
        return Bytes.concat(new byte[] {isFirst ? SPACE : COMMA}, encoder.apply(value));
    }

    private static byte[] spaces(int count) {
        byte[] spaces = new byte[count];
        Arrays.fill(spaces, SPACE);
        return spaces;
    }
}
