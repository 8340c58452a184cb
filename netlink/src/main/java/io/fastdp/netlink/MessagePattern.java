package io.fastdp.netlink;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;

/**
 * The netlink messages of one type whose payload has a certain word. Immutable.
 *
 * @param offset the position of the word in the payload, which all messages of the type must reach
 * @param value the word, which the payload holds in native byte order
 */
public record MessagePattern(int type, int offset, int value) {
    /** Octets of {@code struct sock_fprog}. */
    static final int PROGRAM_HEADER = 2 * Long.BYTES;

    private static final int TYPE_OFFSET = 4;
    private static final int PAYLOAD_OFFSET = 16;
    private static final int INSTRUCTIONS_PER_PATTERN = 5;
    private static final int LOAD_WORD = 0x20;
    private static final int LOAD_HALF = 0x28;
    private static final int JUMP_IF_EQUAL = 0x15;
    private static final int RETURN = 0x06;

    /** A {@code struct sock_fprog} and its classic BPF program, which drops datagrams that begin with such a message. */
    static NativeMemory dropping(List<MessagePattern> patterns) {
        int count = INSTRUCTIONS_PER_PATTERN * patterns.size() + 1;
        NativeMemory program = NativeMemory.ofNativeOrder(PROGRAM_HEADER + count * Long.BYTES);
        ByteBuffer out = program.bytes().duplicate().order(program.bytes().order());
        out.putShort(0, (short) count).putLong(Long.BYTES, program.address() + PROGRAM_HEADER);
        out.position(PROGRAM_HEADER);
        for (MessagePattern each : patterns) {
            // BPF loads in network byte order.
            ByteBuffer loaded = ByteBuffer.allocate(Integer.BYTES + Short.BYTES)
                    .order(out.order())
                    .putInt(each.value)
                    .putShort((short) each.type)
                    .order(ByteOrder.BIG_ENDIAN);
            put(out, LOAD_HALF, 0, TYPE_OFFSET);
            put(out, JUMP_IF_EQUAL, 3, loaded.getChar(Integer.BYTES));
            put(out, LOAD_WORD, 0, PAYLOAD_OFFSET + each.offset);
            put(out, JUMP_IF_EQUAL, 1, loaded.getInt(0));
            put(out, RETURN, 0, 0);
        }
        put(out, RETURN, 0, -1);
        return program;
    }

    private static void put(ByteBuffer out, int code, int skippedIfFalse, int operand) {
        out.putShort((short) code).put((byte) 0).put((byte) skippedIfFalse).putInt(operand);
    }
}
