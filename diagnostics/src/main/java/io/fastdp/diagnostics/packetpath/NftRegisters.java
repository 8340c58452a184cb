package io.fastdp.diagnostics.packetpath;

import com.google.common.primitives.Booleans;
import java.util.Arrays;

/**
 * Models the nftables registers during the evaluation of one rule. Each byte is either known or unknown. Confined to
 * one thread.
 */
final class NftRegisters {
    private static final int SIZE = 64;
    /**
     * The number of the first 4-byte register. The 16-byte registers have lower numbers ({@code enum nft_registers}).
     */
    private static final int FIRST_SMALL = 8;

    private static final int LARGE = 16;
    private static final int SMALL = 4;

    private final byte[] octets = new byte[SIZE];
    private final boolean[] known = new boolean[SIZE];

    /** A sequence of bytes, each of which may be unknown. */
    static final class Value {
        final byte[] octets;
        final boolean[] known;

        private Value(byte[] octets, boolean[] known) {
            this.octets = octets;
            this.known = known;
        }

        static Value of(byte... octets) {
            boolean[] all = new boolean[octets.length];
            Arrays.fill(all, true);
            return new Value(octets, all);
        }

        static Value unknown(int length) {
            return new Value(new byte[length], new boolean[length]);
        }

        boolean isKnown() {
            return !Booleans.contains(known, false);
        }

        /** Returns a slice. Bytes beyond the end are unknown. */
        Value part(int offset, int length) {
            Value part = unknown(length);
            for (int i = 0; i < length && offset + i < octets.length; i++) {
                part.octets[i] = octets[offset + i];
                part.known[i] = known[offset + i];
            }
            return part;
        }
    }

    private static int at(int register) {
        int at = register < FIRST_SMALL ? (register - 1) * LARGE : (register - FIRST_SMALL) * SMALL;
        return Math.clamp(at, 0, SIZE);
    }

    void put(int register, Value value) {
        int at = at(register);
        // The kernel pads the rest of a register with zeros.
        int end = Math.min(SIZE, at + (value.octets.length + SMALL - 1) / SMALL * SMALL);
        for (int i = at; i < end; i++) {
            int from = i - at;
            octets[i] = from < value.octets.length ? value.octets[from] : 0;
            known[i] = from >= value.octets.length || value.known[from];
        }
    }

    Value get(int register, int length) {
        return new Value(octets, known).part(at(register), length);
    }

    void invalidate() {
        Arrays.fill(known, false);
    }
}
