package io.fastdp.netlink.bpf;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.LibC;
import io.fastdp.netlink.NetlinkException;
import java.nio.ByteBuffer;

/**
 * The native memory for calls of bpf(2): a {@code union bpf_attr}, followed by the data to which it points. Offsets are
 * those of linux/bpf.h. Not thread-safe.
 */
final class BpfCall {
    static final int MAP_CREATE = 0;
    static final int MAP_LOOKUP_ELEM = 1;
    static final int MAP_UPDATE_ELEM = 2;
    static final int MAP_DELETE_ELEM = 3;
    static final int MAP_GET_NEXT_KEY = 4;
    static final int PROG_LOAD = 5;
    static final int PROG_ATTACH = 8;
    static final int PROG_DETACH = 9;
    static final int PROG_TEST_RUN = 10;
    static final int PROG_GET_FD_BY_ID = 13;
    static final int MAP_GET_FD_BY_ID = 14;
    static final int OBJ_GET_INFO_BY_FD = 15;
    static final int PROG_QUERY = 16;

    /** The size of the attributes, and the offset of the data. */
    static final int DATA = 128;

    private static final int NAME_LENGTH = 15;

    final ByteBuffer memory;

    BpfCall(int dataBytes) {
        memory = LibC.allocate(DATA + dataBytes);
    }

    /** Zeroes the attributes, because the kernel refuses a call whose unused ones are set. */
    BpfCall reset() {
        memory.put(0, new byte[DATA]);
        return this;
    }

    BpfCall u32(int offset, int value) {
        memory.putInt(offset, value);
        return this;
    }

    /** Stores the address of another offset of this memory. */
    BpfCall pointer(int offset, int target) {
        memory.putLong(offset, LibC.address(memory) + target);
        return this;
    }

    BpfCall bytes(int offset, byte[] value) {
        memory.put(offset, value);
        return this;
    }

    BpfCall name(int offset, String name) {
        return bytes(
                offset, name.substring(0, Math.min(name.length(), NAME_LENGTH)).getBytes(US_ASCII));
    }

    /** Returns the call's result, or −errno. */
    int run(int command) {
        return LibC.bpf(command, memory, DATA);
    }

    int run(int command, String operation) throws NetlinkException {
        return checked(operation, run(command));
    }

    static int checked(String operation, int result) throws NetlinkException {
        boolean refused = result == -Errno.EPERM.number();
        return LibC.checked(refused ? operation + ", which needs CAP_SYS_ADMIN" : operation, result);
    }

    byte[] read(int offset, int length) {
        byte[] value = new byte[length];
        memory.get(offset, value);
        return value;
    }

    /** The text at an offset, up to its terminating NUL. */
    String text(int offset) {
        int end = offset;
        while (end < memory.limit() && memory.get(end) != 0) {
            end++;
        }
        return new String(read(offset, end - offset), US_ASCII);
    }

    /** Has the kernel describe a map or program at {@link #DATA}. */
    void describe(int fd, int length) throws NetlinkException {
        reset().u32(0, fd).u32(4, length).pointer(8, DATA).run(OBJ_GET_INFO_BY_FD, "describe an eBPF object");
    }
}
