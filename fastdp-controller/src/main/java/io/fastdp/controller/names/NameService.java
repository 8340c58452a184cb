package io.fastdp.controller.names;

import com.google.common.collect.Maps;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.bridge.DeviceAddress;
import io.fastdp.controller.config.ListenAddress;
import io.fastdp.controller.config.NameOptions;
import io.fastdp.controller.forwarding.EndpointTable;
import io.fastdp.controller.threads.Threads;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.IoReason;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The names of one agent: table, file and server. Thread-safe. {@code fastdp-dns} answers; {@code fastdp-names} saves, reads the
 * host's name servers, and listens as soon as the address is there, which Docker may make after the agent's start.
 */
public final class NameService implements AutoCloseable {
    private static final int DNS_PORT = 53;
    private static final Logger LOG = LoggerFactory.getLogger(NameService.class);

    private final NameOptions options;
    private final NameTable table;
    private final SavedNames saved;
    private final KnownTwins twins;
    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, Threads.named("fastdp-dns"), NioIoHandler.newFactory());
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Threads.named("fastdp-names"));

    private final Upstream forwarder;

    private volatile Optional<InetSocketAddress> address = Optional.empty();
    private volatile List<InetAddress> servers = List.of();
    private volatile Optional<String> deaf = Optional.empty();
    private volatile Optional<String> unread = Optional.empty();

    /** Guarded by this, as the next one. */
    private final Map<InetSocketAddress, NameServer> listening = new HashMap<>();

    private long savedChanges;

    private NameService(NameOptions options, NameTable table, SavedNames saved, KnownTwins twins) {
        this.twins = twins;
        this.options = options;
        this.table = table;
        this.saved = saved;
        this.forwarder = new Upstream(loop, options.fallbackTimeout(), this::upstream);
    }

    /** Opens the channel, before the mesh starts. Never fails: {@link #status} says what is in the way. */
    public static NameService start(
            NameOptions options, PeerName self, Mesh mesh, String dbPrefix, Supplier<EndpointTable> endpoints) {
        NameTable table = new NameTable(
                self,
                Clock.systemUTC(),
                peer -> mesh.view().topology().peer(peer).isPresent());
        NameService service = new NameService(options, table, new SavedNames(dbPrefix), new KnownTwins(endpoints));
        service.saved.restore(table);
        table.broadcastBy(mesh.channel(NameTable.CHANNEL, table)::broadcast);
        service.look();
        var unusedLooks = service.thread.scheduleWithFixedDelay(service::look, 1, 1, TimeUnit.SECONDS);
        var unusedPurges = service.thread.scheduleWithFixedDelay(table::forgetTombstones, 1, 1, TimeUnit.MINUTES);
        return service;
    }

    public NameTable table() {
        return table;
    }

    /** In small letters, with a dot at its end. */
    public String domain() {
        return options.domain();
    }

    private synchronized void look() {
        try {
            table.forgetPeers();
            save();
            listen();
            readServers();
        } catch (RuntimeException e) {
            LOG.error("Keeping the names failed, and goes on", e); // top of this loop
        }
    }

    private void save() {
        long changes = table.ownChanges();
        if (changes != savedChanges) {
            saved.save(table.own());
            savedChanges = changes;
        }
    }

    private void listen() {
        try {
            InetSocketAddress wanted = wantedAddress();
            listenAt(wanted);
            if (address.filter(wanted::equals).isEmpty()) {
                address = Optional.of(wanted);
                LOG.info("Listening for DNS queries on {}:{}", wanted.getHostString(), wanted.getPort());
            }

            deaf = Optional.empty();
        } catch (IOException e) {
            String line = "the name server does not listen: " + e.getMessage()
                    + "; --dns-listen-address names another address";
            if (deaf.isEmpty()) {
                LOG.warn("For the time being {}", line);
            }
            deaf = Optional.of(line);
        }
    }

    /** A socket for each address: one for all would answer from another address than the one that was asked. */
    private void listenAt(InetSocketAddress wanted) throws IOException {
        boolean isEverywhere = wanted.getAddress().isAnyLocalAddress();
        Set<InetSocketAddress> all = isEverywhere
                ? NetworkInterface.networkInterfaces()
                        .flatMap(NetworkInterface::inetAddresses)
                        .filter(Inet4Address.class::isInstance)
                        .map(each -> new InetSocketAddress(each, wanted.getPort()))
                        .collect(Collectors.toSet())
                : Set.of(wanted);
        Maps.filterKeys(listening, each -> !all.contains(each)).values().forEach(NameServer::close);
        listening.keySet().retainAll(all);
        List<String> failures = new ArrayList<>();
        for (InetSocketAddress each : all) {
            try {
                if (!listening.containsKey(each) && !thread.isShutdown()) {
                    listening.put(
                            each,
                            NameServer.open(loop, each, isEverywhere, new Resolver(table, options, twins), forwarder));
                }
            } catch (IOException e) {
                failures.add(each.getHostString() + ":" + each.getPort() + ": " + e.getMessage());
            }
        }
        if (!failures.isEmpty()) {
            throw new IOException(String.join(", ", failures));
        }
    }

    private InetSocketAddress wantedAddress() throws IOException {
        if (options.listen().isPresent()) {
            ListenAddress.Tcp given = options.listen().get();
            return new InetSocketAddress(
                    InetAddress.getByName(given.host().isEmpty() ? "0.0.0.0" : given.host()), given.port());
        }
        return DeviceAddress.of(options.dockerBridge())
                .map(found -> new InetSocketAddress(found.getHostAddress(), DNS_PORT))
                .orElseThrow(() -> new IOException("Docker's bridge " + options.dockerBridge() + " has no address"));
    }

    /** A file that cannot be read leaves the servers as they were. */
    private void readServers() {
        try {
            servers =
                    Upstream.serversIn(new String(Files.readAllBytes(options.resolvConf()), StandardCharsets.UTF_8))
                            .stream()
                            .filter(each -> !listening.containsKey(new InetSocketAddress(each, DNS_PORT)))
                            .toList();
            unread = Optional.empty();
        } catch (IOException e) {
            unread = Optional.of("the host's name servers are not known: cannot read " + options.resolvConf() + ": "
                    + IoReason.of(e));
        }
    }

    private List<InetSocketAddress> upstream() {
        return servers.stream()
                .map(each -> new InetSocketAddress(each, DNS_PORT))
                .toList();
    }

    /** How it stands at this moment. */
    public NameStatus status() {
        Optional<String> full = Optional.of("names of other nodes are missing: there are more than " + NameTable.MOST)
                .filter(any -> table.isFull());
        return new NameStatus(
                options.domain(),
                address,
                servers.stream().map(InetAddresses::toAddrString).toList(),
                options.ttl(),
                table.live(),
                table.own().size(),
                table::all,
                Stream.of(deaf, unread, full).flatMap(Optional::stream).toList());
    }

    @Override
    public synchronized void close() {
        thread.shutdown();
        save();
        listening.values().forEach(NameServer::close);
        var unused = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
