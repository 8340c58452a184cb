package io.fastdp.tests.scale;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.controller.endpoints.EndpointGossip;
import io.fastdp.ipam.Allocator;
import io.fastdp.ipam.AllocatorConfig;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.AllocatorReply;
import io.fastdp.ipam.AllocatorSnapshot;
import io.fastdp.ipam.SeedMode;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.service.SimulatedAllocator;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.MeshConfig;
import io.fastdp.mesh.MeshEnvironment;
import io.fastdp.mesh.MeshEvent;
import io.fastdp.mesh.connection.SystemResolver;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.mesh.testing.HandshakeOverlay;
import io.fastdp.mesh.testing.SimulatedNetwork;
import io.fastdp.mesh.topology.PeerDescription;
import io.fastdp.mesh.topology.PeerSummary;
import io.fastdp.mesh.wire.EphemeralKey;
import io.fastdp.multicast.gossip.SubscriptionGossip;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.group.Subscription;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Simulates the control planes of many agents (topology, endpoints, IPAM and optionally multicast groups) on a network
 * that counts their traffic. Every agent has all nodes as peers, as on Kubernetes. Runs with the same seed are
 * identical.
 */
public final class SimulatedAgents {
    private static final Duration STEP = Duration.ofMillis(250);
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final byte[] MULTICAST_CHANNEL = SubscriptionGossip.CHANNEL.getBytes(StandardCharsets.US_ASCII);

    private final SimulatedNetwork network;
    private final List<Member> members = new ArrayList<>();
    private final Set<Integer> withoutFeature;

    private int pods;
    private boolean snooping;

    private SimulatedAgents(long seed, Set<Integer> withoutFeature, int size) {
        this.network = new SimulatedNetwork(seed);
        this.withoutFeature = withoutFeature;
        IntStream.rangeClosed(1, size).forEach(number -> members.add(new Member(number)));
    }

    /**
     * Agents that have saved a ring, and start at once.
     *
     * @param withoutFeature the numbers, from 1, of those that gossip whole states
     */
    public static SimulatedAgents withRing(long seed, int size, Set<Integer> withoutFeature) {
        return new SimulatedAgents(seed, withoutFeature, size).startWithRing();
    }

    /** Like {@link #withRing}, for agents with multicast snooping. */
    public static SimulatedAgents snooping(long seed, int size) {
        SimulatedAgents cluster = new SimulatedAgents(seed, Set.of(), size);
        cluster.snooping = true;
        return cluster.startWithRing();
    }

    private SimulatedAgents startWithRing() {
        String founders = members.stream().map(member -> member.name.toString()).collect(Collectors.joining(","));
        for (Member member : members) {
            Allocator earlier = member.allocator(PeerUid.of(1), "seed=" + founders);
            earlier.handle(new AllocatorEvent.Start(Optional.empty(), false), Instant.EPOCH);
            member.savedAddresses = Optional.of(earlier.snapshot());
        }
        return start();
    }

    /** Agents of a new cluster, which start at once and elect the founders of their ring. */
    public static SimulatedAgents electing(long seed, int size, Set<Integer> withoutFeature) {
        return new SimulatedAgents(seed, withoutFeature, size).start();
    }

    private SimulatedAgents start() {
        members.forEach(Member::run);
        return this;
    }

    /** One more agent comes, without any state. */
    public void join() {
        Member member = new Member(members.size() + 1);
        members.add(member);
        member.run();
    }

    /** An agent ends, and after two seconds the next one begins with what it saved. */
    public void restart(int number) {
        Member member = members.get(number - 1);
        member.stop();
        pass(Duration.ofSeconds(2));
        member.run();
    }

    /** Each node has so many pods from here on. */
    public void runPods(int count) {
        pods = count;
        members.forEach(Member::announce);
    }

    /** Replaces the multicast groups of a node. */
    public void subscribe(int number, Subscription subscription) {
        Member member = members.get(number - 1);
        member.subscription = subscription;
        member.announce();
    }

    /** Ends the connection between two nodes, and lets no new one come about. */
    public void cut(int one, int other) {
        network.cut(SimulatedNetwork.address(one), SimulatedNetwork.address(other));
        network.resetStreams(SimulatedNetwork.address(one), SimulatedNetwork.address(other));
    }

    public void pass(Duration time) {
        network.scheduler().advance(time);
    }

    /** Lets time pass until all agents know the same mesh, all endpoints and all groups, and have an address; returns how long. */
    public Duration untilAgreed() {
        Duration passed = Duration.ZERO;
        while (!members.stream().allMatch(Member::knowsAll)) {
            assertThat(passed)
                    .as("time without agreement, seed %d", network.seed())
                    .isLessThan(PATIENCE);
            pass(STEP);
            passed = passed.plus(STEP);
        }
        return passed;
    }

    /** Whether all agents have the same ring, down to its counts of free addresses. */
    public boolean haveOneRing() {
        return members.stream()
                        .map(member -> member.allocator.ring().entries())
                        .distinct()
                        .count()
                == 1;
    }

    /** The octets that each agent has sent since the last call, by its number. */
    public Map<Integer, Long> takeSent() {
        Map<Integer, Long> sent = new TreeMap<>();
        for (Member member : members) {
            sent.put(member.number, member.sent);
            member.sent = 0;
        }
        return sent;
    }

    /** Like {@link #takeSent}, for the messages that name the multicast channel, with their headers. */
    public Map<Integer, Long> takeSentForMulticast() {
        Map<Integer, Long> sent = new TreeMap<>();
        for (Member member : members) {
            sent.put(member.number, member.sentForMulticast);
            member.sentForMulticast = 0;
        }
        return sent;
    }

    private final class Member {
        private final int number;
        private final PeerName name;
        private Optional<AllocatorSnapshot> savedAddresses = Optional.empty();
        private Optional<ShortId> savedShortId = Optional.empty();
        private EndpointClaims savedClaims = EndpointClaims.NONE;
        private Mesh mesh;
        private EndpointGossip endpoints;
        private GossipChannel channel;
        private Allocator allocator;
        private SimulatedAllocator addresses;
        private CompletableFuture<AllocatorReply> bridgeAddress;
        private Set<PeerName> reachable = Set.of();
        private Optional<SubscriptionGossip> groups = Optional.empty();
        private Subscription subscription = Subscription.everything(FloodReason.LEARNING);
        private long sent;
        private long sentForMulticast;

        Member(int number) {
            this.number = number;
            this.name = PeerName.of(0x0a58_0000_0000L + number);
        }

        Allocator allocator(PeerUid uid, String init) {
            PeerId id = new PeerId(name, "node-" + number);
            return Allocator.open(
                    AllocatorConfig.of(
                            id, uid, Cidr.parse("10.32.0.0/12"), Optional.empty(), SeedMode.of(Optional.of(init))),
                    network.random()::nextDouble);
        }

        void run() {
            PeerUid uid = PeerUid.of(network.random().nextLong() | 1);
            MeshConfig.Identity identity = new MeshConfig.Identity(name, "node-" + number, uid, savedShortId);
            mesh = Mesh.create(
                    MeshConfig.of(identity)
                            .withConnectionLimit(0)
                            .withExtraFeatures(
                                    withoutFeature.contains(number)
                                            ? Map.of(MeshConfig.COMPARES_STATES, "0")
                                            : Map.of()),
                    new CountedTransport(network.host(SimulatedNetwork.address(number)), this::count),
                    new MeshEnvironment(
                            network.random(),
                            () -> EphemeralKey.of(new byte[EphemeralKey.LENGTH]),
                            new SystemResolver()),
                    new HandshakeOverlay(Optional.of("fastdp sleeve")),
                    this::on);
            endpoints = new EndpointGossip(name, savedClaims, network.scheduler()::now, claims -> {});
            channel = mesh.channel(EndpointGossip.CHANNEL, endpoints);
            groups = snooping ? Optional.of(SubscriptionGossip.on(mesh, uid, () -> {})) : Optional.empty();
            allocator = allocator(uid, "consensus=" + members.size());
            addresses = new SimulatedAllocator(allocator, mesh, network.scheduler());
            addresses.post(new AllocatorEvent.Start(savedAddresses, false));
            bridgeAddress = addresses.allocate("weave:expose");
            try {
                mesh.start();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            mesh.connect(
                    members.stream()
                            .map(other -> SimulatedNetwork.address(other.number).getHostAddress())
                            .toList(),
                    false);
            announce();
        }

        void stop() {
            savedShortId = mesh.view().topology().self().summary().shortId();
            savedAddresses = Optional.of(allocator.snapshot());
            savedClaims = endpoints.claims();
            reachable = Set.of();
            addresses.stop();
            mesh.close();
        }

        void announce() {
            endpoints.announce(channel, LargeMesh.endpoints(number, pods + 1));
            groups.ifPresent(gossip -> gossip.announce(subscription));
        }

        private void count(byte[] message) {
            sent += message.length;
            if (snooping && Bytes.indexOf(message, MULTICAST_CHANNEL) >= 0) {
                sentForMulticast += message.length;
            }
        }

        private void on(MeshEvent event) {
            if (event instanceof MeshEvent.ViewChanged changed
                    && !changed.view().topology().names().equals(reachable)) {
                reachable = changed.view().topology().names();
                addresses.post(new AllocatorEvent.PeersReachable(reachable));
            }
        }

        boolean knowsAll() {
            return bridgeAddress.isDone() && members.stream().allMatch(this::knows) && knowsAllGroups();
        }

        private boolean knowsAllGroups() {
            return groups.map(gossip -> gossip.subscriptions(mesh.view()))
                    .map(known -> members.stream()
                            .allMatch(other -> other == this || other.subscription.equals(known.get(other.name))))
                    .orElse(true);
        }

        private boolean knows(Member other) {
            Optional<PeerSummary> known =
                    mesh.view().topology().peer(other.name).map(PeerDescription::summary);
            return mesh.view().routes().reaches(other.name)
                    && known.equals(
                            Optional.of(other.mesh.view().topology().self().summary()))
                    && other.endpoints.claims().addressesOf(other.name).stream()
                            .allMatch(mac -> endpoints.claims().isClaimedBy(other.name, mac)
                                    == other.endpoints.claims().isClaimedBy(other.name, mac));
        }
    }
}
