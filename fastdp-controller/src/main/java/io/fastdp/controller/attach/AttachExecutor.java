package io.fastdp.controller.attach;

import io.fastdp.base.concurrent.Futures;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.controller.attach.BridgePorts.AttachResult;
import io.fastdp.controller.device.BridgeException;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Attaches and detaches containers concurrently on a thread pool; each call uses its own netlink socket. Concurrency
 * helps because removing a veth pair takes the kernel 17 ms, and for most of that time the kernel only waits and does
 * not hold its lock. Thread-safe.
 */
public final class AttachExecutor implements BridgePorts, Closeable {
    /** The maximum number of concurrent calls from container runtimes. */
    private static final int THREADS = 32;

    private static final int TIMEOUT_SECONDS = 10;

    private final NetlinkKernel kernel;
    private final Function<RouteNetlink, Attacher> attachers;
    private final Host host;
    private final ReadWriteLock containers;
    private final Executor later;
    private final ExecutorService threads = Threads.pool("fastdp-plug", THREADS, Integer.MAX_VALUE);

    /**
     * The components that must follow changes of the bridge.
     *
     * @param attached is notified of each change
     * @param gateway manages the bridge's own addresses
     */
    public record Host(AttachedContainers attached, HostAttachment gateway) {}

    /**
     * Starts no thread yet.
     *
     * @param containers write lock: for changes of all containers at once
     * @param later runs its task after the callers' timeout, as {@link #afterTimeout} does
     */
    public AttachExecutor(
            NetlinkKernel kernel,
            Function<RouteNetlink, Attacher> attachers,
            Host host,
            ReadWriteLock containers,
            Executor later) {
        this.kernel = kernel;
        this.attachers = attachers;
        this.host = host;
        this.containers = containers;
        this.later = later;
    }

    public static Executor afterTimeout() {
        return CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS, Runnable::run);
    }

    /** The exception for a call that exceeded the timeout. */
    static TimeoutException timeout() {
        return new TimeoutException(
                "not done within " + TIMEOUT_SECONDS + " s: this node or its kernel is busy; try again later");
    }

    /** A change of the bridge. */
    interface Work<T> {
        T with(Attacher attacher) throws IOException;
    }

    /** Makes the change as soon as a thread is free, unless the caller has cancelled by then. */
    private <T> CompletableFuture<T> whenFree(BooleanSupplier awaited, Work<T> work) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        threads.execute(() -> {
            containers.readLock().lock();
            try {
                if (!awaited.getAsBoolean()) {
                    throw new BridgeException("the caller has cancelled the request");
                }
                try (RouteNetlink route = RouteNetlink.open(kernel)) {
                    answer.complete(work.with(attachers.apply(route)));
                }
            } catch (IOException | RuntimeException e) {
                answer.completeExceptionally(e);
            } finally {
                containers.readLock().unlock();
            }
        });
        return answer;
    }

    /**
     * Like {@link #whenFree}, but fails with a {@link TimeoutException} after the timeout. Work that has not started by
     * then is skipped.
     */
    <T> CompletionStage<T> run(Work<T> work) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        var _ = whenFree(() -> !answer.isDone(), work)
                .handle((made, failure) ->
                        failure == null ? answer.complete(made) : answer.completeExceptionally(Futures.cause(failure)));
        later.execute(() -> answer.completeExceptionally(timeout()));
        return answer;
    }

    @Override
    public CompletionStage<AttachResult> attach(InterfaceRequest wanted, BooleanSupplier awaited) {
        return whenFree(awaited, attacher -> {
            List<String> begun = new ArrayList<>();
            try {
                AttachResult made = attacher.attach(wanted, awaited, hostLink -> {
                    host.attached().beginAttachment(hostLink);
                    begun.add(hostLink);
                });
                host.attached().attached(made.attachment());
                return made;
            } finally {
                begun.forEach(host.attached()::endAttachment);
            }
        });
    }

    @Override
    public CompletionStage<Boolean> undo(AttachResult made) {
        return whenFree(() -> true, attacher -> {
            boolean was = attacher.undo(made);
            if (made.isNew()) {
                host.attached().detached(made.attachment().hostLink());
            }
            return was;
        });
    }

    @Override
    public CompletionStage<Boolean> detach(InterfaceRequest request) {
        return run(attacher -> {
            boolean was = attacher.detach(request);
            // The interface may have another address, so all interfaces are rescanned.
            host.attached().search(attacher::list);
            return was;
        });
    }

    @Override
    public CompletionStage<Boolean> removeInterface(NamespaceRef namespace, String interfaceName, String identifier) {
        return run(attacher -> {
            Optional<String> hostLink = attacher.removeInterface(namespace, interfaceName, identifier);
            hostLink.ifPresent(host.attached()::detached);
            return hostLink.isPresent();
        });
    }

    @Override
    public CompletionStage<Boolean> removeInterface(String hostLink) {
        return run(attacher -> {
            boolean was = attacher.removeInterface(hostLink);
            host.attached().detached(hostLink);
            return was;
        });
    }

    @Override
    public CompletionStage<Boolean> removeInterfaces(String identifier) {
        return run(attacher -> {
            List<String> gone = attacher.removeInterfaces(identifier);
            gone.forEach(host.attached()::detached);
            return !gone.isEmpty();
        });
    }

    @Override
    public CompletionStage<Optional<Attachment>> find(NamespaceRef namespace, String interfaceName) {
        return run(attacher -> attacher.find(namespace, interfaceName));
    }

    @Override
    public CompletionStage<List<Attachment>> list() {
        return run(Attacher::list);
    }

    @Override
    public CompletionStage<Set<IpPrefix>> bridgeAddresses() {
        return run(attacher -> host.gateway().routing(attacher.bridgeAddresses().all()));
    }

    @Override
    public CompletionStage<Boolean> expose(Cidr address, ExposeMode mode) {
        return withRules(attacher -> host.gateway().expose(attacher, address, mode));
    }

    @Override
    public CompletionStage<Boolean> hide(Cidr address) {
        return withRules(attacher -> host.gateway().hide(attacher, address));
    }

    /** Attaches an endpoint of Docker, which then finds its interface as {@link DeviceNames#innerOfEndpoint}. */
    public CompletionStage<Attachment> offer(
            String endpoint, String identifier, List<IpPrefix> addresses, MacAddress mac, int maxMtu) {
        return run(attacher -> {
            Attachment made = attacher.offered().make(endpoint, identifier, addresses, mac, maxMtu);
            host.attached().attached(made);
            return made;
        });
    }

    /** The identifiers of the interfaces that are in a container. */
    public CompletionStage<Set<String>> inContainers() {
        return run(attacher -> attacher.offered().inContainers());
    }

    /** Joins another Linux bridge of this host to the network, with all that is on it; false if it was joined. */
    public CompletionStage<Boolean> join(String otherBridge) {
        return withRules(attacher -> host.gateway().join(attacher, otherBridge));
    }

    /** Separates it again; false if it was not joined. */
    public CompletionStage<Boolean> part(String otherBridge) {
        return withRules(attacher -> host.gateway().part(attacher, otherBridge));
    }

    /** Completes when the host has the rules that follow from the change. */
    private CompletionStage<Boolean> withRules(Work<CompletionStage<Boolean>> change) {
        return run(change).thenCompose(rules -> rules);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
