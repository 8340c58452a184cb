package io.fastdp.mesh.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import org.junit.jupiter.api.Test;

class SingleBufferAllocatorTest {
    private final SingleBufferAllocator allocator = new SingleBufferAllocator();

    @Test
    void releasedBufferIsReusedEmpty() {
        ByteBuf first = allocator.directBuffer(8).writeLong(1);
        first.release();

        ByteBuf second = allocator.directBuffer(8);

        assertThat(second).isSameAs(first);
        assertThat(second.readableBytes()).isZero();
    }

    @Test
    void bufferOfAStalledWriteKeepsItsContent() {
        ByteBuf stalled = allocator.directBuffer(8).writeLong(1);

        allocator.directBuffer(8).writeLong(2).release();

        assertThat(stalled.readLong()).isEqualTo(1);
    }

    @Test
    void largeMessageGetsABufferOfItsOwnSize() {
        ByteBuf large = allocator.directBuffer(SingleBufferAllocator.CAPACITY + 1);

        assertThat(large.writableBytes()).isEqualTo(SingleBufferAllocator.CAPACITY + 1);
        assertThat(large.release()).isTrue();
    }
}
