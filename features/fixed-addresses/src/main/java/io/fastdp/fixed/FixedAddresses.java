package io.fastdp.fixed;

import com.google.common.base.Stopwatch;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Iterables;
import com.google.common.collect.MapDifference;
import com.google.common.collect.Maps;
import io.fastdp.base.file.DeferredWriter;
import io.fastdp.base.file.StateFile;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.base.retry.SupervisedLoop;
import io.fastdp.controller.attach.AttachedContainers;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.BridgePorts;
import io.fastdp.controller.attach.FixedAddressSource;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.fixed.gossip.AddressUse;
import io.fastdp.fixed.gossip.AddressUseGossip;
import io.fastdp.fixed.gossip.Holder;
import io.fastdp.fixed.pod.Grant;
import io.fastdp.fixed.reserved.GatewaySource;
import io.fastdp.fixed.reserved.ReservationTable;
import io.fastdp.fixed.reserved.Reservations;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.address.Spans;
import io.fastdp.ipam.service.AllocatorService;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.MeshEvent;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.topology.PeerDescription;
import io.fastdp.mesh.topology.PeerSummary;
import io.fastdp.mesh.topology.Topology;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.enforcement.PolicyControl;
import java.io.Closeable;
import java.io.IOException;
import java.net.Inet4Address;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the fixed range on one node. The thread {@code fastdp-fixed} announces who uses its addresses here, and passes the
 * announcements of all nodes on to the allocator and to network policies. On Kubernetes, {@link PodAddresses} gives the
 * addresses to pods. Thread-safe.
 */
public final class FixedAddresses implements Reservations.Range, Closeable {

    private static final Duration INTERVAL = Duration.ofSeconds(1);
    /** The interval while nothing waits for a timeout, in case a change was missed. */
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(10);

    private static final Duration MIN_INTERVAL = Duration.ofMillis(20);
    private static final Duration LIST_TIMEOUT = Duration.ofSeconds(10);
    /** The longest time from giving a pod its address until its interface exists. */
    private static final Duration ATTACH_TIME = Duration.ofSeconds(30);
    /** A new agent has not met the other nodes yet, so it cannot tell whose announcements it lacks. */
    private static final Duration START_TIME = Duration.ofSeconds(3);

    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(6);
    /** It is multiplied by the number of nodes, with which the file's size and its rate of changes grow. */
    private static final Duration SAVE_DELAY = Duration.ofMillis(100);

    private static final int MAX_PENDING = 4096;
    private static final String CAUSE = "fixed range";

    private final Cidr range;
    private final Node node;
    private final AddressUseGossip gossip;
    private final GossipChannel channel;
    private final DeferredWriter writer;
    private final ClusterAddressUses uses;
    private final SupervisedLoop loop;
    private final Stopwatch uptime = Stopwatch.createStarted();
    /** The addresses that pods have been given, and that are on no interface yet. */
    private final Set<AddressUse> granted = untilAttached();
    /** The grants of all nodes that this node has confirmed. Their announcements may not have arrived yet. */
    private final Set<AddressUse> confirmed = untilAttached();

    /** The addresses whose reservations have changed since the allocator was last told. */
    private final Set<Inet4Address> untold = ConcurrentHashMap.newKeySet();

    private volatile ClusterAddressUses.View view;
    private volatile Optional<PodAddresses> pods = Optional.empty();
    private Map<Inet4Address, String> toldPods = Map.of();

    /**
     * The parts of the agent that this class uses.
     *
     * @param services the Service ranges that overlap with the address range
     */
    public record Node(
            Mesh mesh,
            AllocatorService allocator,
            BridgePorts ports,
            Optional<Ipv6Range> ipv6,
            AttachedContainers attached,
            Supplier<List<IpPrefix>> services,
            ReservationTable reserved,
            OpenProblems problems) {}

    /**
     * Registers with the mesh, which must not have started yet.
     *
     * @param file keeps the other nodes' announcements for the next agent
     */
    public FixedAddresses(Cidr range, StateFile file, Node node) {
        this.range = range;
        this.node = node;
        this.loop = new SupervisedLoop("fixed", "Cannot update the fixed addresses", node.problems());
        this.uses = new ClusterAddressUses(range);
        this.view = new ClusterAddressUses.View(new FixedStatus(range, List.of(), Optional.empty()), Map.of(), false);
        this.gossip = new AddressUseGossip(node.mesh().view().self(), InstantSource.system(), this::onAnnouncement);
        file.read().ifPresent(gossip::restore);
        this.writer = new DeferredWriter(
                file,
                "fastdp-holders",
                node.problems(),
                "after a restart, an address of an unreachable node could be assigned again",
                gossip::toLines);
        node.problems().watch(gossip.overflow());
        this.channel = node.mesh().channel(AddressUseGossip.CHANNEL, gossip);
        node.attached().follow(all -> changed());
        node.reserved().follow(address -> {
            untold.add(address);
            changed();
        });
        node.mesh().addListener(event -> {
            if (event instanceof MeshEvent.ViewChanged) {
                changed();
            }
        });
    }

    private static Set<AddressUse> untilAttached() {
        return Collections.newSetFromMap(CacheBuilder.newBuilder()
                .expireAfterWrite(ATTACH_TIME)
                .maximumSize(MAX_PENDING)
                .<AddressUse, Boolean>build()
                .asMap());
    }

    /**
     * Starts the thread. Call this before the first pod is attached.
     *
     * @param api present on Kubernetes
     * @param allowed keeps the addresses that namespaces are allowed for the next agent
     * @param policies present if this node enforces network policies
     * @return who decides the addresses of pods; empty without an API server
     */
    public Optional<FixedAddressSource> start(
            Optional<ApiServerClient> api,
            StateFile allowed,
            Optional<PolicyControl> policies,
            GrantTransport transport,
            GatewaySource gateway) {
        GrantConfirmations confirmations = new GrantConfirmations(transport, () -> view.nodes(), CONFIRMATION_TIMEOUT);
        pods = api.map(client -> new PodAddresses(this, node, client, allowed, policies, confirmations, gateway));
        tellAllocator();

        // The thread's own requests renew the allocator's status too.
        node.allocator().listen(next -> {
            if (!next.equals(node.allocator().status())) {
                changed();
            }
        });
        loop.start(this::run, error -> {}, () -> LIST_TIMEOUT);
        return pods.map(FixedAddressSource.class::cast);
    }

    /** Returns the latest snapshot, without blocking. */
    public FixedStatus status() {
        FixedStatus now = view.status();
        return new FixedStatus(
                range, now.holders(), now.mismatch(), node.reserved().all());
    }

    @Override
    public Cidr network() {
        return range;
    }

    @Override
    public List<Span> unusable() {
        return unusable(node.allocator().status().defaultSubnet());
    }

    List<Span> unusable(Cidr subnet) {
        List<Span> all = new ArrayList<>();
        Cidr.ipv4(node.services().get()).forEach(services -> all.add(Span.of(services)));
        Stream.of(subnet, node.allocator().status().range())
                .map(Span::of)
                .filter(each -> each.size() > 2)
                .forEach(each -> {
                    all.add(Span.ofAddress(each.start()));
                    all.add(Span.ofAddress(each.end() - 1));
                });
        return Spans.join(all);
    }

    @Override
    public List<AddressUse> containers() throws IOException {
        requireComplete();
        return uses(any -> true).toList();
    }

    /** Fails unless the explicit claims of the other nodes are known. */
    void requireComplete() throws IOException {
        if (!view.isComplete()) {
            throw new IOException("not all nodes have said yet which fixed addresses they use");
        }
    }

    /** Announces a pod's address before the pod can send from it. */
    void granted(AddressUse use) {
        granted.add(use);
        changed();
    }

    /**
     * Prepares this node for a pod that is about to be attached on any node. Blocks until network policies apply no earlier
     * holder's labels to its address.
     *
     * @return the holder of an explicit claim of the address. Later claims are refused
     */
    public Optional<String> confirm(Grant grant) throws InterruptedException, ExecutionException, TimeoutException {
        if (!range.contains(grant.address())) {
            return Optional.empty();
        }
        confirmed.removeIf(each -> each.pod().filter(grant.replaced()::contains).isPresent());
        confirmed.add(AddressUse.of(grant.address(), grant.pod()));
        tellAllocator(); // before it is listed, so that no claim falls in between
        update();
        if (pods.isPresent()) {
            pods.get().forget(grant.replaced()).toCompletableFuture().get();
        }
        return status().holdersWithReserved().stream()
                .filter(each -> each.use().address().equals(grant.address())
                        && each.use().pod().isEmpty())
                .map(Holder::toString)
                .findFirst();
    }

    private void onAnnouncement() {
        writer.saveWithin(SAVE_DELAY.multipliedBy(view.nodes().size() + 1L));
        changed();
    }

    void changed() {
        loop.wake();
    }

    private void run() throws InterruptedException, ExecutionException, TimeoutException {
        while (loop.nextRound()) {
            update();
            boolean isIdle = pods.isEmpty() && view.isComplete() && confirmed.isEmpty();
            if (loop.awaitChange(isIdle ? IDLE_INTERVAL : INTERVAL)) {
                loop.pause(MIN_INTERVAL);
            }
        }
    }

    private synchronized void update() throws InterruptedException, ExecutionException, TimeoutException {
        Map<String, List<Cidr>> allocated =
                node.allocator().allAddresses().get(LIST_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        List<Attachment> containers = node.attached().lastPublished();
        Topology topology = node.mesh().view().topology();
        gossip.announce(topology.self().summary().uid().value(), range, local(allocated, containers))
                .ifPresent(channel::broadcast);

        Map<PeerName, String> owners = new HashMap<>();
        node.allocator().status().entries().forEach(entry -> owners.put(entry.peer(), entry.nickName()));
        List<PeerSummary> reachable =
                topology.peers().stream().map(PeerDescription::summary).toList();
        ClusterAddressUses.View next = uses.update(gossip.all(), reachable, owners, uptime.elapsed());
        boolean isStarting = reachable.size() == 1 && uptime.elapsed().compareTo(START_TIME) < 0;
        view = new ClusterAddressUses.View(next.status(), next.nodes(), next.isComplete() && !isStarting);

        next.status()
                .mismatch()
                .ifPresentOrElse(
                        text -> node.problems().report(CAUSE, ProblemCode.FIXED_RANGE_MISMATCH, text),
                        () -> node.problems().resolve(CAUSE));
        next.status().holders().forEach(each -> confirmed.remove(each.use()));
        tellAllocator();
        pods.ifPresent(it -> it.update(podUids(), containers));
    }

    private Set<AddressUse> local(Map<String, List<Cidr>> allocated, List<Attachment> containers) {
        Map<Inet4Address, AddressUse> all = new HashMap<>();
        allocated.forEach((identifier, addresses) -> addresses.stream()
                .map(Cidr::address)
                .filter(range::contains)
                .forEach(address -> all.put(address, new AddressUse(address, identifier, Optional.empty()))));
        Set<AddressUse> result = new HashSet<>();
        for (Attachment each : containers) {
            for (Inet4Address address : each.pod().isPresent() ? addressesOf(each) : Set.<Inet4Address>of()) {
                String identifier = each.identifier().orElse("");
                boolean isAllocated = all.remove(address, new AddressUse(address, identifier, Optional.empty()));
                result.add(new AddressUse(address, isAllocated ? identifier : "", each.pod()));
            }
        }
        granted.removeIf(waiting -> result.stream()
                .anyMatch(each -> each.address().equals(waiting.address())
                        && each.pod().orElseThrow().isSame(waiting.pod().orElseThrow())));
        result.addAll(granted);
        result.addAll(all.values());
        return result;
    }

    /** The addresses of the range that a container was given. Those that it has added itself do not count. */
    Set<Inet4Address> addressesOf(Attachment container) {
        return node.attached().ownership().allocatedTo(container).stream()
                .flatMap(each -> Ipv6Range.originOf(each, node.ipv6()).stream())
                .filter(range::contains)
                .collect(Collectors.toSet());
    }

    private Stream<AddressUse> uses(Predicate<Holder> which) {
        return Stream.concat(view.status().holders().stream().filter(which).map(Holder::use), confirmed.stream());
    }

    /** The uids of the pods that have each address on a reachable node. */
    private Map<Inet4Address, Set<String>> podUids() {
        Map<Inet4Address, Set<String>> uids = new HashMap<>();
        uses(Holder::isReachable)
                .forEach(each -> each.pod()
                        .filter(pod -> !pod.uid().isEmpty())
                        .ifPresent(pod -> uids.computeIfAbsent(each.address(), any -> new HashSet<>())
                                .add(pod.uid())));
        return uids;
    }

    private synchronized void tellAllocator() {
        Map<Inet4Address, String> held = new HashMap<>();
        uses(any -> true).filter(AddressUse::isFixed).forEach(each -> held.put(each.address(), "pod " + each.holder()));
        MapDifference<Inet4Address, String> difference = Maps.difference(toldPods, held);
        toldPods = held;
        Map<Inet4Address, Optional<String>> changes = new HashMap<>();
        for (Inet4Address address : Iterables.concat(
                Iterables.consumingIterable(untold),
                difference.entriesOnlyOnLeft().keySet(),
                difference.entriesOnlyOnRight().keySet(),
                difference.entriesDiffering().keySet())) {
            changes.put(
                    address,
                    node.reserved()
                            .at(address)
                            .map(each -> each.toHolder().toString())
                            .or(() -> Optional.ofNullable(held.get(address))));
        }
        if (!changes.isEmpty()) {
            node.allocator().post(new AllocatorEvent.FixedRangeChanged(range, changes));
        }
    }

    @Override
    public void close() {
        loop.interrupt();
        writer.close();
        pods.ifPresent(PodAddresses::close);
    }
}
