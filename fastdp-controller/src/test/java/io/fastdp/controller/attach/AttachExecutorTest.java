package io.fastdp.controller.attach;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.controller.device.TestNode;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkKernel;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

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

    /** Runs on the real kernel, in namespaces of its own. */
    @Test
    void scanDuringAnAttachmentDoesNotPublishTheAddressOfAnAbsentGuest() throws Exception {
        List<Attachment> published = new CopyOnWriteArrayList<>();
        var attached = new AttachedContainers(event -> {}, AddressOwnership.UNGUARDED);
        attached.follow(published::addAll);
        try (TestNode node = new TestNode()) {
            GuestPort.Admission scanning = (port, mac, addresses, role) -> {
                assertThatCode(() -> attached.search(node.attacher()::list)).doesNotThrowAnyException();
                return Optional.of(GuestPort.State.STANDBY);
            };
            long launcher = node.container();
            InterfaceRequest request = new InterfaceRequest(
                            "launcher",
                            new NamespaceRef.OfProcess(launcher),
                            List.of(Cidr.parse("10.47.0.5/12")),
                            "eth0",
                            Optional.of("launcher"),
                            InterfaceOptions.DEFAULT)
                    .forGuest(GuestPort.Role.SECOND_LAUNCHER);

            try (var executor = new AttachExecutor(
                    node.kernel(),
                    route -> new Attacher(
                            route, "weave", new PortAttacher.Bridge(route), List::of, PortHooks.NONE.with(scanning)),
                    new AttachExecutor.Host(attached, new NoHost()),
                    containers,
                    outOfPatience::complete)) {
                // The executor's thread inherits the network namespace.
                node.namespace
                        .call(() -> executor.attach(request, () -> true))
                        .toCompletableFuture()
                        .get(1, TimeUnit.MINUTES);
            }

            assertThat(published).extracting(Attachment::mac).containsExactly(MacAddress.ZERO);
            node.route.links().delete(published.get(0).hostIndex());
            attached.search(node.attacher()::list);
            assertThat(attached.lastPublished()).as("after the port is deleted").isEmpty();
        }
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
