package io.fastdp.nat;

import io.fastdp.base.concurrent.Closer;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.retry.SupervisedLoop;
import io.fastdp.controller.config.MeshOptions;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.MeshTunnel;
import io.fastdp.mesh.connection.Subnet;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.topology.PeerSummary;
import io.fastdp.nat.kernel.TunnelLink;
import io.fastdp.nat.tunnel.Actions;
import io.fastdp.nat.tunnel.Negotiator;
import io.fastdp.nat.tunnel.Obstacle;
import io.fastdp.nat.tunnel.OfferMessage;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.packet.HolePunch;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.wireguard.WireGuardDevice;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs NAT traversal on one node, on the thread {@code fastdp-nat}. The thread keeps the WireGuard device, carries out
 * what the {@link Negotiator} decides, and tells the mesh which tunnels to connect through. After any error it starts
 * over with a backoff, and the tunnels that exist go on working. Thread-safe.
 */
public final class NatTraversal implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(NatTraversal.class);

    private static final String CHANNEL = "fastdp-tunnel";
    private static final Duration TICK = Duration.ofMillis(500);
    private static final Duration TICK_DURING_ATTEMPT = Duration.ofMillis(100);
    private static final Duration AUDIT_INTERVAL = Duration.ofSeconds(4);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private final MeshOptions options;
    private final NetlinkKernel kernel;
    private final Mesh mesh;
    private final NetworkSnapshotReader snapshots;
    private final Negotiator negotiator;
    private final OfferInbox inbox = new OfferInbox();
    private final GossipChannel channel;
    private final SupervisedLoop loop;
    private final long origin = System.nanoTime();

    private volatile NatStatus status = NatStatus.STARTING;
    private Set<MeshTunnel> published = Set.of();

    /** Registers with the mesh, which must not have started yet. */
    public NatTraversal(
            MeshOptions options,
            NetlinkKernel kernel,
            Mesh mesh,
            Supplier<ForwardingState> state,
            OpenProblems problems) {
        this.loop = new SupervisedLoop("nat", "NAT traversal is off", problems);
        this.options = options;
        this.kernel = kernel;
        this.mesh = mesh;
        this.snapshots = new NetworkSnapshotReader(options, mesh, state);
        PeerSummary self = mesh.view().topology().self().summary();
        this.negotiator = new Negotiator(self.name(), self.uid().value());
        this.channel = mesh.channel(CHANNEL, inbox);
        IpPrefix range = options.tunnelRange().orElseThrow();
        mesh.useTunnels(new Subnet(range.network(), range.length(), range.toString()));
    }

    /**
     * Starts the thread, after the mesh has started.
     *
     * @param lacking what this node lacks for NAT traversal, for people; then nothing is started
     */
    public void start(Optional<String> lacking) {
        lacking.ifPresent(reason -> LOG.warn("NAT traversal is off: {}", reason));
        lacking.ifPresentOrElse(this::fail, () -> loop.start(this::run, this::fail));
    }

    /** Returns the latest snapshot, without blocking. */
    public NatStatus status() {
        return status;
    }

    private Duration now() {
        return Duration.ofNanos(System.nanoTime() - origin);
    }

    private void run() throws IOException, InterruptedException {
        try (Closer parts = new Closer()) {
            runSession(new TunnelLink(kernel, options, parts));
        }
    }

    private void fail(String error) {
        status = NatStatus.failed(error);
    }

    private void runSession(TunnelLink link) throws IOException, InterruptedException {
        Duration nextAudit = Duration.ZERO;
        Map<PeerName, OfferMessage> received = Map.of();
        while (loop.nextRound()) {
            if (now().compareTo(nextAudit) >= 0) {
                nextAudit = now().plus(AUDIT_INTERVAL);
                link.reconcile(snapshots.ownAddress());
            }
            WireGuardDevice device = link.read();
            Actions actions = negotiator.step(snapshots.read(device), received, now());
            link.changePeers(actions.removed(), actions.put());
            HolePunch.open(options.wireGuardPort(), actions.punched());
            publish(device, actions);
            actions.offers().forEach((peer, message) -> channel.unicast(peer, message.encode()));
            report(negotiator.obstacles());
            received = inbox.take(negotiator.isAttempting() ? TICK_DURING_ATTEMPT : TICK);
        }
    }

    private void publish(WireGuardDevice device, Actions actions) {
        Set<MeshTunnel> tunnels = new HashSet<>();
        for (WireGuardDevice.PeerState peer : device.peers().values()) {
            for (IpPrefix host : peer.settings().allowed()) {
                tunnels.add(new MeshTunnel(
                        host.address(),
                        peer.settings().endpoint(),
                        actions.dialled().contains(host.address())));
            }
        }
        if (!tunnels.equals(published)) {
            published = tunnels;
            mesh.setTunnels(tunnels);
        }
    }

    private void report(Map<PeerName, Obstacle> waiting) {
        Map<PeerName, Obstacle> before = status.waiting();
        waiting.forEach((peer, obstacle) -> {
            if (obstacle != before.get(peer)) {
                LOG.info("No WireGuard tunnel to {} yet: {}", peer, obstacle.text());
            }
        });
        status = new NatStatus(Optional.empty(), waiting);
    }

    /** Stops the thread. The device and its tunnels stay, and the next agent adopts them. */
    @Override
    public void close() {
        loop.interrupt();
        loop.stopAndJoin(STOP_TIMEOUT);
    }
}
