package io.fastdp.base.file;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/**
 * Replaces some bytes of a {@link StateFile} at a cost that does not depend on its size. Neither the file nor its previous
 * generation is written in place. The generation before those is kept as a <i>spare</i>. It receives the patches that it
 * lacks and a new checksum, is synced, and then replaces the file atomically. Not thread-safe.
 */
final class PatchedFile {
    /** The spare lacks the patches of the previous generation and those of the current one. */
    private static final int SPARE_AGE = 2;

    /** The polynomial of CRC-32C, with the lowest power in the highest bit. */
    private static final int POLYNOMIAL = 0x82f63b78;

    private static final int ONE = 1 << 31;

    private final StateFile file;
    private final int length;
    private final Deque<Step> recent = new ArrayDeque<>();
    private int checksum;

    /**
     * Replaces bytes of the content by as many others.
     *
     * @param difference the exclusive or of the checksums of the old and the new bytes
     */
    record Patch(int offset, ByteBuffer bytes, int difference) {
        Patch(int offset, byte[] before, byte[] after) {
            this(offset, ByteBuffer.wrap(after), StateFile.checksum(before) ^ StateFile.checksum(after));
        }
    }

    /** The patches that were applied to the generation with this checksum. */
    private record Step(int checksum, List<Patch> patches) {}

    /** Writes the first generation whole. */
    PatchedFile(StateFile file, byte[]... content) throws IOException {
        this.file = file;
        this.length = Arrays.stream(content).mapToInt(part -> part.length).sum();
        this.checksum = StateFile.checksum(content);
        Files.deleteIfExists(spare());
        file.write(content);
    }

    private Path spare() {
        return file.sibling(".spare");
    }

    /**
     * Writes the next generation.
     *
     * @throws IOException if the disk fails or another program has changed the files. The old content is then unchanged,
     *     and this object must not be used again.
     */
    void apply(List<Patch> patches) throws IOException {
        Path temporary = prepareCopy();
        recent.add(new Step(checksum, patches));
        for (Patch each : patches) {
            // A CRC is linear, so the change of the whole follows from that of the part and the number of bytes behind
            // it.
            checksum ^= appendZeros(
                    each.difference(), length - each.offset() - each.bytes().remaining());
        }
        try (FileChannel out = FileChannel.open(temporary, WRITE)) {
            for (Step step : recent) {
                for (Patch each : step.patches()) {
                    write(out, each.bytes(), StateFile.HEADER + each.offset());
                }
            }
            write(out, ByteBuffer.wrap(StateFile.header(checksum)), 0);
            out.force(true);
        }
        if (recent.size() >= SPARE_AGE) {
            Files.createLink(spare(), file.sibling(".old"));
        }
        file.replaceBy(temporary);
        if (recent.size() > SPARE_AGE) {
            recent.remove();
        }
    }

    /** Returns a temporary file with a generation that the recent patches bring up to date. */
    private Path prepareCopy() throws IOException {
        if (recent.size() == SPARE_AGE) {
            Path temporary = Files.move(spare(), file.sibling(".new"), ATOMIC_MOVE);
            try (FileChannel in = FileChannel.open(temporary, READ)) {
                ByteBuffer header = ByteBuffer.allocate(StateFile.HEADER);
                in.read(header);
                require(in.size() == StateFile.HEADER + length
                        && Arrays.equals(
                                header.array(),
                                StateFile.header(recent.element().checksum())));
            }
            return temporary;
        }
        byte[] content = StateFile.content(Files.readAllBytes(file.path())).orElse(new byte[0]);
        require(content.length == length && StateFile.checksum(content) == checksum);
        return file.prepare(content);
    }

    private void require(boolean isUnchanged) throws IOException {
        if (!isUnchanged) {
            throw new IOException(file.path() + " is not as it was written");
        }
    }

    private static void write(FileChannel out, ByteBuffer bytes, long position) throws IOException {
        ByteBuffer rest = bytes.duplicate();
        while (rest.hasRemaining()) {
            out.write(rest, position + rest.position());
        }
    }

    /** Multiplies a remainder by x to the power of 8 times {@code bytes}, by repeated squaring. */
    private static int appendZeros(int remainder, int bytes) {
        int product = remainder;
        int power = ONE >>> Byte.SIZE;
        for (int rest = bytes; rest > 0; rest >>>= 1) {
            if ((rest & 1) != 0) {
                product = multiply(product, power);
            }
            power = multiply(power, power);
        }
        return product;
    }

    private static int multiply(int one, int other) {
        int product = 0;
        int shifted = other;
        for (int term = ONE; term != 0; term >>>= 1) {
            if ((one & term) != 0) {
                product ^= shifted;
            }
            shifted = (shifted >>> 1) ^ ((shifted & 1) == 0 ? 0 : POLYNOMIAL);
        }
        return product;
    }
}
