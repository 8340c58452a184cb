package io.fastdp.controller.addressing;

import com.google.common.net.InetAddresses;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.base.text.Abridged;
import io.fastdp.controller.attach.AttachedContainers;
import io.fastdp.controller.attach.Attacher;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.controller.attach.ServiceRoutes;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.gateway.HostGateway;
import io.fastdp.controller.kernel.KernelScheduler;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.AllocatorReply;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.service.AllocatorService;
import io.fastdp.netlink.route.IpPrefix;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes Kubernetes Services work whose addresses lie inside the container network. It tells the allocator not to hand
 * out such addresses, maintains the {@link ServiceRoutes}, moves the bridge's address out of the Service ranges, and
 * reports the pods that have an address in them. It is idle until it receives such a range.
 *
 * <p>Thread-safe. The kernel is changed on the thread of the {@link KernelScheduler}.
 */
public final class ServiceRangeReconciler {
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    /** Longer than an attachment may take, which may have chosen the old gateway just before its replacement. */
    private static final Duration ATTACH_TIME = Duration.ofSeconds(12);

    private static final int MAX_NAMED = 10;
    private static final String TASK = "Service ranges";
    private static final Logger LOG = LoggerFactory.getLogger(ServiceRangeReconciler.class);

    private final Lock containers;
    private final OpenProblems problems;
    private final Cluster cluster;

    private volatile ServiceRanges ranges = ServiceRanges.NONE;

    private volatile Optional<Node> node = Optional.empty();

    // Confined to the scheduler's thread.
    private Routed routed = new Routed(List.of(), Set.of());
    private List<String> hidden = List.of();
    private CompletableFuture<?> replacing = CompletableFuture.completedFuture(null);

    /**
     * What only Kubernetes knows.
     *
     * @param fixed the bridge addresses that the operator has chosen, with prefix lengths. They are reported, not replaced
     * @param podNames names a pod whose interface records no name; must not block
     */
    public record Cluster(List<String> fixed, Function<InetAddress, Optional<String>> podNames) {
        public static final Cluster NONE = new Cluster(List.of(), address -> Optional.empty());
    }

    /** @param attacher used on the scheduler's thread only */
    private record Node(
            AllocatorService allocator,
            KernelScheduler scheduler,
            HostGateway gateway,
            Attacher attacher,
            Optional<Ipv6Range> ipv6) {}

    /** What the routes in the containers were last derived from. */
    private record Routed(List<IpPrefix> ranges, Set<IpPrefix> bridgeAddresses) {}

    /** @param containers held while all containers are changed, so that none is being attached */
    public ServiceRangeReconciler(Lock containers, OpenProblems problems, Cluster cluster) {
        this.cluster = cluster;
        this.containers = containers;
        this.problems = problems;
    }

    /** Begins to reconcile. Call it before {@link #update}. */
    public void start(
            Optional<Ipv6Range> ipv6,
            AllocatorService allocator,
            KernelScheduler scheduler,
            HostGateway gateway,
            Attacher attacher,
            AttachedContainers attached) {
        Node started = new Node(allocator, scheduler, gateway, attacher, ipv6);
        node = Optional.of(started);
        attached.follow(this::reportPods);
        scheduler.every(INTERVAL, TASK, () -> reconcile(started));
    }

    /** Replaces the ranges. No allocation that is requested after this call gets one of their addresses. */
    public synchronized void update(ServiceRanges next) {
        if (next.equals(ranges) || node.isEmpty()) {
            return;
        }
        Node started = node.get();
        started.allocator().post(new AllocatorEvent.NetworksExcluded(next.excluded()));
        ranges = next;
        if (next.coversPods()) {
            String text = "the Service ranges " + next.overlapping() + " cover all addresses for pods, so pods cannot"
                    + " reach Services in their own subnet; choose another IPALLOC_RANGE";
            LOG.error("{}", text);
            problems.report(TASK + " cover", ProblemCode.SERVICE_RANGE_COVERS_PODS, text);
        } else {
            LOG.info("Service ranges inside the pods' range, which get no pods and are routed: {}", next.routed());
            problems.resolve(TASK + " cover");
        }
        started.scheduler().run(TASK, () -> reconcile(started));
    }

    /** The Service ranges that containers reach through their gateway. */
    public List<IpPrefix> ranges() {
        return ranges.routed();
    }

    private void reconcile(Node on) throws IOException {
        ServiceRanges now = ranges;
        if (now.routed().isEmpty() && routed.ranges().isEmpty()) {
            return;
        }
        Routed wanted = new Routed(now.routed(), on.attacher().bridgeAddresses().all());
        ServiceRoutes routes = on.attacher().serviceRoutes();
        routes.onHost(now.routed());
        List<Cidr> inside = Cidr.ipv4(wanted.bridgeAddresses()).stream()
                .filter(now::excludes)
                .toList();
        if (!wanted.equals(routed) || (!inside.isEmpty() && !hidden.isEmpty())) {
            routeContainers(routes, wanted);
        }
        reportBridge(inside);
        // A container that cannot be found would lose its gateway.
        if (hidden.isEmpty() && replacing.isDone()) {
            inside.stream()
                    .filter(address -> !cluster.fixed().contains(address.toString()))
                    .findFirst()
                    .ifPresent(address -> requestReplacement(on, address));
        }
    }

    private void routeContainers(ServiceRoutes routes, Routed wanted) throws IOException {
        List<String> before = hidden;
        containers.lock();
        try {
            hidden = routes.inContainers(wanted.ranges());
        } finally {
            containers.unlock();
        }
        routed = wanted;
        if (!before.containsAll(hidden)) {
            LOG.warn(
                    "The network namespaces of the pods on {} cannot be found; recreate these pods if they reach no Service in {}",
                    hidden,
                    wanted.ranges());
        }
    }

    /** The old address stays allocated and in use until the new one works. */
    private void requestReplacement(Node on, Cidr old) {
        replacing = on.allocator()
                .ask(n -> new AllocatorEvent.Allocate(n, AttachmentService.EXPOSED, Optional.of(old.network()), false))
                .thenAccept(reply -> {
                    if (reply instanceof AllocatorReply.Addresses given) {
                        Cidr next = given.addresses().getFirst();
                        on.scheduler().run(TASK, () -> replace(on, old, next));
                    }
                });
    }

    private void replace(Node on, Cidr old, Cidr next) throws IOException {
        if (old.equals(next) || !on.attacher().bridgeAddresses().all().contains(old.prefix())) {
            return;
        }
        containers.lock();
        try {
            on.gateway().replace(on.attacher(), old, next);
        } finally {
            containers.unlock();
        }
        LOG.warn("The bridge's address {} lay in a Service range; the pods' gateway is now {}", old, next);
        var _ = on.allocator().ask(n -> new AllocatorEvent.Free(n, AttachmentService.EXPOSED, old.address()));
        on.scheduler()
                .later(ATTACH_TIME, TASK, () -> on.attacher().bridgeAddresses().reroute(old, next, on.ipv6()));
        reconcile(on);
    }

    private void reportBridge(List<Cidr> inside) {
        if (inside.isEmpty()) {
            problems.resolve(TASK + " bridge");
            return;
        }
        String advice = "it is replaced as soon as this node gets a free address";
        if (inside.stream().map(Cidr::toString).anyMatch(cluster.fixed()::contains)) {
            advice = "choose another WEAVE_EXPOSE_IP";
        } else if (!hidden.isEmpty()) {
            advice = "drain this node, so that the address can be replaced";
        }
        problems.report(
                TASK + " bridge",
                ProblemCode.SERVICE_ADDRESS_IN_USE,
                "the bridge's address " + inside.get(0) + " lies in a Service range; " + advice);
    }

    /** Called after each change of the containers, and after each periodic scan. */
    private void reportPods(List<Attachment> all) {
        Optional<String> text = describePods(all, ranges, cluster.podNames());
        text.ifPresentOrElse(
                found -> problems.report(TASK + " pods", ProblemCode.SERVICE_ADDRESS_IN_USE, found),
                () -> problems.resolve(TASK + " pods"));
    }

    /** Names the pods that have an address in a Service range; empty if there are none. */
    static Optional<String> describePods(
            List<Attachment> all, ServiceRanges ranges, Function<InetAddress, Optional<String>> podNames) {
        if (ranges.routed().isEmpty()) {
            return Optional.empty();
        }
        List<String> pods = all.stream()
                .flatMap(pod -> pod.addresses().stream()
                        .filter(ranges::contains)
                        .map(address ->
                                name(pod, address, podNames) + " (" + InetAddresses.toAddrString(address) + ")"))
                .sorted()
                .toList();
        if (pods.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                "pods have addresses that Kubernetes may give to Services; delete them, so that they get new ones: "
                        + Abridged.join(pods, MAX_NAMED));
    }

    private static String name(
            Attachment container, InetAddress address, Function<InetAddress, Optional<String>> podNames) {
        return container
                .pod()
                .filter(pod -> !pod.name().isEmpty())
                .map(PodRef::toString)
                .or(() -> podNames.apply(address))
                .or(() -> container.pod().map(PodRef::uid))
                .or(container::identifier)
                .orElse(container.hostLink());
    }
}
