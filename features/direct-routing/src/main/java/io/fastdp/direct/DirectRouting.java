package io.fastdp.direct;

import com.google.common.base.Stopwatch;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.retry.SupervisedLoop;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.direct.kernel.DirectKernel;
import io.fastdp.direct.kernel.HostIpsec;
import io.fastdp.direct.path.ContainerRanges;
import io.fastdp.direct.path.DirectEndpointSelector;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs direct routing on one node, on the thread {@code fastdp-direct}. The thread waits for its prerequisites, installs
 * the kernel's state, and runs a {@link DirectSession}. After any error it makes packets take the tunnel, and starts
 * over with a backoff. Thread-safe.
 */
public final class DirectRouting implements Closeable {

    private static final Logger LOG = LoggerFactory.getLogger(DirectRouting.class);

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final LaunchConfig config;
    private final NetlinkKernel kernel;
    private final DirectRoutingHost host;
    private final OfferChannel offers;
    private final DirectSession.Totals totals = new DirectSession.Totals();
    private final SupervisedLoop loop;
    private final Stopwatch uptime = Stopwatch.createStarted();

    private volatile DirectRoutingStatus status;

    private DirectRouting(
            LaunchConfig config, NetlinkKernel kernel, Mesh mesh, DirectRoutingHost host, OpenProblems problems) {
        this.config = config;
        this.kernel = kernel;
        this.host = host;
        this.loop = new SupervisedLoop("direct", "Direct routing has failed, so packets use the tunnel", problems);
        this.offers = new OfferChannel(mesh);
        this.status = totals.unavailable(host.obstacle().orElse(TunnelReason.NO_PROBE_ADDRESS), Optional.empty());
    }

    /** Starts direct routing. Call this before the mesh starts. */
    public static DirectRouting start(
            LaunchConfig config, NetlinkKernel kernel, Mesh mesh, DirectRoutingHost host, OpenProblems problems) {
        DirectRouting routing = new DirectRouting(config, kernel, mesh, host, problems);
        routing.loop.start(routing::run, routing::onFailure);
        return routing;
    }

    /** Returns the latest snapshot, without blocking. */
    public DirectRoutingStatus status() {
        return status;
    }

    /** Runs one session, and leaves all packets in the tunnel afterwards. */
    private void run() throws IOException, InterruptedException {
        while (loop.nextRound()) {
            Optional<Inet4Address> probeAddress = usableProbeAddress();
            if (probeAddress.isPresent()) {
                try {
                    runSession(probeAddress.get());
                    status = totals.unavailable(TunnelReason.PROBING, Optional.empty());
                    return;
                } finally {
                    stopSending();
                }
            }
            status = totals.unavailable(host.obstacle().orElse(TunnelReason.NO_PROBE_ADDRESS), Optional.empty());
            loop.awaitChange(DirectPaths.TICK);
        }
    }

    private void onFailure(String error) {
        status = totals.unavailable(TunnelReason.KERNEL_ERROR, Optional.of(error));
    }

    private void stopSending() {
        try {
            DirectKernel.stopSending(kernel);
            host.clearCache();
        } catch (IOException e) {
            LOG.warn("Unable to stop direct routing at once; it ends with its lease: {}", e.getMessage());
        }
    }

    private Optional<Inet4Address> usableProbeAddress() {
        return host.obstacle().isPresent() ? Optional.empty() : host.probeAddress();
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
                    new DirectEndpointSelector(
                            host.state().self(), ranges, installed.adoptedSources(), uptime.elapsed()),
                    totals,
                    uptime::elapsed);
            while (loop.nextRound() && usableProbeAddress().equals(Optional.of(probeAddress))) {
                ipsec.refresh(uptime.elapsed());
                if (!session.tick()) {
                    LOG.info("Reinstalling direct routing, because its port or the bridge has changed");
                    return;
                }
                status = session.status();
                session.receiveUntil(uptime.elapsed().plus(session.scheduleTick()));
            }
        }
    }

    /** Stops sending directly, because nothing would watch the paths. Packets of peers are still received. */
    @Override
    public void close() {
        if (!loop.stopAndJoin(STOP_TIMEOUT)) {
            LOG.warn("Direct routing has not stopped in time; it ends with its lease");
        }
    }
}
