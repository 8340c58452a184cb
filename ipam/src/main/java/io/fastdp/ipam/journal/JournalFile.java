package io.fastdp.ipam.journal;

import java.nio.ByteBuffer;

/** Gives random read access to a journal file, on disk or in memory. Not thread-safe. */
public interface JournalFile {
    /** The file size in octets. */
    long size();

    /**
     * Reads a range of the file. Octets that the disk cannot read are returned as zeros.
     *
     * @param at the offset; the range must not extend past the end of the file
     * @return a big-endian buffer from position 0 to its limit, valid until the next call
     */
    ByteBuffer read(long at, int length);
}
