package io.fastdp.tests.lab.weave;

import com.google.common.util.concurrent.Futures;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.MeshConfig;
import io.fastdp.mesh.connection.CloseReason;
import io.fastdp.mesh.connection.NettyTransport;
import io.fastdp.mesh.connection.Overlay;
import io.fastdp.mesh.connection.OverlayConnection;
import io.fastdp.mesh.connection.OverlaySetup;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.mesh.wire.Password;
import io.fastdp.mesh.wire.ProtocolMessage;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.odp.TunnelKey;
import io.fastdp.odp.Upcall;
import io.fastdp.sleeve.path.UdpAddress;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.StaticFlowDatapath;
import io.fastdp.tests.lab.TestPod;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a Weave Net 2.8 peer on its own node, with one pod and one neighbour. The TCP mesh uses our library. The
 * overlays' messages, timing, selection and kernel state are implemented from the protocol description.
 *
 * <p>It runs on one thread, and records in {@link #complaints} whatever Weave Net would reject.
 */
public final class SimulatedWeavePeer implements Overlay, AutoCloseable {
    private static final String FASTDP = "fastdp";
    private static final String SLEEVE = "sleeve";

    /** What it offers, and with {@code --no-fastdp}. */
    public static final List<String> BOTH = List.of(FASTDP, SLEEVE);

    public static final List<String> NO_FASTDP = List.of(SLEEVE);

    private final Node node;
    private final List<String> overlays;
    private final NetworkNamespace namespace;
    private final WeaveDatapath datapath;
    private final WeaveSleeveSocket socket;
    private final Mesh mesh;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final List<String> complaints = new CopyOnWriteArrayList<>();
    /** The newest; changed by its thread only. */
    private volatile @Nullable Connection connection;

    /**
     * Starts one that listens.
     *
     * @param pod the device on the node that leads to its pod
     * @param password empty for none
     */
    public SimulatedWeavePeer(Node node, String pod, List<String> overlays, String password) throws IOException {
        this.node = node;
        this.overlays = overlays;
        namespace = NetworkNamespace.ofPath(node.namespace());
        datapath = new WeaveDatapath(namespace, pod);
        datapath.onMiss(miss -> later(() -> missed(miss)));
        socket = namespace.call(WeaveSleeveSocket::new);
        socket.onPacket((packet, from) -> later(() -> received(packet, from)));
        MeshConfig.Identity identity = new MeshConfig.Identity(
                PeerName.parse(node.peerName()),
                node.name(),
                PeerUid.of(new SecureRandom().nextLong()),
                Optional.empty());
        Optional<Password> secret =
                Optional.of(password).filter(it -> !it.isEmpty()).map(Password::of);
        MeshConfig config = MeshConfig.of(identity)
                .withSecurity(new MeshConfig.Security(secret, List.of()))
                .withExtraFeatures(Map.of(MeshConfig.COMPARES_STATES, "0"))
                .withDiscovery(false);
        // Its thread begins here, and so all its sockets belong to the node.
        mesh = namespace.call(() -> {
            Mesh begun = Mesh.create(config, NettyTransport.open(), this, event -> {});
            begun.start();
            return begun;
        });
    }

    /** A pod for one, with the MTU that it gives pods. */
    public static TestPod pod(Node node, String name, String cidr) {
        StaticFlowDatapath.addPod(node, name, WeaveFastdpOverlay.MTU);
        Lab.ip("-n %s address add %s dev eth0", name, cidr);
        return TestPod.existing(node.lab(), name, cidr);
    }

    public String name() {
        return node.peerName();
    }

    public void dial(Node other) {
        mesh.connect(List.of(other.address()), false);
    }

    /** What Weave Net would have refused, or crashed by. */
    public List<String> complaints() {
        return complaints;
    }

    /** Which overlay carries what it sends, as far as it has no flow. */
    public Optional<String> carrier() {
        return Optional.ofNullable(connection)
                .flatMap(Connection::carrier)
                .map(it -> it instanceof WeaveFastdpOverlay ? FASTDP : SLEEVE);
    }

    /** What its sleeve has found out about the path to its neighbour. */
    public Optional<WeaveSleeveOverlay.Findings> findings() {
        return Optional.ofNullable(connection).map(it -> it.sleeve.findings());
    }

    @Override
    public Optional<String> feature() {
        return Optional.of(String.join(" ", overlays));
    }

    @Override
    public OverlayConnection prepare(OverlaySetup setup) {
        return new Connection(setup);
    }

    private void missed(Upcall miss) throws IOException {
        Connection current = connection;
        if (current == null) {
            return;
        }
        Optional<TunnelKey> outer = miss.key().tunnel();
        Optional<WeaveOverlay> carrier = current.carrier();
        if (outer.isPresent()) {
            current.fastdp.receive(miss, outer.get());
        } else if (carrier.isPresent()) {
            carrier.get().send(miss);
        }
    }

    private void received(ByteBuffer packet, UdpAddress from) throws IOException {
        Connection current = connection;
        if (current != null) {
            current.sleeve.receive(packet, from);
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    private void later(Work work) {
        thread.execute(() -> attempt(work));
    }

    private void attempt(Work work) {
        try {
            work.run();
        } catch (IOException | RuntimeException | AssertionError e) {
            complaints.add(e.toString());
        }
    }

    /** The overlay switch. */
    private final class Connection implements OverlayConnection {
        private final WeaveFastdpOverlay fastdp;
        private final WeaveSleeveOverlay sleeve;
        /** Those that both ends offer, in the order in which messages number them. */
        private final List<WeaveOverlay> common;

        private @Nullable Future<?> ticks;

        Connection(OverlaySetup setup) {
            List<String> theirs =
                    List.of(setup.remoteFeatures().getOrDefault("Overlays", "").split(" "));
            List<String> names = overlays.stream().filter(theirs::contains).toList();
            PeerName self = PeerName.parse(node.peerName());
            fastdp = new WeaveFastdpOverlay(setup, names.indexOf(FASTDP), node, datapath, () -> mesh.view());
            sleeve = new WeaveSleeveOverlay(setup, names.indexOf(SLEEVE), self, socket, datapath);
            common = names.stream()
                    .map(name -> name.equals(FASTDP) ? fastdp : sleeve)
                    .toList();
        }

        @Override
        public void confirm() {
            later(() -> {
                connection = this;
                for (WeaveOverlay overlay : common) {
                    overlay.confirm();
                }
                ticks = thread.scheduleWithFixedDelay(
                        () -> attempt(this::tick), 0, WeaveOverlay.TICK.toMillis(), TimeUnit.MILLISECONDS);
            });
        }

        private void tick() throws IOException {
            for (WeaveOverlay overlay : common) {
                overlay.tick();
            }
        }

        @Override
        public void onControl(ProtocolMessage control) {
            if (control instanceof ProtocolMessage.OverlayControl known && known.index() < common.size()) {
                later(() -> common.get(known.index())
                        .onControl(known.tag(), known.body().toArray()));
            } else {
                complaints.add("crashed by " + control);
            }
        }

        /** The first that works; what has a flow goes on as before when that changes. */
        Optional<WeaveOverlay> carrier() {
            return common.stream().filter(WeaveOverlay::works).findFirst();
        }

        @Override
        public void stop(CloseReason why) {
            later(() -> {
                if (ticks != null) {
                    ticks.cancel(false);
                }
                common.forEach(WeaveOverlay::stop);
            });
        }
    }

    @Override
    public void close() throws IOException {
        mesh.close();
        // The keys must be gone before the VXLAN port closes, or an ICMP error would quote a decrypted packet.
        Futures.getUnchecked(thread.submit(() -> {}));
        datapath.close();
        socket.close();
        thread.shutdown();
        Await.until("end of the peer", Lab.COMMAND_LIMIT, complaints::toString, thread::isTerminated);
        namespace.close();
    }
}
