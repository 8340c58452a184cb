package io.fastdp.agent.kubernetes;

import com.google.common.collect.Comparators;
import io.fastdp.agent.AgentExtension;
import io.fastdp.agent.diagnostics.KubeletReportCheck;
import io.fastdp.agent.status.AgentControl;
import io.fastdp.base.concurrent.MonotonicTime;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.addressing.ServiceRangeReconciler;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.diagnostics.doctor.ExternalCheck;
import io.fastdp.diagnostics.host.CniDirectories;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.feature.FeatureContext;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.kubernetes.Timing;
import io.fastdp.kubernetes.api.ApiException;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.api.ApiServerConfig;
import io.fastdp.kubernetes.api.ClusterNode;
import io.fastdp.kubernetes.api.NodeList;
import io.fastdp.kubernetes.api.PodNetworkStatus;
import io.fastdp.kubernetes.api.StoredPeerList;
import io.fastdp.kubernetes.peers.ListedPeer;
import io.fastdp.kubernetes.peers.PeerList;
import io.fastdp.kubernetes.watch.ClusterWatch;
import io.fastdp.netlink.InetAddressText;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects an agent to its Kubernetes cluster. Before the agent starts, this class queries the API server for the other
 * nodes. Afterwards it runs two services: the {@code PeerListReconciler}, which keeps the cluster's list of peers in
 * step with its nodes, and the {@link BridgeAddressTask}, which gives the bridge its address.
 */
public final class KubernetesIntegration implements KubernetesClusterClient {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final Logger LOG = LoggerFactory.getLogger(KubernetesIntegration.class);

    private final ApiServerClient api;
    private final Supplier<Set<String>> ownAddresses;
    private final Timing timing;
    private final CniDirectories cni;

    KubernetesIntegration(ApiServerClient api, Supplier<Set<String>> ownAddresses, Timing timing, CniDirectories cni) {
        this.cni = cni;
        this.api = api;
        this.ownAddresses = ownAddresses;
        this.timing = timing;
    }

    /**
     * Reads the environment of a pod.
     *
     * @throws IOException if this process does not run in a pod; the message is for the operator
     */
    public static KubernetesIntegration of(Map<String, String> environment, NetworkRole role) throws IOException {
        return new KubernetesIntegration(
                new ApiServerClient(access(environment, role), REQUEST_TIMEOUT),
                KubernetesIntegration::addresses,
                new SystemTiming(),
                CniDirectories.of(environment));
    }

    /**
     * Reads from the environment of a pod how the agent of a network reaches the API server.
     *
     * @throws IOException if this process does not run in a pod; the message is for the operator
     */
    public static ApiServerConfig access(Map<String, String> environment, NetworkRole role) throws IOException {
        ApiServerConfig access = ApiServerConfig.of(environment);
        return role == NetworkRole.SECONDARY ? access.ofSecondaryNetwork() : access;
    }

    private static Set<String> addresses() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .map(address -> InetAddressText.format(address.getAddress()))
                    .collect(Collectors.toUnmodifiableSet());
        } catch (SocketException e) {
            throw new UncheckedIOException("cannot read this host's addresses", e);
        }
    }

    @Override
    public NodeList.Others others(String node, Duration timeout) throws IOException {
        return retry(timeout, () -> {
            NodeList nodes = api.nodes(timeout, timing::sleep);
            Optional<PeerList> members = members();
            return nodes.others(
                    new NodeList.LocalNode(node, ownAddresses.get()),
                    other -> members.map(list -> list.hasNode(other)).orElse(true),
                    timing.instant());
        });
    }

    @Override
    public Cidr range(RangeAgreement agreement, Duration timeout) throws IOException {
        return retry(timeout, () -> agreement.reach(api));
    }

    private <T> T retry(Duration timeout, Query<T> query) throws IOException {
        Duration end = timing.now().plus(timeout);
        while (true) {
            try {
                return query.ask();
            } catch (ApiException e) {
                Duration left = end.minus(timing.now());
                if (!left.isPositive()) {
                    throw e;
                }
                Duration delay = e.retryAfter().orElse(PAUSE);
                pause(Comparators.min(delay, left));
            }
        }
    }

    /** The peer list; empty if it cannot be read. */
    private Optional<PeerList> members() {
        try {
            return Optional.of(api.peerList().map(StoredPeerList::peerList).orElse(PeerList.EMPTY));
        } catch (ApiException e) {
            LOG.debug("Cannot read the peer list, so lost nodes are counted too: {}", e.getMessage());
            return Optional.empty();
        }
    }

    private void pause(Duration time) throws IOException {
        try {
            timing.sleep(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    @Override
    public Optional<Boolean> isListed(String peer) throws IOException {
        return api.peerList()
                .map(StoredPeerList::peerList)
                .filter(peerList -> !peerList.peers().isEmpty())
                .map(peerList -> peerList.contains(peer));
    }

    @Override
    public Optional<String> kubeadmConfiguration() throws IOException {
        return api.kubeadmConfiguration();
    }

    @Override
    public Optional<List<String>> serviceCidrs() throws IOException {
        return api.serviceCidrs();
    }

    @Override
    public List<String> podCidrs() throws IOException {
        return api.nodes(REQUEST_TIMEOUT, timing::sleep).nodes().stream()
                .flatMap(node -> node.podCidrs().stream())
                .toList();
    }

    @Override
    public boolean hasPrimaryAgents() throws IOException {
        return !api.nextContainers().isEmpty();
    }

    @Override
    public Optional<String> nodeWithSamePeerName(ListedPeer self) throws IOException {
        Optional<String> other = api.peerList().stream()
                .flatMap(stored -> stored.peerList().peers().stream())
                .filter(peer -> peer.peerName().equals(self.peerName()))
                .map(ListedPeer::nodeName)
                .filter(node -> !node.equals(self.nodeName()))
                .findFirst();
        Set<String> ours = ownAddresses.get();
        return other.isPresent()
                ? api.nodes(REQUEST_TIMEOUT, timing::sleep).nodes().stream()
                        .filter(node -> node.name().equals(other.get()) && node.isReady())
                        // This node itself, under an earlier name.
                        .filter(node -> node.addresses().stream().noneMatch(ours::contains))
                        .map(ClusterNode::name)
                        .findFirst()
                : Optional.empty();
    }

    @Override
    public AgentExtension extension(
            ListedPeer self,
            MembershipMarker membership,
            List<String> exposed,
            Step onNetwork,
            Step onRollback,
            Optional<List<String>> targets,
            boolean enforces,
            ServiceRangeDiscovery services) {
        return new Extension(follower(self, membership, targets), exposed, onNetwork, onRollback, enforces, services);
    }

    @Override
    public AgentExtension secondaryExtension(
            ListedPeer self, MembershipMarker membership, Optional<List<String>> targets) {
        return new SecondaryExtension(follower(self, membership, targets));
    }

    private NodeFollower follower(ListedPeer self, MembershipMarker membership, Optional<List<String>> targets) {
        return new NodeFollower(api, timing, ownAddresses, self, membership, targets, new AtomicReference<>());
    }

    /** The services beside the agent. {@link #extension} describes the parameters. */
    private final class Extension implements AgentExtension {
        private final NodeFollower nodes;
        private final List<String> exposed;
        private final Step onNetwork;
        private final Step onRollback;
        private final boolean enforces;
        private final ServiceRangeDiscovery services;
        private final RollbackCheck rollback;
        /** The present agent's watch, which its features share. */
        private final AtomicReference<@Nullable ClusterWatch> watched = new AtomicReference<>();

        Extension(
                NodeFollower nodes,
                List<String> exposed,
                Step onNetwork,
                Step onRollback,
                boolean enforces,
                ServiceRangeDiscovery services) {
            this.nodes = nodes;
            this.exposed = exposed;
            this.onNetwork = onNetwork;
            this.onRollback = onRollback;
            this.enforces = enforces;
            this.services = services;
            this.rollback = new RollbackCheck(api, nodes.membership().dbPrefix());
        }

        @Override
        public Optional<InetSocketAddress> service() {
            return api.service();
        }

        @Override
        public ServiceRangeReconciler.Cluster cluster() {
            var pods = new PodNameLookup(
                    api, nodes.self().nodeName(), timing::now, task -> Threads.start("fastdp-pod-names", task));
            return new ServiceRangeReconciler.Cluster(exposed, pods::nameOf);
        }

        @Override
        public void reportServiceRanges(ServiceRangeReconciler to) {
            services.follow(to::update);
        }

        @Override
        public CniDirectories cniDirectories() {
            return cni;
        }

        @Override
        public ExternalCheck runtimeCheck(Path root) {
            return new KubeletReportCheck(new PodNetworkStatus(api, nodes.self().nodeName()), root, cni, timing);
        }

        @Override
        public FeatureContext.Platform platform() {
            ClusterWatch watch = new ClusterWatch(api);
            watched.set(watch);
            if (enforces) {
                Threads.start("fastdp-next", () -> recordPermission(rollback));
            }
            return new FeatureContext.Platform(
                    List.of(api, watch, nodes.self()),
                    services::contains,
                    enforces
                            ? Optional.empty()
                            : Optional.of("EXPECT_NPC is 0, or --expect-npc leaves them to another controller"));
        }

        @Override
        public boolean beforeExit() {
            boolean isWeaveNet = isWeaveNetNext(rollback);
            if (isWeaveNet) {
                try {
                    onRollback.run();
                } catch (IOException e) {
                    LOG.warn("Cannot prepare the CNI configuration for Weave Net: {}", e.getMessage());
                }
            }
            return isWeaveNet;
        }

        @Override
        public Closeable start(AgentControl agent, Consumer<String> fail) {
            LocalAgentAdapter adapter = new LocalAgentAdapter(agent, nodes.membership(), fail);
            ClusterWatch watch = Objects.requireNonNullElseGet(watched.getAndSet(null), () -> new ClusterWatch(api));
            services.watch(watch);
            Runnable exposeTask = new BridgeAddressTask(
                    agent,
                    adapter,
                    exposed,
                    onNetwork,
                    Optional.of(api),
                    nodes.self().nodeName(),
                    timing);
            Closeable following = nodes.start(adapter, watch);
            Thread expose = Threads.start("fastdp-expose", exposeTask);
            return () -> {
                expose.interrupt();
                following.close();
            };
        }

        @Override
        public Optional<Problem> whyNotReady(RouterReport router, Optional<AllocatorStatus> ipam) {
            return NodeReadiness.problem(
                    router, ipam, nodes.hasNetwork(), !problems(router).isEmpty());
        }

        @Override
        public List<Problem> problems(RouterReport router) {
            return nodes.problems(router);
        }
    }

    private void recordPermission(RollbackCheck rollback) {
        try {
            rollback.recordPermission(timing);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Whether Weave Net is started next; false if the API server does not answer in time. */
    private static boolean isWeaveNetNext(RollbackCheck rollback) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        Threads.start("fastdp-next", () -> result.complete(rollback.isWeaveNetNext()));
        return result.completeOnTimeout(false, PAUSE.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    /** Decides whether the node is ready: its pods can get addresses and reach other nodes. */
    static final class NodeReadiness {
        private NodeReadiness() {}

        /**
         * The reason why the node is not ready, if it is not.
         *
         * @param exposed whether the bridge has an address
         * @param hasUnusableNodes whether there are other nodes of which no address is known
         */
        static Optional<Problem> problem(
                RouterReport router, Optional<AllocatorStatus> ipam, boolean exposed, boolean hasUnusableNodes) {
            Optional<String> addresses = ipam.flatMap(AllocatorStatus::unavailableReason);
            if (addresses.isPresent()) {
                return Optional.of(
                        new Problem(ProblemCode.IPAM_UNAVAILABLE, "cannot allocate addresses: " + addresses.get()));
            }
            if (!exposed) {
                return Optional.of(new Problem(ProblemCode.BRIDGE_ADDRESS_MISSING, "the bridge has no address yet"));
            }
            List<ConnectionReport> connections = router.connections();
            boolean alone = router.targets().isEmpty() && connections.isEmpty() && !hasUnusableNodes;
            // One connection suffices: it relays frames for other nodes, and a dead node must not make all others
            // unready.
            boolean reaches = connections.stream().anyMatch(ConnectionReport::isEstablished);
            return alone || reaches
                    ? Optional.empty()
                    : Optional.of(new Problem(
                            ProblemCode.NO_PEER_REACHABLE,
                            "no other node can be reached: " + connections.size() + " connections, none established"));
        }
    }

    /** The system's clocks. */
    static final class SystemTiming implements Timing {
        @Override
        public Duration now() {
            return MonotonicTime.now();
        }

        @Override
        public Instant instant() {
            return Instant.now();
        }

        @Override
        public void sleep(Duration time) throws InterruptedException {
            Thread.sleep(time.toMillis());
        }

        @Override
        public double random() {
            return ThreadLocalRandom.current().nextDouble();
        }
    }
}
