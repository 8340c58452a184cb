package io.fastdp.docker;

import com.google.common.collect.Sets;
import io.fastdp.base.concurrent.Futures;
import io.fastdp.controller.attach.AttachRequest;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.controller.attach.InterfaceOptions;
import io.fastdp.controller.attach.InterfaceRequest;
import io.fastdp.controller.attach.NamespaceRef;
import io.fastdp.controller.attach.RequestedAddress;
import io.fastdp.dns.DnsService;
import io.fastdp.dns.NameEntry;
import io.fastdp.ipam.address.Cidr;
import java.io.IOException;
import java.net.Inet4Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles Docker's events for containers that start, stop or are removed: it attaches containers to the overlay network
 * and maintains their DNS names. A container joins the overlay in one of two ways.
 *
 * <p><b>On a network of fastdp's Docker network plugin</b> ({@code docker run --net}), Docker sets up the interface
 * through three calls to {@link NetworkPlugin}, and then starts the container:
 *
 * <ol>
 *   <li>{@code RequestAddress} allocates an address from IPAM.
 *   <li>{@code CreateEndpoint} creates a veth pair and attaches its host end to the bridge.
 *   <li>{@code Join} names the other end, which Docker moves into the container and configures.
 *   <li>Docker starts the container and emits a {@code start} event. {@link #inspect} registers its DNS names.
 * </ol>
 *
 * <p><b>With the variable {@code WEAVE_CIDR}</b> in its environment, a container asks the agent directly for overlay
 * addresses. Docker knows nothing of the overlay, and the container is already running when it gets its interface:
 *
 * <ol>
 *   <li>The {@code start} event leads to {@link #inspect}, which finds the variable. It counts only if the operator
 *       has set it, and not the container's image.
 *   <li>{@link #attach} allocates free addresses or reserves the specified ones. It creates the interface {@code ethwe}
 *       in the container's network namespace, as {@code fastdp attach} does. A failure is logged and shown by {@code
 *       fastdp status}.
 *   <li>{@link #updateNames} registers the DNS names once the interface exists.
 * </ol>
 *
 * <p>When a container stops, its names are removed. On a network of the plugin, Docker itself releases the interface
 * and the address. {@code WEAVE_CIDR} addresses are kept for 30 seconds in case the container restarts. So are those
 * that {@link LivenessReporter} looks after.
 *
 * <p>{@link DockerIntegration} delivers the events, and calls {@link #resync} after each reconnect to catch up on
 * missed ones. Confined to the thread {@code fastdp-docker}.
 */
final class ContainerLifecycle {
    /** The prefix of the IPAM identifier for addresses requested by {@code WEAVE_CIDR}. */
    private static final String ID_PREFIX = "docker-env:";

    /** A container that is restarted within this time keeps its addresses. */
    private static final Duration RELEASE_DELAY = Duration.ofSeconds(30);

    private static final Duration IMAGE_RETRY_DELAY = Duration.ofSeconds(5);

    /** The states in which a container has a process, or is about to have one again. Only Podman has the last one. */
    private static final Set<String> LIVE_STATES = Set.of("running", "paused", "restarting", "stopping");

    private static final Logger LOG = LoggerFactory.getLogger(ContainerLifecycle.class);

    private final DockerApi docker;
    private final AttachmentService attachments;
    private final Optional<DnsService> names;
    private final InterfaceOptions options;
    private final Predicate<String> hasMulticastRoute;
    private final ScheduledExecutorService thread;
    private final Map<String, Boolean> isOurNetwork = new HashMap<>();
    private final Map<String, Running> running = new HashMap<>();
    private final Map<String, String> problems = new ConcurrentHashMap<>();
    private final LivenessReporter liveness;

    /** Whether {@link #running} is complete: no event has been missed since the last {@link #resync}. */
    private volatile boolean isInSync;

    /** The state of a container from its start until it stops. */
    private static final class Running {
        private ContainerInfo container;
        private List<Inet4Address> attached = List.of();
        private Optional<Future<?>> attaching = Optional.empty();
        private Set<Name> named = Set.of();

        /** The networks that the container has left since it was last inspected. */
        private final Set<String> left = new HashSet<>();

        Running(ContainerInfo container) {
            this.container = container;
        }
    }

    private record Name(String hostname, Inet4Address address) {
        static Name of(NameEntry entry) {
            return new Name(entry.hostname(), entry.address());
        }
    }

    ContainerLifecycle(
            DockerApi docker,
            AttachmentService attachments,
            Optional<DnsService> names,
            boolean multicast,
            Predicate<String> hasMulticastRoute,
            ScheduledExecutorService thread) {
        this.docker = docker;
        this.attachments = attachments;
        this.names = names;
        this.options = multicast ? InterfaceOptions.DEFAULT : InterfaceOptions.WITHOUT_ROUTES;
        this.hasMulticastRoute = hasMulticastRoute;
        this.thread = thread;
        this.liveness = new LivenessReporter(attachments, id -> isInSync && !running.containsKey(id), thread);
    }

    /** Returns one line for each container that could not be attached. Thread-safe. */
    Collection<String> problems() {
        return problems.values();
    }

    /** Reconciles with the running containers, after events may have been missed. */
    void resync() throws IOException {
        isOurNetwork.clear();
        Set<String> live = docker.allContainers().stream()
                .filter(each -> LIVE_STATES.contains(each.state()))
                .map(ContainerInfo.Summary::id)
                .collect(Collectors.toSet());
        Set.copyOf(running.keySet()).stream().filter(id -> !live.contains(id)).forEach(this::stopped);
        names.ifPresent(it -> it.table().remove(each -> each.isOfDocker() && !live.contains(each.container())));
        attachments.addresses().ifPresent(addresses -> {
            var _ = addresses
                    .allAddresses()
                    .thenAccept(all -> all.keySet().stream()
                            .filter(owner ->
                                    owner.startsWith(ID_PREFIX) && !live.contains(owner.substring(ID_PREFIX.length())))
                            .forEach(owner -> releaseLater(owner.substring(ID_PREFIX.length()))));
        });
        for (String id : live) {
            inspect(id);
        }
        isInSync = true;
        sweep();
    }

    /** Records that the containers' states are unknown until the next {@link #resync}. Thread-safe. */
    void connectionLost() {
        isInSync = false;
    }

    /** Lets the allocator release the addresses of tracked containers that are still stopped. Call it regularly. */
    void sweep() {
        liveness.sweep();
    }

    /** Handles an event of a container. */
    void handle(String action, String id) throws IOException {
        switch (action) {
            case "die" -> stopped(id);
            case "destroy", "remove" -> destroyed(id); // the second is Podman's word
            default -> inspect(id);
        }
    }

    /** Handles a container that has started or changed: attaches it if it is new, and updates its DNS names. */
    private void inspect(String id) throws IOException {
        Optional<ContainerInfo> found = docker.container(id).filter(each -> each.pid() != 0);
        Running run = running.get(id);
        if (found.isEmpty()
                || (run != null && run.container.pid() != found.get().pid())) {
            stopped(id);
            run = null;
        }
        if (found.isEmpty()) {
            return;
        }
        for (ContainerInfo.Endpoint endpoint : found.get().networkSettings().endpoints()) {
            readNetwork(endpoint.networkId());
        }
        if (run == null) {
            run = new Running(found.get());
            running.put(id, run);
            liveness.report(id, true);
            attach(run);
        }
        run.container = found.get();
        run.left.clear();
        addBackupRoutes(run, 2);
        updateNames(run);
    }

    /** Handles a container that has left a network. It does not query Docker, which may be shutting down. */
    void disconnected(String id, String networkId) {
        Running run = running.get(id);
        if (run != null) {
            run.left.add(networkId);
            if (isMulticastNetwork(networkId)) {
                addBackupRoutes(run, 1); // no inspection may have seen both networks
            }
            updateNames(run);
        }
    }

    private void addBackupRoutes(Running run, int minNetworks) {
        Set<String> addresses = run.container.networkSettings().endpoints().stream()
                .filter(each -> isMulticastNetwork(each.networkId()) && !run.left.contains(each.networkId()))
                .map(ContainerInfo.Endpoint::address)
                .collect(Collectors.toSet());
        if (addresses.size() >= minNetworks) {
            BackupMulticastRoutes.add(run.container, addresses);
        }
    }

    private boolean isMulticastNetwork(String id) {
        return isOurNetwork.getOrDefault(id, false) && hasMulticastRoute.test(id);
    }

    private void readNetwork(String id) throws IOException {
        if (!id.isEmpty() && !isOurNetwork.containsKey(id)) {
            isOurNetwork.put(id, docker.isOurNetwork(id));
        }
    }

    private void attach(Running run) {
        ContainerInfo container = run.container;
        List<RequestedAddress> wanted;
        try {
            wanted = container.requestedAddresses();
            if (wanted.isEmpty()) {
                return;
            }
            requireOperatorsVariable(container);
        } catch (IllegalArgumentException e) {
            failed(container, e);
            return;
        } catch (IOException e) {
            // One unreadable image must not hold up the events of other containers.
            failed(container, e);
            attachLater(run);
            return;
        }
        problems.remove(container.id());
        CompletableFuture<List<Inet4Address>> result = attachInterfaces(container, wanted);
        run.attaching = Optional.of(result);
        var _ = result.whenCompleteAsync(
                (attached, failure) -> {
                    if (!run.equals(running.get(container.id()))) {
                        return;
                    }
                    run.attaching = Optional.empty();
                    if (failure == null) {
                        run.attached = attached;
                        updateNames(run);
                    } else {
                        failed(container, Futures.cause(failure));
                    }
                },
                thread);
    }

    private void requireOperatorsVariable(ContainerInfo container) throws IOException {
        if (container.image().isEmpty()) {
            return;
        }
        ContainerInfo.Image image = docker.image(container.image())
                .orElseThrow(() -> new IllegalArgumentException(
                        "its image was removed, so it is unknown who set the variable; recreate the container"));
        if (container.inheritsVariableFrom(image)) {
            throw new IllegalArgumentException("its image sets that value, and an image may not choose its network;"
                    + " run the container with '-e WEAVE_CIDR=none', or with a value that differs from the image's");
        }
    }

    private void attachLater(Running run) {
        Runnable retry = () -> {
            if (run.equals(running.get(run.container.id()))) {
                attach(run);
            }
        };
        var _ = thread.schedule(retry, IMAGE_RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Each isolated network gets an interface of its own. Cancelling the result cancels those that are not ready. */
    private CompletableFuture<List<Inet4Address>> attachInterfaces(
            ContainerInfo container, List<RequestedAddress> wanted) {
        String owner = ID_PREFIX + container.id();
        List<CompletableFuture<AttachmentService.Attached>> all = new ArrayList<>();
        for (List<RequestedAddress> group : attachments.byNetwork(wanted)) {
            InterfaceRequest link = new InterfaceRequest(
                    container.id(),
                    new NamespaceRef.OfProcess(container.pid()),
                    List.of(),
                    InterfaceRequest.DEFAULT_INTERFACE + (all.isEmpty() ? "" : "-" + all.size()),
                    Optional.of(owner),
                    all.isEmpty() ? options : InterfaceOptions.WITHOUT_ROUTES);
            all.add(attachments
                    .attach(AttachRequest.unrouted(owner, group, link))
                    .result());
        }
        var result = CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
                .thenApply(done -> all.stream()
                        .flatMap(each -> each.join().addresses().stream())
                        .map(Cidr::address)
                        .toList());
        var _ = result.whenComplete((done, failure) -> all.forEach(each -> each.cancel(false)));
        return result;
    }

    private void failed(ContainerInfo container, Throwable reason) {
        String line = "container " + container.name() + " has WEAVE_CIDR but is not attached: " + reason.getMessage();
        if (!line.equals(problems.put(container.id(), line))) {
            LOG.warn("Docker {}", line);
        }
    }

    /** Reconciles the container's DNS names. Names that {@code dns-add} gave to its addresses are kept. */
    private void updateNames(Running run) {
        if (names.isEmpty()) {
            return;
        }
        ContainerInfo container = run.container;
        String domain = names.get().domain();
        Set<Name> wanted = new HashSet<>();
        run.attached.forEach(
                address -> container.names(List.of(), domain).forEach(name -> wanted.add(new Name(name, address))));
        for (ContainerInfo.Endpoint endpoint : container.networkSettings().endpoints()) {
            String address = endpoint.address();
            String id = endpoint.networkId();
            if (!address.isEmpty() && isOurNetwork.getOrDefault(id, false) && !run.left.contains(id)) {
                container
                        .names(endpoint.aliases(), domain)
                        .forEach(name -> wanted.add(new Name(name, Cidr.parseAddress(address))));
            }
        }
        wanted.forEach(each -> names.get().table().add(each.hostname(), container.id(), each.address()));
        Set<Inet4Address> addresses = wanted.stream().map(Name::address).collect(Collectors.toSet());
        Set<Name> old = Sets.difference(run.named, wanted);
        if (run.attaching.isEmpty() && !wanted.equals(run.named)) {
            removeNames(container.id(), each -> old.contains(Name.of(each)) || !addresses.contains(each.address()));
            run.named = wanted;
        }
    }

    private void removeNames(String container, Predicate<NameEntry> which) {
        names.ifPresent(it -> it.table().remove(container, which));
    }

    /** Removes a stopped container's names, and schedules the release of its addresses. */
    private void stopped(String id) {
        Running run = running.remove(id);
        liveness.report(id, false);
        problems.remove(id);
        removeNames(id, any -> true);
        if (run != null && (run.attaching.isPresent() || !run.attached.isEmpty())) {
            run.attaching.ifPresent(result -> result.cancel(false));
            releaseLater(id);
        }
    }

    private void releaseLater(String id) {
        var _ = thread.schedule(() -> release(id), RELEASE_DELAY.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Handles a removed container. Also releases the addresses that {@code fastdp attach} assigned under its id. */
    private void destroyed(String id) {
        stopped(id);
        release(id);
        attachments.addresses().ifPresent(addresses -> {
            var _ = addresses
                    .allAddresses()
                    .thenAccept(all -> all.keySet().stream()
                            .filter(owner -> owner.equals(id) || owner.startsWith(id + ":"))
                            .forEach(addresses::release));
        });
    }

    /** Releases a container's {@code WEAVE_CIDR} addresses, unless it is running again. */
    private void release(String id) {
        if (!running.containsKey(id)) {
            attachments.addresses().ifPresent(addresses -> addresses.release(ID_PREFIX + id));
        }
    }
}
