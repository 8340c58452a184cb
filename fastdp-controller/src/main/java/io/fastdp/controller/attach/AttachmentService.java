package io.fastdp.controller.attach;

import io.fastdp.base.concurrent.Transaction;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.device.BridgeException;
import io.fastdp.ipam.AddressAssignments;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.AllocatorReply;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.service.AddressControl;
import io.fastdp.netlink.route.IpPrefix;
import java.io.IOException;
import java.net.Inet4Address;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entry point for attaching containers and the host to the network. It allocates addresses, creates the interface
 * and its routes, and waits for network policies; a failed attachment is rolled back. Thread-safe; no method blocks,
 * and waiting for an address holds no thread.
 */
public final class AttachmentService {
    /** The identifier of the bridge's own addresses. */
    public static final String EXPOSED = AddressAssignments.HOST;

    private static final Logger LOG = LoggerFactory.getLogger(AttachmentService.class);

    private final String bridge;
    private final BridgePorts ports;
    private final Optional<AddressControl> allocator;
    private final Executor later;
    private final Optional<Ipv6Range> ipv6;
    private final NetworkRole role;
    private final IsolatedSubnets isolation;
    private final AttachmentHooks hooks;
    /** The latest unfinished attachment of each container, by its identifier. */
    private final Map<String, Transaction<?>> attempts = new ConcurrentHashMap<>();

    /**
     * An attached container.
     *
     * @param addresses in the order in which they were wanted
     * @param gateway the bridge's address or the shared gateway, if the container's routes lead there
     */
    public record Attached(List<Cidr> addresses, Optional<Inet4Address> gateway, Attachment attachment) {}

    /**
     * Creates the service for one bridge.
     *
     * @param allocator absent if no addresses are handed out
     * @param later runs its task after the timeout for creating an interface
     */
    public AttachmentService(
            String bridge,
            BridgePorts ports,
            Optional<AddressControl> allocator,
            Optional<Ipv6Range> ipv6,
            Executor later,
            NetworkRole role,
            IsolatedSubnets isolation,
            AttachmentHooks hooks) {
        this.isolation = isolation;
        this.hooks = hooks;
        this.role = role;
        this.ipv6 = ipv6;
        this.bridge = bridge;
        this.ports = ports;
        this.allocator = allocator;
        this.later = later;
    }

    /**
     * The identifier that reserves an address, so that no container gets it. Any host may still {@linkplain #expose
     * expose} it.
     */
    public static String reservationOf(Inet4Address address) {
        return "docker-reserved:" + address.getHostAddress();
    }

    /** Groups requested addresses so that one interface can have each group. */
    public Collection<List<RequestedAddress>> byNetwork(List<RequestedAddress> wanted) {
        return wanted.stream()
                .collect(Collectors.groupingBy(
                        each -> RequestedAddress.named(each).flatMap(isolation::networkOf),
                        LinkedHashMap::new,
                        Collectors.toList()))
                .values();
    }

    /** The name of the bridge. */
    public String bridge() {
        return bridge;
    }

    /** Whether the containers have their primary interface on another network, so that this one has no gateway. */
    public boolean isSecondary() {
        return role == NetworkRole.SECONDARY;
    }

    /** The operations on the bridge that need no address allocation. */
    public BridgePorts ports() {
        return ports;
    }

    /** Address allocation; empty if it is off. */
    public Optional<AddressControl> addresses() {
        return allocator;
    }

    /** Empty if containers get no IPv6 addresses. */
    public Optional<Ipv6Range> ipv6() {
        return ipv6;
    }

    /** The interface addresses that a container gets for an allocated IPv4 address. */
    public List<IpPrefix> ofContainer(Cidr assigned) {
        return ipv6.map(range -> range.addresses(assigned)).orElse(List.of(assigned.prefix()));
    }

    /** Whether a pod can have this address without the allocator. */
    public boolean isFixed(Inet4Address address) {
        return hooks.fixedAddresses().filter(source -> source.covers(address)).isPresent();
    }

    /** Whether an interface with this address would join an isolated network. */
    public boolean isIsolated(Cidr address) {
        return isolation.networkOf(address).isPresent();
    }

    /** Attaches a container. */
    public Transaction<Attached> attach(AttachRequest request) {
        Transaction<Attached> transaction = new Transaction<>();
        InterfaceRequest link = request.link();
        return transaction.commitAfter(afterRollback(request.identifier(), transaction)
                .thenCompose(undone -> inSequence(
                        request.addresses(), each -> resolve(transaction, link.pod(), link.interfaceName(), each)))
                .thenCompose(wanted -> attach(transaction, request, wanted)));
    }

    private CompletionStage<Attached> attach(
            Transaction<?> transaction, AttachRequest request, List<RequestedAddress> wanted) {
        Optional<RequestedAddress.Launcher> launcher = wanted.stream()
                .findFirst()
                .flatMap(first -> first instanceof RequestedAddress.Given given ? given.launcher() : Optional.empty());
        InterfaceRequest link =
                launcher.map(it -> request.link().forGuest(it.role())).orElse(request.link());
        Optional<Ipv6Range> derived = request.derivesIpv6() ? ipv6 : Optional.empty();
        return inSequence(wanted, each -> assign(transaction, each, request.identifier()))
                .thenCompose(addresses -> gateway(transaction, request.routed(), addresses)
                        // The host needs an address of its own even to route for a shared gateway.
                        .thenApply(own -> own.map(launcher.flatMap(RequestedAddress.Launcher::gateway)::orElse))
                        .thenCompose(gateway -> attachInterface(transaction, link.with(addresses, gateway, derived))
                                .thenApply(made -> new Attached(addresses, gateway, made))));
    }

    /**
     * Completes when the container's last attempt has been rolled back, if that has failed. Otherwise a retry would
     * adopt the address and the interface that the rollback then removes.
     */
    private CompletionStage<?> afterRollback(String identifier, Transaction<?> next) {
        next.nowWaitingFor(() -> "the rollback of an earlier attempt");
        Transaction<?> last = attempts.put(identifier, next);
        var _ = next.finished().handle((done, failure) -> attempts.remove(identifier, next));
        return last == null || last.isAwaited()
                ? CompletableFuture.completedFuture(null)
                : last.finished().handle((done, failure) -> null);
    }

    /** Assigns an address for an interface that another program makes. */
    public Transaction<Cidr> assign(String identifier, RequestedAddress wanted) {
        return assign(identifier, wanted, Optional.empty(), "");
    }

    /** Assigns an address for an interface that another CNI plugin makes, perhaps in a pod. */
    public Transaction<Cidr> assign(
            String identifier, RequestedAddress wanted, Optional<PodRef> pod, String interfaceName) {
        Transaction<Cidr> transaction = new Transaction<>();
        return transaction.commitAfter(resolve(transaction, pod, interfaceName, wanted)
                .thenCompose(resolved -> assign(transaction, resolved, identifier)));
    }

    private CompletionStage<RequestedAddress> resolve(
            Transaction<?> transaction, Optional<PodRef> pod, String interfaceName, RequestedAddress wanted) {
        transaction.nowWaitingFor(() -> "the API server, which decides on fixed addresses");
        return hooks.fixedAddresses()
                .flatMap(source -> pod.map(it -> source.resolve(it, interfaceName, wanted, transaction::isAwaited)))
                .orElseGet(() -> CompletableFuture.completedFuture(wanted));
    }

    /**
     * Gives the bridge addresses, so that this host reaches the containers.
     */
    public Transaction<List<Cidr>> expose(List<RequestedAddress> wanted, ExposeMode mode) {
        Transaction<List<Cidr>> transaction = new Transaction<>();
        return transaction.commitAfter(inSequence(
                        wanted, each -> unreserve(each).thenCompose(done -> assign(transaction, each, EXPOSED)))
                .thenCompose(addresses -> inSequence(
                        addresses,
                        address -> ports.expose(address, mode).thenApply(added -> {
                            if (added) {
                                transaction.onRollback(() -> ports.hide(address));
                            }
                            return address;
                        }))));
    }

    private CompletionStage<?> unreserve(RequestedAddress wanted) {
        return wanted instanceof RequestedAddress.Fixed fixed
                ? hooks.releaseReservation().apply(fixed.address().address())
                : CompletableFuture.completedFuture(null);
    }

    /** Applies an asynchronous operation to each item in sequence. */
    private static <A, B> CompletionStage<List<B>> inSequence(List<A> all, Function<A, CompletionStage<B>> work) {
        CompletionStage<List<B>> done = CompletableFuture.completedFuture(new ArrayList<>());
        for (A each : all) {
            done = done.thenCompose(before -> work.apply(each).thenApply(next -> {
                before.add(next);
                return before;
            }));
        }
        return done.thenApply(List::copyOf);
    }

    private CompletionStage<Cidr> assign(Transaction<?> transaction, RequestedAddress wanted, String identifier) {
        return switch (wanted) {
            case RequestedAddress.Given given -> CompletableFuture.completedFuture(given.address());
            case RequestedAddress.Fixed fixed
            when allocator.isEmpty() && fixed.evenLater() -> CompletableFuture.completedFuture(fixed.address());
            case RequestedAddress.Fixed fixed -> claim(transaction, identifier, fixed);
            case RequestedAddress.Free free -> allocate(transaction, identifier, free.subnet());
        };
    }

    private CompletionStage<Cidr> allocate(Transaction<?> transaction, String identifier, Optional<Cidr> subnet) {
        waitForAllocator(transaction, subnet);
        return ask(transaction, n -> new AllocatorEvent.Allocate(n, identifier, subnet, false))
                .thenCompose(reply -> reply instanceof AllocatorReply.Addresses given
                        ? assigned(transaction, identifier, given.addresses().getFirst(), given.fresh())
                        : refused(transaction, identifier, "", reply));
    }

    private CompletionStage<Cidr> claim(Transaction<?> transaction, String identifier, RequestedAddress.Fixed fixed) {
        Cidr wanted = fixed.address();
        waitForAllocator(transaction, Optional.of(new Cidr(wanted.address(), Integer.SIZE)));
        return ask(transaction, n -> new AllocatorEvent.Lookup(n, identifier, Optional.of(wanted.network())))
                .thenCompose(before -> {
                    boolean isNew = !(before instanceof AllocatorReply.Addresses held
                            && held.addresses().contains(wanted));
                    return ask(
                                    transaction,
                                    n -> new AllocatorEvent.Claim(n, identifier, wanted, false, fixed.evenLater()))
                            .thenCompose(reply -> reply instanceof AllocatorReply.Done
                                    ? assigned(transaction, identifier, wanted, isNew)
                                    : refused(transaction, identifier, wanted.toString(), reply));
                });
    }

    private void waitForAllocator(Transaction<?> transaction, Optional<Cidr> subnet) {
        allocator.ifPresent(it -> transaction.nowWaitingFor(
                () -> it.status().waitReason(subnet.orElse(it.status().defaultSubnet()))));
    }

    private CompletionStage<Cidr> assigned(Transaction<?> transaction, String identifier, Cidr address, boolean isNew) {
        transaction.nowWaitingFor(() -> "the kernel");
        if (isNew) {
            transaction.onRollback(() -> release(identifier, address));
        }
        return CompletableFuture.completedFuture(address);
    }

    private CompletionStage<?> release(String identifier, Cidr address) {
        return allocator
                .orElseThrow()
                .ask(n -> new AllocatorEvent.Free(n, identifier, address.address()))
                .thenAccept(reply -> {
                    if (!(reply instanceof AllocatorReply.Done)) {
                        throw new IllegalStateException(address + " stays with " + identifier + " (" + text(reply)
                                + "): release it with 'fastdp ip free " + identifier + " "
                                + address.address().getHostAddress() + "'");
                    }
                });
    }

    /** Also logs the reason, since a script may ignore the response. */
    private static <T> CompletionStage<T> refused(
            Transaction<?> transaction, String identifier, String wanted, AllocatorReply reply) {
        if (transaction.isAwaited()) {
            LOG.warn("[allocator] No address for {}: {}", identifier, text(reply));
        }
        return CompletableFuture.failedFuture(new UnassignedException(text(reply), wanted));
    }

    private static String text(AllocatorReply reply) {
        return reply instanceof AllocatorReply.Failed failed
                ? failed.text()
                : "cancelled: the agent is stopping, or has handed its addresses over";
    }

    /** Sends a request to the allocator. If the caller cancels, the request is withdrawn but still gets a reply. */
    private CompletionStage<AllocatorReply> ask(
            Transaction<?> transaction, LongFunction<AllocatorEvent.Request> request) {
        if (allocator.isEmpty()) {
            return CompletableFuture.failedFuture(new UnassignedException("IPAM is disabled on this agent", ""));
        }
        AddressControl addresses = allocator.get();
        AtomicLong number = new AtomicLong();
        CompletableFuture<AllocatorReply> reply = addresses.ask(n -> {
            number.set(n);
            return request.apply(n);
        });
        if (!reply.isDone()) {
            var _ = transaction.result().handle((made, failure) -> {
                if (!reply.isDone()) {
                    addresses.withdraw(number.get());
                }
                return null;
            });
        }
        return reply;
    }

    /** Finds the container's gateway among the bridge's addresses, and allocates one if there is none. */
    private CompletionStage<Optional<Inet4Address>> gateway(
            Transaction<?> transaction, boolean routed, List<Cidr> addresses) {
        if (!routed) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        Cidr container = addresses.get(0);
        if (isolation.networkOf(container).isPresent()) {
            return CompletableFuture.failedFuture(
                    new BridgeException(
                            container.network()
                                    + " is an isolated network, so the host cannot be its gateway: use the default subnet, or name a container as the gateway"));
        }
        return ports.bridgeAddresses().thenCompose(own -> {
            Optional<AllocatorStatus> status = allocator.map(AddressControl::status);
            Optional<Inet4Address> found = GatewaySelector.of(container, own, status.map(AllocatorStatus::range));
            if (found.isPresent()) {
                return CompletableFuture.completedFuture(found);
            }
            Transaction<List<Cidr>> exposing = expose(
                    List.of(new RequestedAddress.Free(status.flatMap(it -> subnet(container, it)))),
                    ExposeMode.GATEWAY);
            transaction.nowWaitingFor(() -> "the gateway, which waits for " + exposing.waitingFor());
            // Other containers may come to use the gateway, so it is not rolled back with this one.
            return transaction
                    .whileAwaited(exposing.result())
                    .thenApply(given -> Optional.of(given.get(0).address()));
        });
    }

    /**
     * Where the bridge gets an address for this container: the default subnet, unless the container is in another one
     * of the range.
     */
    private static Optional<Cidr> subnet(Cidr container, AllocatorStatus status) {
        boolean inAnother = status.range().contains(container.address())
                && !status.defaultSubnet().contains(container.address());
        return inAnother ? Optional.of(container.network()) : Optional.empty();
    }

    private CompletionStage<Attachment> attachInterface(Transaction<?> transaction, InterfaceRequest wanted) {
        later.execute(() -> transaction.result().completeExceptionally(AttachExecutor.timeout()));
        transaction.nowWaitingFor(() -> "the kernel to create the interface");
        return ports.attach(wanted, transaction::isAwaited).thenCompose(result -> {
            transaction.onRollback(() -> ports.undo(result));
            return inSequence(hooks.admissions(), each -> {
                        transaction.nowWaitingFor(each::subject);
                        return each.check().apply(result.attachment()).thenApply(done -> each);
                    })
                    .thenApply(admitted -> result.attachment());
        });
    }

    /** The allocator refused to assign an address. */
    public static final class UnassignedException extends IOException {
        private static final long serialVersionUID = 1L;

        private final String wanted;

        UnassignedException(String reason, String wanted) {
            super(reason);
            this.wanted = wanted;
        }

        /** The particular address that was wanted; blank if any would do. */
        public String wanted() {
            return wanted;
        }
    }
}
