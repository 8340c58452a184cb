package io.fastdp.direct;

import com.google.common.util.concurrent.Uninterruptibles;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.retry.Backoff;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.direct.kernel.DirectKernel;
import io.fastdp.direct.kernel.HostIpsec;
import io.fastdp.direct.path.AddressPlanner;
import io.fastdp.direct.path.ContainerRanges;
import io.fastdp.direct.path.DirectPaths;
import io.fastdp.direct.path.TunnelReason;
import io.fastdp.mesh.Mesh;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.Closeable;
import java.io.IOException;
import java.net.Inet4Address;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs direct routing on one node, on the thread {@code fastdp-direct}. The thread waits for its prerequisites, installs
 * the kernel's state, and runs a {@link DirectSession}. After any error it makes packets take the tunnel, and starts
 * over with a backoff. Thread-safe.
 */
public final class DirectRouting implements Closeable {
    static final String THREAD = "fastdp-direct";

    private static final Logger LOG = LoggerFactory.getLogger(DirectRouting.class);

    private static final Backoff RETRY = new Backoff(DirectPaths.TICK, Duration.ofMinutes(1));
    /** A session that lasts this long resets the backoff. */
    private static final Duration STABLE = Duration.ofSeconds(10);

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final LaunchConfig config;
    private final NetlinkKernel kernel;
    private final DirectRoutingHost host;
    private final OfferChannel offers;
    private final DirectSession.Totals totals = new DirectSession.Totals();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final long origin = System.nanoTime();

    private volatile DirectRoutingStatus status;

    private DirectRouting(LaunchConfig config, NetlinkKernel kernel, Mesh mesh, DirectRoutingHost host) {
        this.config = config;
        this.kernel = kernel;
        this.host = host;
        this.offers = new OfferChannel(mesh);
        this.status = totals.unavailable(host.obstacle().orElse(TunnelReason.NO_PROBE_ADDRESS), Optional.empty());
    }

    /** Starts direct routing. Call this before the mesh starts. */
    public static DirectRouting start(LaunchConfig config, NetlinkKernel kernel, Mesh mesh, DirectRoutingHost host) {
        DirectRouting routing = new DirectRouting(config, kernel, mesh, host);
        Threads.start(THREAD, routing::run);
        return routing;
    }

    /**
     * Winds down what an earlier agent with direct routing has left, for an agent without it.
     *
     * @param removed is called when nothing is left, at once if there was nothing
     * @return the task that removes it after a grace period; empty if there is nothing to remove
     */
    public static Optional<Closeable> retire(NetlinkKernel kernel, Runnable removed) {
        return Retirement.start(kernel, removed);
    }

    /** Removes all kernel state of direct routing. No agent with direct routing may be running. */
    public static void remove(NetlinkKernel kernel) throws IOException {
        DirectKernel.remove(kernel);
    }

    /** Returns the latest snapshot, without blocking. */
    public DirectRoutingStatus status() {
        return status;
    }

    private Duration now() {
        return Duration.ofNanos(System.nanoTime() - origin);
    }

    private void run() {
        Retirement.removeFormerRoutes(kernel);
        int failures = 0;
        Duration pause = Duration.ZERO;
        try {
            while (!closed.await(pause.toMillis(), TimeUnit.MILLISECONDS)) {
                Optional<Inet4Address> probeAddress = usableProbeAddress();
                if (probeAddress.isEmpty()) {
                    status =
                            totals.unavailable(host.obstacle().orElse(TunnelReason.NO_PROBE_ADDRESS), Optional.empty());
                    pause = DirectPaths.TICK;
                    continue;
                }
                Duration began = now();
                attempt(probeAddress.get());
                failures = now().minus(began).compareTo(STABLE) >= 0 ? 0 : failures + 1;
                pause = RETRY.delay(failures);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            stopped.countDown();
        }
    }

    private Optional<Inet4Address> usableProbeAddress() {
        return host.obstacle().isPresent() ? Optional.empty() : host.probeAddress();
    }

    /** Runs one session, and leaves all packets in the tunnel afterwards. */
    private void attempt(Inet4Address probeAddress) throws InterruptedException {
        Optional<String> earlierError = status.error();
        try {
            runSession(probeAddress);
            status = totals.unavailable(TunnelReason.PROBING, Optional.empty());
        } catch (IOException | RuntimeException e) {
            Optional<String> error =
                    Optional.of(e instanceof IOException ? String.valueOf(e.getMessage()) : e.toString());
            if (!error.equals(earlierError)) {
                LOG.warn("Direct routing has failed, so packets use the tunnel; retrying: {}", error.get());
                LOG.debug("The cause of that failure", e);
            }
            status = totals.unavailable(TunnelReason.KERNEL_ERROR, error);
        }
        try {
            DirectKernel.stopSending(kernel);
            host.clearCache();
        } catch (IOException e) {
            LOG.warn("Unable to stop direct routing at once; it ends with its lease: {}", e.getMessage());
        }
    }

    private void runSession(Inet4Address probeAddress) throws IOException, InterruptedException {
        ContainerRanges ranges = new ContainerRanges(
                config.ipam().range().orElseThrow().network(), config.ipam().ipv6());
        try (RouteNetlink route = RouteNetlink.open(kernel);
                NftNetlink nft = NftNetlink.open(kernel);
                HostIpsec ipsec = HostIpsec.open(kernel, config.mesh().port());
                DirectKernel installed =
                        DirectKernel.install(route, nft, config.datapath().bridge(), ranges, probeAddress)) {
            DirectPaths paths = new DirectPaths(ranges, probeAddress, new SecureRandom().nextLong());
            DirectSession session = new DirectSession(
                    host,
                    offers,
                    new NeighbourFinder(config.mesh(), ipsec::covers),
                    installed,
                    paths,
                    new AddressPlanner(host.state().self(), ranges, installed.adoptedSources(), now()),
                    totals,
                    this::now);
            while (closed.getCount() > 0 && usableProbeAddress().equals(Optional.of(probeAddress))) {
                ipsec.refresh(now());
                if (!session.tick()) {
                    LOG.info("Reinstalling direct routing, because its port or the bridge has changed");
                    return;
                }
                status = session.status();
                session.receiveUntil(now().plus(DirectPaths.TICK));
            }
        }
    }

    /** Stops sending directly, because nothing would watch the paths. Packets of peers are still received. */
    @Override
    public void close() {
        closed.countDown();
        if (!Uninterruptibles.awaitUninterruptibly(stopped, STOP_TIMEOUT)) {
            LOG.warn("Direct routing has not stopped in time; it ends with its lease");
        }
    }
}
