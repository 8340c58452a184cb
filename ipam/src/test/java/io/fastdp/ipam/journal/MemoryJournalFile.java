package io.fastdp.ipam.journal;

import java.nio.ByteBuffer;

/** A journal in memory, from 0 to the buffer's limit. */
public record MemoryJournalFile(ByteBuffer octets) implements JournalFile {
    @Override
    public long size() {
        return octets.limit();
    }

    @Override
    public ByteBuffer read(long at, int length) {
        return octets.slice((int) at, length);
    }
}
