package io.fastdp.netlink.bpf;

import static io.fastdp.netlink.bpf.BpfCall.DATA;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.LibC;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import java.io.Closeable;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An eBPF program that classifies frames. It exists as long as this object is open or it is attached. Thread-safe. */
public final class BpfProgram implements Closeable {
    /** x86-64 and arm64 allow unaligned access anyway, but user-mode Linux does not know that of its processor. */
    private static final int BPF_F_ANY_ALIGNMENT = 2;

    private static final int BPF_PROG_TYPE_SCHED_CLS = 3;
    private static final int INSTRUCTION_BYTES = 8;
    private static final int LOG_BYTES = 4096;
    /** The verifier gives up with EAGAIN if a signal is pending. */
    private static final int LOAD_ATTEMPTS = 5;

    private static final int INFO_BYTES = 80;
    private static final int MAX_MAPS = 64;
    /** {@code struct __sk_buff}. */
    private static final int CONTEXT_BYTES = 192;
    /** How much longer a program may make a frame in a test run. */
    private static final int GROWTH = 256;

    private final int id;
    private final String name;
    private int fd;
    private @Nullable BpfCall runs;

    /**
     * What the kernel knows about a frame in a test run.
     *
     * @param link the link on whose hook the program seems to run; 0 for the loopback
     * @param incomingLink the link through which the frame seems to have entered the host, or 0
     * @param segmentBytes the segment size of an offloaded frame, or 0
     */
    public record Context(int link, int incomingLink, int mark, int segmentBytes) {
        public static final Context NONE = new Context(0, 0, 0, 0);
    }

    /**
     * The result of a test run. The frame is not sent anywhere.
     *
     * @param action {@code TC_ACT_*} of linux/pkt_cls.h
     */
    @SuppressWarnings("ArrayRecordComponent") // The caller owns the copy.
    public record Outcome(int action, byte[] frame) {}

    private BpfProgram(int fd) throws NetlinkException {
        BpfCall call = new BpfCall(INFO_BYTES);
        call.describe(fd, INFO_BYTES);
        this.fd = fd;
        this.id = call.memory.getInt(DATA + 4);
        this.name = call.text(DATA + 64);
    }

    private static BpfProgram of(int fd) throws NetlinkException {
        return NetlinkCalls.closingOnFailure(() -> LibC.close(fd), () -> new BpfProgram(fd));
    }

    /**
     * Loads a program with an empty licence string, so it cannot call the helpers that are reserved for the GPL.
     *
     * @param name the kernel keeps its first 15 characters
     * @throws NetlinkException with the verifier's reason, if that refuses the program
     */
    public static BpfProgram load(String name, byte[] instructions) throws NetlinkException {
        return load(BPF_PROG_TYPE_SCHED_CLS, name, instructions);
    }

    static BpfProgram load(int type, String name, byte[] instructions) throws NetlinkException {
        int log = DATA + instructions.length;
        BpfCall call = new BpfCall(instructions.length + LOG_BYTES + 1)
                .bytes(DATA, instructions)
                .u32(0, type)
                .u32(4, instructions.length / INSTRUCTION_BYTES)
                .pointer(8, DATA)
                .pointer(16, log + LOG_BYTES)
                .u32(44, BPF_F_ANY_ALIGNMENT)
                .name(48, name);
        int fd = call.run(BpfCall.PROG_LOAD);
        for (int attempt = 1; fd == -Errno.EAGAIN.number() && attempt < LOAD_ATTEMPTS; attempt++) {
            fd = call.run(BpfCall.PROG_LOAD);
        }
        int result = fd >= 0
                ? fd
                : call.u32(24, 1).u32(28, LOG_BYTES).pointer(32, log).run(BpfCall.PROG_LOAD);
        return of(BpfCall.checked("load eBPF program " + name + reason(call.text(log)), result >= 0 ? result : fd));
    }

    /** The verifier's reason is its last line before the statistics. */
    private static String reason(String log) {
        List<String> lines = log.lines()
                .filter(line -> !line.isBlank() && !line.startsWith("processed "))
                .toList();
        return lines.isEmpty() ? "" : " (" + lines.get(lines.size() - 1) + ")";
    }

    /** Opens a loaded program; empty if it is gone. */
    public static Optional<BpfProgram> open(int id) throws NetlinkException {
        return NetlinkCalls.ifPresent(
                () -> of(new BpfCall(0).u32(0, id).run(BpfCall.PROG_GET_FD_BY_ID, "open eBPF program " + id)),
                Errno.ENOENT);
    }

    /** The number by which the kernel lists the program. */
    public int id() {
        return id;
    }

    public String name() {
        return name;
    }

    synchronized int descriptor() {
        return fd;
    }

    /** Opens the map of this name, if the program uses one. */
    public synchronized Optional<BpfMap> openMap(String mapName) throws NetlinkException {
        int ids = DATA + INFO_BYTES;
        BpfCall call = new BpfCall(INFO_BYTES + MAX_MAPS * Integer.BYTES);
        call.u32(DATA + 52, MAX_MAPS).pointer(DATA + 56, ids).describe(fd, INFO_BYTES);
        for (int i = 0; i < Math.min(MAX_MAPS, call.memory.getInt(DATA + 52)); i++) {
            BpfMap map = BpfMap.open(call.memory.getInt(ids + i * Integer.BYTES));
            if (map.definition().name().equals(mapName)) {
                return Optional.of(map);
            }
            map.close();
        }
        return Optional.empty();
    }

    /**
     * Runs the program once on a frame ({@code BPF_PROG_TEST_RUN}). Its changes of maps are real.
     *
     * @throws NetlinkException EINVAL if the frame is too short for its headers
     */
    public synchronized Outcome run(byte[] frame, Context context) throws NetlinkException {
        int data = DATA + CONTEXT_BYTES;
        int room = frame.length + GROWTH;
        if (runs == null || runs.memory.capacity() < data + room) {
            runs = new BpfCall(CONTEXT_BYTES + room);
        }
        runs.reset()
                .bytes(data, frame)
                .u32(DATA + 8, context.mark())
                .u32(DATA + 36, context.incomingLink())
                .u32(DATA + 40, context.link())
                .u32(DATA + 176, context.segmentBytes())
                .u32(0, fd)
                .u32(8, frame.length)
                .u32(12, room)
                .pointer(16, data)
                .pointer(24, data)
                .u32(40, CONTEXT_BYTES)
                .pointer(48, DATA)
                .run(BpfCall.PROG_TEST_RUN, "run eBPF program " + name);
        return new Outcome(runs.memory.getInt(4), runs.read(data, runs.memory.getInt(12)));
    }

    @Override
    public synchronized void close() {
        if (fd >= 0) {
            LibC.close(fd);
            fd = -1;
        }
    }
}
