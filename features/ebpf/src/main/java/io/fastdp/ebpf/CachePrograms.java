package io.fastdp.ebpf;

import io.fastdp.ebpf.CacheTraffic.DirectPath;
import io.fastdp.ebpf.CacheTraffic.Way;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.PacketCount;
import io.fastdp.netlink.bpf.BpfMap;
import io.fastdp.netlink.bpf.BpfProgram;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The loaded programs and maps of {@code cache.c}. This class knows the structs of {@code cache.h}. Thread-safe. */
@SuppressWarnings("ByteBufferBackingArray") // The method struct allocates all of those buffers.
final class CachePrograms implements Closeable {
    /** All releases begin their programs' names with it. */
    static final String PREFIX = "fastdp_";

    private static final String SETTINGS = "settings";
    /** The sequence numbers of open connections, which no later packet of an idle one would show again. */
    private static final String PROGRESS = "progress_v1";

    private static final byte[] ONLY_KEY = new byte[Integer.BYTES];
    /** A run needs a frame, even if the program ignores it. */
    private static final byte[] ANY_FRAME = new byte[64];

    private final Map<String, BpfMap> maps = new HashMap<>();
    private final Map<Program, BpfProgram> programs = new EnumMap<>(Program.class);

    enum Program {
        FROM_POD,
        TO_POD,
        FROM_NET,
        TO_NET,
        FROM_TUN,
        TO_TUN,
        RENEW,
        CLEAR
    }

    /** The bridge port and the MAC address of a local container. */
    record Container(LinkIndex port, MacAddress mac) {}

    /** The programs that an earlier agent has left attached. */
    interface Predecessor {
        Predecessor NONE = map -> Optional.empty();

        Optional<BpfMap> open(BpfMap.Definition map) throws NetlinkException;
    }

    private CachePrograms() {}

    /** Loads the programs. They cache nothing before {@link #turnOn} and {@link #renewLease}. */
    static CachePrograms load(Predecessor predecessor) throws IOException {
        ElfObject object = ElfObject.read();
        CachePrograms loaded = new CachePrograms();
        try {
            for (BpfMap.Definition map : object.maps()) {
                Optional<BpfMap> adopted = map.name().equals(PROGRESS) ? predecessor.open(map) : Optional.empty();
                loaded.maps.put(map.name(), adopted.isPresent() ? adopted.get() : BpfMap.create(map));
            }
            for (Program program : Program.values()) {
                String name = PREFIX + program.name().toLowerCase(Locale.ROOT);
                loaded.programs.put(
                        program,
                        BpfProgram.load(
                                name,
                                object.instructions(name, map -> loaded.map(map).descriptor())));
            }
            return loaded;
        } catch (IOException | RuntimeException e) {
            loaded.close();
            throw e;
        }
    }

    BpfProgram get(Program program) {
        return Objects.requireNonNull(programs.get(program));
    }

    private BpfMap map(String name) {
        return Objects.requireNonNull(maps.get(name));
    }

    private static ByteBuffer struct(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.nativeOrder());
    }

    /** @param direct the IPv4 range whose packets may be routed directly; empty without direct routing */
    void turnOn(int vxlanPort, Optional<IpPrefix> direct) throws NetlinkException {
        // No address matches a network that has bits outside its mask.
        int network = direct.map(
                        range -> ByteBuffer.wrap(range.network().getAddress()).getInt())
                .orElse(1);
        int mask = direct.map(range -> (int) (-1L << (Integer.SIZE - range.length())))
                .orElse(0);
        ByteBuffer settings = struct(16).putInt(1).order(ByteOrder.BIG_ENDIAN);
        map(SETTINGS)
                .put(
                        ONLY_KEY,
                        settings.putInt(network)
                                .putInt(mask)
                                .putShort((short) vxlanPort)
                                .array());
    }

    /** Makes all packets take the ordinary path at once, for good. The program may be that of any release. */
    static void turnOff(BpfProgram program) throws NetlinkException {
        Optional<BpfMap> found = program.openMap(SETTINGS);
        if (found.isPresent()) {
            try (BpfMap settings = found.get()) {
                settings.put(ONLY_KEY, new byte[settings.definition().valueBytes()]);
            }
        }
    }

    /** Lets the programs learn for three more seconds. */
    void renewLease() throws NetlinkException {
        get(Program.RENEW).run(ANY_FRAME, BpfProgram.Context.NONE);
    }

    /** Voids all entries. */
    void clear() throws NetlinkException {
        get(Program.CLEAR).run(ANY_FRAME, BpfProgram.Context.NONE);
    }

    /** Sets the link at which conntrack gets copies of a connection's last packets. Without one, they are not cached. */
    void setCopyLink(IpVersion version, Optional<LinkIndex> link) throws NetlinkException {
        ByteBuffer key = struct(Integer.BYTES).putInt(version == IpVersion.IPV6 ? 1 : 0);
        ByteBuffer value =
                struct(Integer.BYTES).putInt(link.map(LinkIndex::value).orElse(0));
        map("copy_links").put(key.array(), value.array());
    }

    /** How many addresses of containers the programs can know. */
    int capacity() {
        return map("containers").definition().entries();
    }

    void put(InetAddress address, Container container) throws NetlinkException {
        ByteBuffer value = struct(12).putInt(container.port().value());
        container.mac().writeTo(value);
        map("containers").put(key(address), value.array());
    }

    void remove(InetAddress address) throws NetlinkException {
        map("containers").delete(key(address));
    }

    private static byte[] key(InetAddress address) {
        byte[] bytes = address.getAddress();
        return struct(16).put(16 - bytes.length, bytes).array();
    }

    CacheTraffic traffic() throws NetlinkException {
        Map<Way, PacketCount> totals = new EnumMap<>(Way.class);
        for (Way way : Way.values()) {
            map("totals")
                    .get(struct(Integer.BYTES).putInt(way.number).array())
                    .ifPresent(counts -> totals.put(way, sum(counts)));
        }
        Map<DirectPath, PacketCount> direct = new HashMap<>();
        BpfMap paths = map("sent_directly");
        for (byte[] key : paths.keys()) {
            ByteBuffer fields = ByteBuffer.wrap(key);
            DirectPath path = new DirectPath(MacAddress.read(fields), fields.getShort() != 0);
            paths.get(key).ifPresent(counts -> direct.put(path, sum(counts)));
        }
        return new CacheTraffic(totals, direct);
    }

    private static PacketCount sum(ByteBuffer perCpu) {
        long packets = 0;
        long bytes = 0;
        while (perCpu.hasRemaining()) {
            packets += perCpu.getLong();
            bytes += perCpu.getLong();
        }
        return new PacketCount(packets, bytes);
    }

    /** Attached programs stay in the kernel. */
    @Override
    public void close() {
        programs.values().forEach(BpfProgram::close);
        maps.values().forEach(BpfMap::close);
    }
}
