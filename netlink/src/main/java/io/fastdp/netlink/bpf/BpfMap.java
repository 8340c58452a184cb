package io.fastdp.netlink.bpf;

import static io.fastdp.netlink.bpf.BpfCall.DATA;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.LibC;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** An eBPF map. It exists as long as this object is open or a program uses it. Thread-safe. */
public final class BpfMap implements Closeable {
    /** {@code BPF_MAP_TYPE_PERCPU_HASH}, {@code _PERCPU_ARRAY} and {@code _LRU_PERCPU_HASH}. */
    private static final Set<Integer> PER_CPU = Set.of(5, 6, 10);

    private static final Path POSSIBLE_CPUS = Path.of("/sys/devices/system/cpu/possible");
    private static final int INFO_BYTES = 48;

    private final Definition definition;
    private final int valueOffset;
    private final int valueBytes;
    private final BpfCall call;
    private int fd;

    /**
     * The kind and the size of a map.
     *
     * @param name the kernel keeps its first 15 characters
     * @param type {@code enum bpf_map_type}
     */
    public record Definition(String name, int type, int keyBytes, int valueBytes, int entries) {}

    private BpfMap(int fd, Definition definition, int valueBytes) {
        this.fd = fd;
        this.definition = definition;
        this.valueOffset = DATA + definition.keyBytes();
        this.valueBytes = valueBytes;
        this.call = new BpfCall(definition.keyBytes() + Math.max(valueBytes, definition.keyBytes()));
    }

    /** Creates a map. An array begins with zeros. */
    public static BpfMap create(Definition map) throws NetlinkException {
        int valueBytes = valueBytes(map);
        int fd = new BpfCall(0)
                .u32(0, map.type())
                .u32(4, map.keyBytes())
                .u32(8, map.valueBytes())
                .u32(12, map.entries())
                .name(28, map.name())
                .run(BpfCall.MAP_CREATE, "create eBPF map " + map.name());
        return new BpfMap(fd, map, valueBytes);
    }

    static BpfMap open(int id) throws NetlinkException {
        BpfCall call = new BpfCall(INFO_BYTES);
        int fd = call.u32(0, id).run(BpfCall.MAP_GET_FD_BY_ID, "open eBPF map " + id);
        return NetlinkCalls.closingOnFailure(() -> LibC.close(fd), () -> {
            call.describe(fd, INFO_BYTES);
            ByteBuffer info = call.memory;
            Definition map = new Definition(
                    call.text(DATA + 24),
                    info.getInt(DATA),
                    info.getInt(DATA + 8),
                    info.getInt(DATA + 12),
                    info.getInt(DATA + 16));
            return new BpfMap(fd, map, valueBytes(map));
        });
    }

    private static int valueBytes(Definition map) throws NetlinkException {
        if (!PER_CPU.contains(map.type())) {
            return map.valueBytes();
        }
        try {
            String ranges = Files.readString(POSSIBLE_CPUS).strip();
            int last =
                    Integer.parseInt(ranges.substring(Math.max(ranges.lastIndexOf('-'), ranges.lastIndexOf(',')) + 1));
            return (last + 1) * ((map.valueBytes() + Long.BYTES - 1) / Long.BYTES * Long.BYTES);
        } catch (IOException | NumberFormatException e) {
            throw new NetlinkException("read " + POSSIBLE_CPUS, Errno.EIO, e);
        }
    }

    public Definition definition() {
        return definition;
    }

    /** The file descriptor, by which a program's instructions refer to the map. */
    public synchronized int descriptor() {
        return fd;
    }

    /** The value of a key, in native byte order. A per-CPU map has one for each CPU, each padded to 8 bytes. */
    public synchronized Optional<ByteBuffer> get(byte[] key) throws NetlinkException {
        return succeeds(withKey(key).pointer(16, valueOffset), BpfCall.MAP_LOOKUP_ELEM, "read")
                ? Optional.of(
                        ByteBuffer.wrap(call.read(valueOffset, valueBytes)).order(ByteOrder.nativeOrder()))
                : Optional.empty();
    }

    /**
     * Adds or replaces an element.
     *
     * @throws NetlinkException E2BIG if the map is full
     */
    public synchronized void put(byte[] key, byte[] value) throws NetlinkException {
        requireLength(value, valueBytes);
        withKey(key)
                .bytes(valueOffset, value)
                .pointer(16, valueOffset)
                .run(BpfCall.MAP_UPDATE_ELEM, "write eBPF map " + definition.name());
    }

    /** Deletes an element; returns whether it existed. */
    public synchronized boolean delete(byte[] key) throws NetlinkException {
        return succeeds(withKey(key), BpfCall.MAP_DELETE_ELEM, "change");
    }

    /** All keys. One may be missing or repeated if a program changes the map meanwhile. */
    public synchronized List<byte[]> keys() throws NetlinkException {
        List<byte[]> keys = new ArrayList<>();
        call.reset().u32(0, fd);
        while (keys.size() < definition.entries()
                && succeeds(call.pointer(16, valueOffset), BpfCall.MAP_GET_NEXT_KEY, "list")) {
            byte[] key = call.read(valueOffset, definition.keyBytes());
            keys.add(key);
            withKey(key);
        }
        return keys;
    }

    private BpfCall withKey(byte[] key) {
        requireLength(key, definition.keyBytes());
        return call.reset().u32(0, fd).bytes(DATA, key).pointer(8, DATA);
    }

    private void requireLength(byte[] bytes, int length) {
        if (bytes.length != length) {
            throw new IllegalArgumentException(
                    "eBPF map " + definition.name() + " takes " + length + " bytes, not " + bytes.length);
        }
    }

    private boolean succeeds(BpfCall prepared, int command, String verb) throws NetlinkException {
        return NetlinkCalls.attempt(() -> prepared.run(command, verb + " eBPF map " + definition.name()), Errno.ENOENT);
    }

    @Override
    public synchronized void close() {
        if (fd >= 0) {
            LibC.close(fd);
            fd = -1;
        }
    }
}
