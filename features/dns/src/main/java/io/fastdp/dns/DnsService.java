package io.fastdp.dns;

import com.google.common.net.InetAddresses;
import io.fastdp.base.concurrent.MonotonicTime;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.file.IoReason;
import io.fastdp.base.text.ResolverConfig;
import io.fastdp.base.text.TextDecoder;
import io.fastdp.controller.config.DnsOptions;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.device.DockerBridges;
import io.fastdp.controller.forwarding.EndpointTable;
import io.fastdp.controller.shares.ExceededShares;
import io.fastdp.controller.shares.SharedResource;
import io.fastdp.controller.state.BootId;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.NetlinkKernel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The agent's DNS service for container names: assembles and runs the name table, its state file and the DNS server.
 * Thread-safe.
 *
 * <p>The thread {@code fastdp-dns} answers queries. Every second, {@code fastdp-names} saves the table, rereads {@code
 * resolv.conf} and opens missing sockets, because Docker may create the listen address after the agent has started.
 */
public final class DnsService implements AutoCloseable {
    /** How long a restarted agent waits for the names of its peers before it answers NXDOMAIN. */
    private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(10);

    private static final Cidr EVERYWHERE = Cidr.parse("0.0.0.0/0");
    private static final Logger LOG = LoggerFactory.getLogger(DnsService.class);

    private final DnsOptions options;
    private final ExceededShares shares;
    private final NameTable table;
    private final GossipChannel channel;
    private final NameStateFile saved;
    private final KnownNamesFile known;
    private final QuerySourceClassifier clients;
    private final DnsListeners listeners;
    private final QueryDispatcher responder;
    private final StandbyForwarderClient standby = new StandbyForwarderClient();
    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, Threads.named("fastdp-dns"), NioIoHandler.newFactory());
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Threads.named("fastdp-names"));
    private final long loadDeadline = System.nanoTime() + LOAD_TIMEOUT.toNanos();

    /** Keeps the refusals of a flood from filling the queue in which clients are identified. */
    private final AtomicBoolean isReporting = new AtomicBoolean();

    private volatile Optional<InetSocketAddress> address = Optional.empty();
    private volatile List<InetAddress> servers = List.of();
    private volatile Optional<String> listenProblem = Optional.empty();
    private volatile Optional<String> resolvConfProblem = Optional.empty();
    private volatile boolean isLoading;

    /** The previous agent's {@link KnownNamesFile}, until the names are loaded. */
    private volatile Set<String> knownBefore;

    /** Guarded by this, like the listeners. */
    private boolean savedPeersHaveNames;

    private DnsService(
            DnsOptions options,
            PeerName self,
            Mesh mesh,
            String dbPrefix,
            ContainerAddressIndex containerAddresses,
            ExceededShares shares) {
        this.shares = shares;
        this.options = options;
        table = new NameTable(
                self,
                InstantSource.system(),
                peer -> mesh.view().topology().peer(peer).isPresent());
        saved = new NameStateFile(dbPrefix);
        NameStateFile.Content before = saved.read(self);
        table.restore(before.entries());
        savedPeersHaveNames = before.peersHaveNames();
        isLoading = before.peersHaveNames();
        known = new KnownNamesFile(KnownNamesFile.DEFAULT, options.domain());
        knownBefore = isLoading ? known.read() : Set.of();
        channel = mesh.channel(NameTable.CHANNEL, table);
        table.broadcastOn(channel::broadcast);
        clients = new QuerySourceClassifier(NetlinkKernel.host(), options);
        listeners = new DnsListeners(
                loop,
                new PortConflicts(dbPrefix, BootId.read(), MonotonicTime::now),
                standby,
                client -> report(client, SharedResource.DNS_CONNECTIONS));
        responder = new QueryDispatcher(
                loop,
                options,
                new AuthoritativeResolver(table, options, containerAddresses),
                new UpstreamForwarder(loop, options.fallbackTimeout(), this::upstream, MonotonicTime::now),
                clients::identify,
                () -> isLoading,
                entry -> knownBefore.contains(entry),
                client -> report(client, SharedResource.DNS_QUERIES));
    }

    /** A Docker container asks from its address on Docker's bridge, but is known by that on the container network. */
    private void report(InetAddress source, SharedResource resource) {
        if (isReporting.compareAndSet(false, true)) {
            var _ = clients.identify(source, true).whenComplete((client, failure) -> {
                shares.record(
                        client != null && client.isAttached()
                                ? client.subnets().get(0).address()
                                : source,
                        resource);
                isReporting.set(false);
            });
        }
    }

    /**
     * Registers the gossip channel and starts the service. Call it before the mesh starts. Never fails: {@link #status}
     * reports any problems.
     */
    public static DnsService start(
            DnsOptions options,
            PeerName self,
            Mesh mesh,
            String dbPrefix,
            Supplier<EndpointTable> endpoints,
            IsolatedSubnets isolation,
            ExceededShares shares) {
        DnsService service =
                new DnsService(options, self, mesh, dbPrefix, new ContainerAddressIndex(endpoints, isolation), shares);
        service.reconcile();
        var _ = service.thread.scheduleWithFixedDelay(service::reconcile, 1, 1, TimeUnit.SECONDS);
        var _ = service.thread.scheduleWithFixedDelay(service.table::expireTombstones, 1, 1, TimeUnit.MINUTES);
        return service;
    }

    public NameTable table() {
        return table;
    }

    /** The DNS domain in lower case, with a trailing dot. */
    public String domain() {
        return options.domain();
    }

    private synchronized void reconcile() {
        if (thread.isShutdown()) {
            return;
        }
        try {
            standby.connect();
            table.expirePeers();
            table.takeEntriesToResend().ifPresent(channel::gossip);
            isLoading = isLoading && !table.hasPeersNames() && System.nanoTime() - loadDeadline < 0;
            readServers(); // before the first query can arrive
            listen();
            save();
            updateKnownNames();
        } catch (RuntimeException e) {
            // An escaping exception would cancel the task.
            LOG.error("Periodic DNS maintenance failed and will be retried", e);
        }
    }

    /**
     * Saves this node's names now. Wait for that before acknowledging a change that the next agent could not reconstruct.
     * A failure to write is logged, and does not fail the result.
     */
    public CompletionStage<Void> flush() {
        try {
            return CompletableFuture.runAsync(this::save, thread);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(new IllegalStateException("the agent is stopping; try again", e));
        }
    }

    private synchronized void save() {
        var changes = table.takeOwnChanges();
        boolean peersHaveNames = isLoading || table.hasPeersNames();
        if (!changes.isEmpty() || peersHaveNames != savedPeersHaveNames) {
            saved.save(changes, peersHaveNames);
            savedPeersHaveNames = peersHaveNames;
        }
    }

    private void updateKnownNames() {
        if (!isLoading) {
            knownBefore = Set.of();
            if (standby.isConnected()) {
                known.update(table);
            }
        }
    }

    private void listen() {
        try {
            InetSocketAddress wanted = DockerBridges.nameServer(options);
            List<Cidr> local = clients.networks().local();
            listeners.listenAt(wanted, responder);
            standby.register(
                    wanted,
                    options.domain(),
                    options.resolvConf(),
                    options.listen().isEmpty() ? local : List.of(EVERYWHERE));
            if (address.filter(wanted::equals).isEmpty()) {
                address = Optional.of(wanted);
                LOG.info("Listening for DNS queries on {}:{}", wanted.getHostString(), wanted.getPort());
            }

            listenProblem = Optional.empty();
        } catch (IOException e) {
            String line = "the name server is not listening: " + e.getMessage()
                    + "; choose another address with --dns-listen-address";
            if (!listenProblem.equals(Optional.of(line))) {
                LOG.warn("DNS queries may go unanswered: {}", line);
            }
            listenProblem = Optional.of(line);
        }
    }

    /** Rereads {@code resolv.conf}. If that fails, the previous servers stay in use. */
    private void readServers() {
        try {
            servers = ResolverConfig.parse(TextDecoder.decode(Files.readAllBytes(options.resolvConf())))
                    .servers();
            resolvConfProblem = Optional.empty();
        } catch (IOException e) {
            resolvConfProblem = Optional.of(
                    "the host's name servers are unknown: cannot read " + options.resolvConf() + ": " + IoReason.of(e));
        }
    }

    private List<InetSocketAddress> upstream() {
        return servers.stream()
                .map(each -> new InetSocketAddress(each, DnsOptions.DNS_PORT))
                .filter(each -> !listeners.isAt(each))
                .toList();
    }

    /** The current status. */
    public DnsStatus status() {
        Optional<String> full = table.isFull()
                ? Optional.of("names of other nodes are missing: there are more than " + NameTable.MAX_ENTRIES)
                : Optional.empty();
        return new DnsStatus(
                options.domain(),
                address,
                upstream().stream()
                        .map(each -> InetAddresses.toAddrString(each.getAddress()))
                        .toList(),
                options.ttl(),
                table.live(),
                table.ownCount(),
                table::all,
                Stream.of(listenProblem, resolvConfProblem, full)
                        .flatMap(Optional::stream)
                        .toList());
    }

    @Override
    public synchronized void close() {
        thread.shutdown();
        updateKnownNames();
        listeners.close();
        standby.close();
        save();
        clients.close();
        // A busy loop may not have closed the sockets yet, and must not accept a client while it shuts down.
        Threads.executeOrDrop(loop, () -> {
            var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        });
    }
}
