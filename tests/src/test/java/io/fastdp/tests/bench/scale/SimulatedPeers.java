package io.fastdp.tests.bench.scale;

import static io.fastdp.netlink.HeaderLengths.ETHERNET_HEADER;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.concurrent.Threads;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.controller.endpoints.EndpointGossip;
import io.fastdp.controller.forwarding.path.HeartbeatState;
import io.fastdp.guard.gossip.OwnerGossip;
import io.fastdp.guard.owner.Address;
import io.fastdp.guard.owner.RankedAddresses;
import io.fastdp.mesh.MeshConfig;
import io.fastdp.mesh.MeshEnvironment;
import io.fastdp.mesh.connection.ByteStream;
import io.fastdp.mesh.connection.CloseReason;
import io.fastdp.mesh.connection.MeshScheduler;
import io.fastdp.mesh.connection.MeshTransport;
import io.fastdp.mesh.connection.NettyTransport;
import io.fastdp.mesh.connection.PeerConnection;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.mesh.topology.DescriptionChange;
import io.fastdp.mesh.topology.PeerDescription;
import io.fastdp.mesh.topology.PeerSummary;
import io.fastdp.mesh.wire.ChangeCodec;
import io.fastdp.mesh.wire.Features;
import io.fastdp.mesh.wire.Introduced;
import io.fastdp.mesh.wire.IntroductionSettings;
import io.fastdp.mesh.wire.Octets;
import io.fastdp.mesh.wire.ProtocolHeader;
import io.fastdp.mesh.wire.ProtocolMessage;
import io.fastdp.sleeve.path.ControlMessage;
import io.fastdp.sleeve.wire.PacketFormat;
import io.fastdp.sleeve.wire.PacketReader;
import io.fastdp.sleeve.wire.SpecialFrame;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.weave.WeaveFastdpOverlay;
import io.fastdp.tests.scale.LargeMesh;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoField;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Simulates all peers of a {@link LargeMesh} except the first, which is a real agent. Each peer dials the agent,
 * gossips its topology, endpoints and owned addresses, and monitors its sleeve and VXLAN paths as an idle agent does.
 * The peers share one address and their UDP sockets, and forward no frames.
 */
final class SimulatedPeers implements AutoCloseable {
    /** As fast as an agent accepts connections. */
    private static final Duration APART = Duration.ofMillis(50);

    /** How many peers are in their first handshake at a time. */
    private static final int HANDSHAKES = 12;

    private static final Duration REDIAL = Duration.ofSeconds(10);

    /** How far a peer's clock may be ahead of the agent's, or behind it. The default is a poor result for NTP. */
    private static final Duration CLOCK_ERROR = Duration.ofMillis(Environment.number("FASTDP_E2E_CLOCK_ERROR_MS", 10));

    private static final Duration ALIGNED = Duration.ofMillis(50);

    /** The tags of the fastdp overlay's control messages. */
    private static final int HEARTBEAT_ACK = 0;

    private static final int HEARTBEAT_SENT = 2;
    private static final int HEARTBEATS_HEARD = 3;

    private static final int VXLAN_PORT = MeshConfig.DEFAULT_PORT + 1;
    private static final int VXLAN_HEADER = 8;
    private static final int HAS_VNI = 0x0800_0000;
    private static final int SHORT_ID_BITS = 12;

    private final int size;
    private final int agentShortId;
    private final Optional<Ipv6Range> ipv6;
    private final InetSocketAddress agent;
    private final NettyTransport transport = NettyTransport.open();
    private final MeshScheduler loop = transport.scheduler();
    private final DatagramSocket socket = new DatagramSocket();
    private final DatagramChannel vxlan = DatagramChannel.open().bind(new InetSocketAddress(VXLAN_PORT));
    private final Selector vxlanSelector = Selector.open();
    private final ByteBuffer vxlanPacket = ByteBuffer.allocateDirect(1 << 16);
    private final RandomGenerator random = new SplittableRandom(1);
    private final Map<Long, Peer> peers = new ConcurrentHashMap<>();

    /** The number of the last peer that has begun to dial. Confined to the loop. */
    private long dialled = 1;

    /** The agent's reports that counted no heartbeat. A real peer would probe the path after each of them. */
    final Share emptyReports = new Share();

    /** The agent's heartbeats and probes that came just after a whole second, when the simulated peers send theirs. */
    final Share alignedPackets = new Share();

    /** Counts how often something is true. Thread-safe. */
    static final class Share {
        private long all;
        private long matching;

        synchronized void add(boolean matches) {
            all++;
            matching += matches ? 1 : 0;
        }

        /** Returns the percentage since the previous call. */
        synchronized double takePercent() {
            double percent = 100.0 * matching / Math.max(1, all);
            all = 0;
            matching = 0;
            return percent;
        }
    }

    /** To be called in the namespace that the peers are in. */
    SimulatedPeers(Node node, int size, int pods, Optional<Ipv6Range> ipv6) throws IOException {
        this.agentShortId = shortIdOf(node);
        this.ipv6 = ipv6;
        this.size = size;
        this.agent = new InetSocketAddress(node.address(), MeshConfig.DEFAULT_PORT);
        for (int number = 2; number <= size; number++) {
            Peer peer = new Peer(number, pods);
            peers.put((long) number, peer);
        }
        for (int handshake = 1; handshake <= HANDSHAKES; handshake++) {
            loop.schedule(APART.multipliedBy(handshake), this::dialNext);
        }
        socket.setReceiveBufferSize(1 << 22);
        vxlan.socket().setReceiveBufferSize(1 << 23);
        vxlan.configureBlocking(false).register(vxlanSelector, SelectionKey.OP_READ);
        Threads.start("simulated-sleeve", this::answerProbes);
        Threads.start("simulated-vxlan", this::answerHeartbeats);
    }

    private void dialNext() {
        if (dialled < size) {
            peers.get(++dialled).dial();
        }
    }

    private static int shortIdOf(Node node) {
        String report = node.run("curl", "-fsS", "http://127.0.0.1:6784/report")
                .orFail()
                .output();
        Matcher found = Pattern.compile("\"ShortID\": *(\\d+)").matcher(report);
        assertThat(found.find()).as(report).isTrue();
        return Integer.parseInt(found.group(1));
    }

    /** Maps a peer's number to its short id, and back. The peer whose number the agent has chosen takes the agent's. */
    private int avoidingAgent(int number) {
        if (number == 1) {
            return agentShortId;
        }
        return number == agentShortId ? 1 : number;
    }

    /** One more pod comes to a peer. */
    void addPod(int number) {
        Peer peer = peers.get((long) number);
        loop.execute(() -> peer.announce(peer.pods + 1));
    }

    private void countArrival() {
        alignedPackets.add(loop.now().get(ChronoField.MILLI_OF_SECOND) < ALIGNED.toMillis());
    }

    private void answerProbes() {
        DatagramPacket packet = new DatagramPacket(new byte[1 << 16], 1 << 16);
        PacketReader reader = new PacketReader();
        try {
            while (true) {
                socket.receive(packet);
                countArrival();
                ByteBuffer octets = ByteBuffer.wrap(packet.getData());
                reader.read(octets, PacketFormat.headerLength(false), packet.getLength());
                while (reader.next()) {
                    if (reader.isSpecial()) {
                        Peer peer = peers.get(reader.destination());
                        SpecialFrame.read(octets, reader.offset(), reader.length())
                                .ifPresent(frame -> loop.execute(() -> peer.sleeve.receive(frame)));
                    }
                }
            }
        } catch (IOException e) {
            assertThat(socket.isClosed()).as(e.toString()).isTrue();
        }
    }

    private void answerHeartbeats() {
        try {
            while (true) {
                vxlanSelector.select(ready -> readHeartbeats());
            }
        } catch (IOException | ClosedSelectorException e) {
            assertThat(vxlanSelector.isOpen()).as(e.toString()).isFalse();
        }
    }

    /** On return, every heartbeat that has arrived is queued on the loop. */
    private synchronized void readHeartbeats() {
        try {
            while (vxlan.receive(vxlanPacket.clear()) != null) {
                countArrival();
                int shortId = vxlanPacket.getInt(Integer.BYTES) >>> (Byte.SIZE + SHORT_ID_BITS);
                Peer peer = peers.get((long) avoidingAgent(shortId));
                if (peer != null && vxlanPacket.getLong(VXLAN_HEADER) == 0) {
                    long uid = vxlanPacket.getLong(VXLAN_HEADER + ETHERNET_HEADER);
                    loop.execute(() -> peer.acknowledge(uid));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** So many more pods come to each peer, all at once. */
    void addPodsToEach(int count) {
        loop.execute(() -> peers.values().forEach(peer -> peer.announce(peer.pods + count)));
    }

    @Override
    public void close() {
        socket.close();
        transport.close();
        try (vxlan) {
            vxlanSelector.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private final class Peer implements MeshTransport.DialListener, PeerConnection.Owner, GossipChannel {
        private final int number;
        private final PeerName name;
        private final EndpointGossip endpoints;
        private final OwnerGossip owners;
        private final long attachedMillis = loop.now().toEpochMilli();
        private final PeerClock clock;
        private int pods;
        private boolean heardByVxlan;
        private boolean acknowledged;
        private int unreported;
        private SimulatedSleeve sleeve;

        /** That of the agent, if it offers the fast overlay. */
        private Optional<ShortId> fast = Optional.empty();

        private PeerConnection connection;

        /** Present from the introduction until the connection ends. */
        private OptionalLong connectionUid = OptionalLong.empty();

        Peer(int number, int pods) {
            this.number = number;
            this.name = PeerName.of(number);
            this.pods = pods;
            this.clock = new PeerClock(
                    loop, Duration.ofNanos(random.nextLong(-CLOCK_ERROR.toNanos(), CLOCK_ERROR.toNanos() + 1)));
            this.endpoints = new EndpointGossip(name, EndpointClaims.NONE, InstantSource.system(), claims -> {});
            this.owners = new OwnerGossip(name, List.of(), InstantSource.system(), () -> {});
        }

        private PeerDescription description() {
            PeerDescription plain = LargeMesh.peer(number, size);
            PeerSummary summary = new PeerSummary(
                    name, "node-" + number, PeerUid.of(number), 1, Optional.of(ShortId.of(avoidingAgent(number))));
            return new PeerDescription(summary, plain.connections());
        }

        @Override
        public void onConnected(ByteStream stream) {
            Features features = Features.of(
                    description().summary(),
                    0,
                    false,
                    Optional.of("fastdp sleeve"),
                    Map.of(MeshConfig.COMPARES_STATES, "1"));
            IntroductionSettings settings = new IntroductionSettings(
                    true,
                    ProtocolHeader.ALL,
                    Optional.empty(),
                    features,
                    MeshEnvironment.host().keys());
            connection = new PeerConnection(stream, true, clock, settings, this);
            connection.start();
        }

        @Override
        public void onIntroduced(PeerConnection introduced, Introduced agentSays) {
            if (sleeve == null) {
                dialNext();
            }
            Features theirs = agentSays.features();
            if (theirs.overlays().orElse("").contains("fastdp")) {
                fast = theirs.peer().shortId();
            }

            long uid = theirs.connectionId();
            connectionUid = OptionalLong.of(uid);
            sleeve = new SimulatedSleeve(name, uid, socket, agent, clock, this::tell);
            sleeve.start(size - 1);
            fast.ifPresent(to -> beat(connection, heartbeat(to, uid)));

            ChangeCodec.Entry whole = new ChangeCodec.Entry(DescriptionChange.of(description()), true);
            ChangeCodec.encode(List.of(whole))
                    .forEach(payload ->
                            connection.send(new ProtocolMessage.Gossip("fastdp-topology", name, Octets.of(payload))));
            announce(pods);
        }

        private void beat(PeerConnection of, byte[] heartbeat) {
            if (of != connection) {
                return;
            }
            try {
                vxlan.send(ByteBuffer.wrap(heartbeat), new InetSocketAddress(agent.getAddress(), VXLAN_PORT));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            tellFastdp(HEARTBEAT_SENT);
            Duration idle = HeartbeatState.SLOW.minusNanos(clock.uptime().toNanosPart());
            loop.schedule(acknowledged ? idle : HeartbeatState.FAST, () -> beat(of, heartbeat));
        }

        private byte[] heartbeat(ShortId to, long uid) {
            int length = WeaveFastdpOverlay.MTU + ETHERNET_HEADER;
            return ByteBuffer.allocate(VXLAN_HEADER + length)
                    .putInt(HAS_VNI)
                    .putInt((avoidingAgent(number) | to.value() << SHORT_ID_BITS) << Byte.SIZE)
                    .position(VXLAN_HEADER + ETHERNET_HEADER)
                    .putLong(uid)
                    .putShort((short) length)
                    .array();
        }

        /** A heartbeat has arrived over VXLAN. A late one must not use up the next connection's acknowledgement. */
        void acknowledge(long uid) {
            if (!connectionUid.equals(OptionalLong.of(uid))) {
                return;
            }
            unreported = Math.min(unreported + 1, 0xff);
            if (!heardByVxlan) {
                heardByVxlan = true;
                tellFastdp(HEARTBEAT_ACK);
            }
        }

        private void tellFastdp(int tag, byte... body) {
            connection.send(new ProtocolMessage.OverlayControl(0, tag, Octets.of(body)));
        }

        private void tell(ControlMessage message) {
            connection.send(new ProtocolMessage.OverlayControl(
                    fast.isPresent() ? 1 : 0, message.tag(), Octets.of(message.body())));
        }

        void announce(int count) {
            pods = count;
            var all = ipv6.map(range -> LargeMesh.endpoints(number, count, range))
                    .orElseGet(() -> LargeMesh.endpoints(number, count));
            List<Address> owned = new ArrayList<>();
            all.forEach((mac, addresses) -> {
                owned.add(Address.of(mac));
                addresses.forEach(address -> owned.add(Address.of(address)));
            });
            owners.announce(RankedAddresses.of(owned, attachedMillis))
                    .ifPresent(update -> broadcast(OwnerGossip.CHANNEL, update));
            endpoints.announce(this, all);
        }

        @Override
        public void broadcast(GossipData data) {
            broadcast(name(), data);
        }

        private void broadcast(String channel, GossipData data) {
            data.encode()
                    .forEach(payload ->
                            connection.send(new ProtocolMessage.GossipBroadcast(channel, name, Octets.of(payload))));
        }

        @Override
        public String name() {
            return EndpointGossip.CHANNEL;
        }

        @Override
        public void unicast(PeerName destination, byte[] payload) {}

        @Override
        public void gossip(GossipData data) {}

        @Override
        public void onDialFailed(String text) {
            loop.schedule(APART, this::dial);
        }

        void dial() {
            transport.dial(new InetSocketAddress(0), agent, this);
        }

        @Override
        public void onMessage(PeerConnection from, ProtocolMessage message) {
            if (message instanceof ProtocolMessage.GossipUnicast request
                    && request.channel().equals(SimulatedAnswers.CHANNEL)) {
                for (var reply : SimulatedAnswers.to(request.payload().toArray(), pods)) {
                    var unicast = new ProtocolMessage.GossipUnicast(
                            request.channel(), name, request.source(), reply.payload());
                    loop.schedule(reply.delay(), () -> from.send(unicast));
                }
            }
            if (!(message instanceof ProtocolMessage.OverlayControl control)) {
                return;
            }
            if (fast.isEmpty() || control.index() > 0) {
                ControlMessage.parse(control.tag(), control.body().toArray()).ifPresent(sleeve::receive);
            } else if (control.tag() == HEARTBEAT_ACK) {
                acknowledged = true;
            } else if (control.tag() == HEARTBEATS_HEARD) {
                emptyReports.add(control.body().toArray()[0] == 0);
            } else if (control.tag() == HEARTBEAT_SENT) {
                if (unreported == 0) {
                    // Unlike at a real peer, the heartbeat may be waiting behind those for hundreds of other peers.
                    readHeartbeats();
                }
                loop.execute(this::report);
            }
        }

        private void report() {
            tellFastdp(HEARTBEATS_HEARD, (byte) unreported);
            unreported = 0;
        }

        @Override
        public void onDrained(PeerConnection drained) {}

        @Override
        public void onEnd(PeerConnection ended, CloseReason reason, String text) {
            connectionUid = OptionalLong.empty();
            if (sleeve != null) {
                sleeve.stop();
            }
            if (!socket.isClosed()) {
                heardByVxlan = false;
                acknowledged = false;
                loop.schedule(REDIAL, this::dial); // a handshake may time out on a busy machine
            }
        }
    }
}
