package io.fastdp.diagnostics.verify;

import io.fastdp.base.concurrent.Futures;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.retry.ReceiveLoop;
import io.fastdp.controller.attach.AttachRequest;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.controller.attach.GatewaySelector;
import io.fastdp.controller.attach.InterfaceOptions;
import io.fastdp.controller.attach.InterfaceRequest;
import io.fastdp.controller.attach.NamespaceRef;
import io.fastdp.controller.attach.PodRoute;
import io.fastdp.controller.attach.RequestedAddress;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.service.AddressControl;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.Closeable;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A temporary endpoint on the container network, from which {@code fastdp verify} probes other nodes. It lives in an
 * anonymous network namespace, so the kernel removes it and its interface even if the agent is killed. Thread-safe.
 */
final class ProbeEndpoint implements Closeable {
    /** The identifier under which its address is allocated. */
    static final String IDENTIFIER = "fastdp-verify";

    /** The first allocation in a cluster waits for consensus. Shorter than the requester's timeout. */
    private static final int SETUP_TIMEOUT_SECONDS = 27;
    /** Short, because the kernel also removes the interface with the namespace. */
    private static final int REMOVAL_TIMEOUT_SECONDS = 3;

    private static final LinkIndex LOOPBACK = new LinkIndex(1);
    private static final int MAX_TTL = 255;
    private static final int AWAIT_MILLIS = 500;
    private static final Logger LOG = LoggerFactory.getLogger(ProbeEndpoint.class);

    private final AttachmentService network;
    private final NetworkNamespace namespace;
    private final Cidr address;
    private final EchoSocket echo;
    private final ThroughputSocket throughput;
    private final Thread echoThread = Threads.of("fastdp-verify", this::echo);
    private final Thread throughputThread = Threads.of("fastdp-verify-tcp", this::serveThroughput);
    private final Optional<Inet4Address> gateway;
    private final int mtu;

    private ProbeEndpoint(
            AttachmentService network,
            NetworkNamespace namespace,
            Cidr address,
            Optional<Inet4Address> gateway,
            int mtu,
            EchoSocket echo,
            ThroughputSocket throughput) {
        this.network = network;
        this.namespace = namespace;
        this.address = address;
        this.gateway = gateway;
        this.mtu = mtu;
        this.echo = echo;
        this.throughput = throughput;
    }

    /**
     * Creates and attaches an endpoint.
     *
     * @param run the id of the run, which all its probes carry
     * @throws IOException with a message for the operator; nothing is left behind
     */
    static ProbeEndpoint open(AttachmentService network, long run) throws IOException, InterruptedException {
        AddressControl addresses = network.addresses()
                .orElseThrow(() -> new IOException(
                        "address allocation is disabled on this node, so the test endpoint gets no address"));
        NetworkNamespace namespace = NetworkNamespace.create();
        List<Closeable> opened = new ArrayList<>(List.<Closeable>of(namespace));
        boolean done = false;
        try {
            Cidr address =
                    await(network.assign(IDENTIFIER, RequestedAddress.ANY).result());
            opened.add(0, () -> release(addresses));
            Optional<Inet4Address> gateway = GatewaySelector.of(
                    address,
                    await(network.ports().bridgeAddresses()),
                    Optional.of(addresses.status().range()));
            List<RequestedAddress> given = List.of(new RequestedAddress.Given(address));
            await(network.attach(
                            AttachRequest.asGiven(IDENTIFIER, given, link(namespace, address, gateway, network.ipv6())))
                    .result());
            enableLoopback(namespace);
            EchoSocket echo = namespace.call(() -> EchoSocket.open(run));
            opened.add(0, echo);
            ThroughputSocket throughput = ThroughputSocket.open(namespace, run);
            ProbeEndpoint endpoint =
                    new ProbeEndpoint(network, namespace, address, gateway, mtu(namespace), echo, throughput);
            endpoint.start();
            done = true;
            return endpoint;
        } finally {
            if (!done) {
                closeAll(opened);
            }
        }
    }

    /** The endpoint is among its own targets, and would otherwise wait for that reply until the timeout. */
    private static void enableLoopback(NetworkNamespace namespace) throws IOException {
        try (RouteNetlink route = RouteNetlink.open(namespace.kernel())) {
            route.links().setUp(LOOPBACK);
        }
    }

    private static int mtu(NetworkNamespace namespace) throws IOException {
        try (RouteNetlink route = RouteNetlink.open(namespace.kernel())) {
            return route.links()
                    .get(InterfaceRequest.DEFAULT_INTERFACE)
                    .map(Link::mtu)
                    .orElseThrow(() -> new IOException("the interface of the test endpoint has disappeared"));
        }
    }

    /** The endpoint has an IPv4 address even where containers have none, because every node is tested over IPv4. */
    private static InterfaceRequest link(
            NetworkNamespace namespace, Cidr address, Optional<Inet4Address> gateway, Optional<Ipv6Range> ipv6) {
        List<PodRoute> routes = new ArrayList<>();
        if (gateway.isPresent()) {
            routes.add(PodRoute.DEFAULT.via(gateway));
            ipv6.ifPresent(range -> routes.add(PodRoute.DEFAULT_IPV6.via(gateway.map(range::derive))));
        }
        return new InterfaceRequest(
                IDENTIFIER,
                new NamespaceRef.OfPath(Path.of("/proc/self/fd/" + namespace.fd())),
                List.of(),
                InterfaceRequest.DEFAULT_INTERFACE,
                Optional.of(IDENTIFIER),
                new InterfaceOptions(
                        true,
                        OptionalInt.empty(),
                        ipv6.map(range -> range.derive(address)).stream().toList(),
                        routes));
    }

    /** Releases the endpoint's address, including one left by an agent that was killed. */
    static void release(AddressControl addresses) {
        addresses.release(IDENTIFIER);
    }

    private static <T> T await(CompletionStage<T> stage) throws IOException, InterruptedException {
        return await(stage, SETUP_TIMEOUT_SECONDS);
    }

    private static <T> T await(CompletionStage<T> stage, int seconds) throws IOException, InterruptedException {
        try {
            return stage.toCompletableFuture().get(seconds, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            Throwable cause = Futures.cause(e);
            throw new IOException(String.valueOf(cause.getMessage()), cause);
        } catch (TimeoutException e) {
            throw new IOException("the test endpoint was not ready within " + seconds + " s", e);
        } finally {
            stage.toCompletableFuture().cancel(false);
        }
    }

    private void start() {
        echoThread.start();
        throughputThread.start();
    }

    private void echo() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                echo.serve(AWAIT_MILLIS);
            }
        } catch (NetlinkException e) {
            LOG.debug("The test endpoint has stopped", e);
        }
    }

    private void serveThroughput() {
        ReceiveLoop.run("Accepting a connection to the test endpoint", ClosedChannelException.class, throughput::serve);
    }

    Cidr address() {
        return address;
    }

    /** Its derived IPv6 address, if containers on this node get one. */
    Optional<InetAddress> ipv6Address() {
        return network.ipv6().map(range -> range.derive(address.address()));
    }

    NetworkNamespace namespace() {
        return namespace;
    }

    /** Its gateway to other networks, if this node's bridge has an address. */
    Optional<Inet4Address> gateway() {
        return gateway;
    }

    /** The MTU of its interface. */
    int mtu() {
        return mtu;
    }

    /** Gives all further packets the TTL 255, which direct routing leaves in the tunnel, and forgets who sent probes. */
    void keepInTunnel() throws IOException {
        namespace.call(() -> {
            Sysctl.write("ipv6/conf/" + InterfaceRequest.DEFAULT_INTERFACE + "/hop_limit", MAX_TTL);
            return Sysctl.write("ipv4/ip_default_ttl", MAX_TTL);
        });
        echo.forgetSenders();
    }

    EchoSocket echoSocket() {
        return echo;
    }

    ThroughputSocket throughputSocket() {
        return throughput;
    }

    /** Removes the endpoint and releases its address. */
    @Override
    public void close() {
        throughputThread.interrupt();
        closeAll(List.of(throughput, echo));
        try {
            await(network.ports().removeInterfaces(IDENTIFIER), REMOVAL_TIMEOUT_SECONDS);
        } catch (IOException e) {
            LOG.debug("The kernel removes the test endpoint with its namespace", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        namespace.close();
        network.addresses().ifPresent(ProbeEndpoint::release);
    }

    private static void closeAll(List<Closeable> parts) {
        for (Closeable part : parts) {
            try {
                part.close();
            } catch (IOException e) {
                LOG.debug("Closing a part of the test endpoint failed", e);
            }
        }
    }
}
