package io.fastdp.controller.attach;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.NetlinkKernel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Needs no rights: sockets are opened, and nothing is changed. */
class AttachExecutorTest {
    private final ReentrantReadWriteLock containers = new ReentrantReadWriteLock();
    private final CompletableFuture<Runnable> outOfPatience = new CompletableFuture<>();
    private final AttachExecutor plugging = new AttachExecutor(
            NetlinkKernel.host(),
            route -> new Attacher(route, "weave"),
            new AttachExecutor.Host(new AttachedContainers(event -> {}, AddressOwnership.UNGUARDED), new NoHost()),
            containers,
            outOfPatience::complete);

    @AfterEach
    void close() {
        plugging.close();
    }

    @Test
    void workWhoseCallerHasLeftIsNotBegun() {
        AtomicBoolean begun = new AtomicBoolean();

        containers.writeLock().lock();
        try {
            CompletableFuture<Boolean> answer =
                    plugging.run(attacher -> begun.getAndSet(true)).toCompletableFuture();
            awaitQueue(true);
            outOfPatience.join().run();
            assertThatThrownBy(answer::get)
                    .hasCauseInstanceOf(TimeoutException.class)
                    .hasMessageContaining("try again later");
        } finally {
            containers.writeLock().unlock();
        }

        awaitQueue(false);
        assertThat(begun).isFalse();
    }

    private void awaitQueue(boolean waiting) {
        while (containers.hasQueuedThreads() != waiting || containers.getReadLockCount() > 0) {
            Thread.onSpinWait();
        }
    }

    /** The work of these tests changes none of the host's addresses. */
    private static final class NoHost implements HostAttachment {
        @Override
        public CompletionStage<Boolean> expose(Attacher attacher, Cidr address, ExposeMode mode) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Boolean> hide(Attacher attacher, Cidr address) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Boolean> join(Attacher attacher, String otherBridge) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Boolean> part(Attacher attacher, String otherBridge) {
            throw new UnsupportedOperationException();
        }
    }
}
