package io.fastdp.netlink.packet;

import io.fastdp.netlink.NativeMemory;
import io.fastdp.netlink.route.LinkIndex;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * A classic BPF program ({@code linux/filter.h}, {@code bpf_common.h}) that the kernel runs on each packet before
 * queueing it for a socket. It needs no privilege. Reading past the end of the packet drops it. Immutable.
 */
public final class SocketFilter {
    /** The maximum number of instructions, {@code BPF_MAXINSNS}. */
    public static final int MOST = 4096;

    /** Octets of {@code struct sock_fprog}. */
    static final int HEADER = 2 * Long.BYTES;

    private static final int POINTER = Long.BYTES;
    private static final int INSTRUCTION = Long.BYTES;
    private static final int LOAD_WORD = 0x20;
    private static final int LOAD_HALF = 0x28;
    private static final int LOAD_OCTET = 0x30;
    private static final int JUMP = 0x05;
    private static final int JUMP_IF_EQUAL = 0x15;
    private static final int JUMP_IF_ANY = 0x45;
    private static final int RETURN = 0x06;

    /** Stands for the index of the link, {@code SKF_AD_OFF + SKF_AD_IFINDEX}. */
    private static final int LINK = -0x1000 + 8;

    /** Offsets from here are into the IP header, {@code SKF_NET_OFF}. */
    private static final int IP_HEADER = -0x10_0000;

    private static final int IP_SOURCE = 12;
    private static final int IPV6_SOURCE = 8;

    private final long[] instructions;

    private SocketFilter(long[] instructions) {
        this.instructions = instructions;
    }

    /** {@code struct sock_fprog}, followed by the {@code struct sock_filter[]} that it points to. */
    NativeMemory program() {
        NativeMemory program = NativeMemory.ofNativeOrder(HEADER + instructions.length * INSTRUCTION);
        ByteBuffer bytes = program.bytes();
        bytes.putShort(0, (short) instructions.length).putLong(POINTER, program.address() + HEADER);
        for (int i = 0; i < instructions.length; i++) {
            int at = HEADER + i * INSTRUCTION;
            bytes.putShort(at, (short) (instructions[i] >>> 48))
                    .put(at + 2, (byte) (instructions[i] >>> 40))
                    .put(at + 3, (byte) (instructions[i] >>> 32))
                    .putInt(at + 4, (int) instructions[i]);
        }
        return program;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SocketFilter that && Arrays.equals(instructions, that.instructions);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(instructions);
    }

    @Override
    public String toString() {
        return instructions.length + " instructions";
    }

    /**
     * Writes a program from its end to its beginning, so that the target of a jump is known before the jump: each
     * method adds instructions before the existing ones. Not thread-safe.
     */
    public static final class Writer {
        private long[] backwards = new long[64];
        private int count;

        /** The current beginning of the program, as a target for jumps. */
        public int here() {
            return count;
        }

        /** Accepts the packet. */
        public Writer accept() {
            return put(RETURN, 0, 0, -1);
        }

        /** Drops the packet. */
        public Writer drop() {
            return put(RETURN, 0, 0, 0);
        }

        /**
         * Continues with the following instructions if a word of the datagram, counted from the UDP header, has this
         * value; otherwise jumps.
         */
        public Writer requireWord(int offset, int value, int orElse) {
            return require(LOAD_WORD, offset, value, orElse);
        }

        /** Like {@link #requireWord} for half a word. */
        public Writer requireHalf(int offset, int value, int orElse) {
            return require(LOAD_HALF, offset, value, orElse);
        }

        /** Matches a source address of either family: three instructions for IPv4, twelve for IPv6. */
        public Writer requireSource(InetAddress address, int orElse) {
            ByteBuffer words = ByteBuffer.wrap(address.getAddress());
            int offset = address instanceof Inet4Address ? IP_SOURCE : IPV6_SOURCE;
            for (int at = 0; at < words.limit(); at += Integer.BYTES) {
                requireIpWord(offset + at, words.getInt(at), orElse);
            }
            return this;
        }

        /** Like {@link #requireWord} for a word of a captured packet, counted from the IP header. */
        public Writer requireIpWord(int offset, int value, int orElse) {
            return require(LOAD_WORD, IP_HEADER + offset, value, orElse);
        }

        /** Like {@link #requireIpWord} for half a word. */
        public Writer requireIpHalf(int offset, int value, int orElse) {
            return require(LOAD_HALF, IP_HEADER + offset, value, orElse);
        }

        /** Like {@link #requireIpWord} for an octet. */
        public Writer requireIpOctet(int offset, int value, int orElse) {
            return require(LOAD_OCTET, IP_HEADER + offset, value, orElse);
        }

        /** Continues if any of these bits of an octet is set; otherwise jumps. */
        public Writer requireBit(int offset, int bits, int orElse) {
            put(JUMP, 0, 0, count - orElse);
            put(JUMP_IF_ANY, 1, 0, bits);
            return put(LOAD_OCTET, 0, 0, offset);
        }

        /** Takes the packet if it is on one of these links; otherwise continues. Two instructions for each. */
        public Writer acceptOn(Collection<LinkIndex> links) {
            links.forEach(link -> accept().put(JUMP_IF_EQUAL, 0, 1, link.value()));
            return links.isEmpty() ? this : put(LOAD_WORD, 0, 0, LINK);
        }

        private Writer require(int load, int offset, int value, int orElse) {
            // A conditional jump reaches only 255 instructions; an unconditional one has no limit.
            put(JUMP, 0, 0, count - orElse);
            put(JUMP_IF_EQUAL, 1, 0, value);
            return put(load, 0, 0, offset);
        }

        private Writer put(int code, int ifTrue, int ifFalse, int operand) {
            if (count == backwards.length) {
                backwards = Arrays.copyOf(backwards, 2 * count);
            }
            backwards[count++] =
                    (long) code << 48 | (long) ifTrue << 40 | (long) ifFalse << 32 | (operand & 0xffff_ffffL);
            return this;
        }

        /** Builds the filter; throws {@link IllegalStateException} if it is longer than {@link #MOST}. */
        public SocketFilter done() {
            if (count > MOST) {
                throw new IllegalStateException(count + " instructions in a socket filter; the kernel takes " + MOST);
            }
            long[] forwards = new long[count];
            for (int i = 0; i < count; i++) {
                forwards[i] = backwards[count - 1 - i];
            }
            return new SocketFilter(forwards);
        }
    }
}
