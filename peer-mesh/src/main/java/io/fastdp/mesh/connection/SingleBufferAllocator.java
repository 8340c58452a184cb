package io.fastdp.mesh.connection;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.ByteBuffer;

/**
 * A pool of one direct buffer, for the socket reads and writes of one event loop. Nearly all messages are small and are
 * released before the next one, so they need no native memory of their own. The pooled buffer cannot grow.
 * Confined to that loop.
 */
final class SingleBufferAllocator extends AbstractByteBufAllocator {
    static final int CAPACITY = 4096;

    /** The pool keeps one reference, so the buffer is free when that is the only one. */
    private final ByteBuf pooled = Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(CAPACITY));

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
        return initialCapacity <= CAPACITY && pooled.refCnt() == 1
                ? pooled.clear().retain()
                : UnpooledByteBufAllocator.DEFAULT.directBuffer(initialCapacity, maxCapacity);
    }

    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
        return UnpooledByteBufAllocator.DEFAULT.heapBuffer(initialCapacity, maxCapacity);
    }

    @Override
    public boolean isDirectBufferPooled() {
        return true;
    }
}
