package io.fastdp.controller.forwarding;

import static io.fastdp.controller.forwarding.ForwardingFixture.mac;
import static io.fastdp.controller.forwarding.ForwardingFixture.name;
import static io.fastdp.controller.forwarding.ForwardingFixture.underlay;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.fastdp.controller.forwarding.path.ConnectionEncryptionTest;
import io.fastdp.controller.forwarding.path.FallbackReason;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.controller.forwarding.path.NextHop;
import io.fastdp.controller.forwarding.path.SleeveState;
import io.fastdp.controller.forwarding.plan.EncryptionPlan;
import io.fastdp.controller.state.SavedState;
import io.fastdp.mesh.MeshView;
import io.fastdp.mesh.connection.CloseReason;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.mesh.topology.ConnectionSummary;
import io.fastdp.mesh.topology.PeerDescription;
import io.fastdp.mesh.topology.PeerSummary;
import io.fastdp.mesh.topology.Routes;
import io.fastdp.mesh.topology.Topology;
import io.fastdp.netlink.MacAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * The forwarding states of several agents on a virtual clock. Each end of a connection notices changes at its own time,
 * and topology gossip takes a random time for each hop. The kernel of a stopped agent forwards by its last state. Times
 * are in milliseconds.
 */
final class ClusterSimulation {
    /** The data paths of the nodes. */
    enum Kind {
        VXLAN_DEVICES,
        OPENVSWITCH,
        MIXED,
        SLEEVE
    }

    private static final int MAX_DELAY = 100;

    private final Kind kind;
    private final boolean encrypted;
    private final Random random;
    private final Map<Integer, Member> members = new TreeMap<>();
    private final RandomNetwork network = new RandomNetwork();
    private final Set<Set<Integer>> workingConnections = new HashSet<>();
    private final Set<Set<Integer>> cutLinks = new HashSet<>();
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::order));
    private final List<String> history = new ArrayList<>();
    private long now;
    private long sequence;
    private long lastChange;

    private record Event(long at, long order, Runnable action) {}

    private final class Member {
        private final int number;
        private final ForwardingFixture agent;
        private final Set<Integer> connections = new TreeSet<>();
        /** The mesh reports a new connection before it is established. */
        private final Set<Integer> pending = new TreeSet<>();

        private final Map<PeerName, PeerDescription> known = new TreeMap<>();
        private boolean running = true;
        private long started;

        Member(int number) {
            this.number = number;
            this.agent = ForwardingFixture.of(number);
        }

        void on(AgentEvent event) {
            ForwardingState before = agent.state;
            agent.now = Duration.ofMillis(now - started);
            agent.on(event);
            if (!agent.state.forwardsLike(before)) {
                lastChange = now;
                program();
            }
        }

        void program() {
            if (kind == Kind.OPENVSWITCH || (kind == Kind.MIXED && number % 2 == 0)) {
                network.live(agent);
            } else {
                network.putDevices(agent);
            }
        }

        long nextWake() {
            return ForwardingStateMachine.nextWake(agent.state, agent.now)
                    .filter(at -> running)
                    .map(at -> started + at.toMillis())
                    .orElse(Long.MAX_VALUE);
        }

        void describe() {
            PeerSummary summary =
                    new PeerSummary(name(number), "", PeerUid.of(number), ++sequence, Optional.of(ShortId.of(number)));
            hear(List.of(new PeerDescription(
                    summary,
                    Sets.union(connections, pending).stream()
                            .map(peer ->
                                    new ConnectionSummary(name(peer), "", number < peer, connections.contains(peer)))
                            .toList())));
        }

        void hear(List<PeerDescription> update) {
            Map<PeerName, PeerDescription> before = Map.copyOf(known);
            update.forEach(it -> known.merge(
                    it.name(), it, (a, b) -> b.summary().version() > a.summary().version() ? b : a));
            if (known.equals(before)) {
                return;
            }
            List<PeerDescription> all = List.copyOf(known.values());
            Topology topology = Topology.of(
                            name(number),
                            members.keySet().stream()
                                    .map(peer ->
                                            known.getOrDefault(name(peer), PeerDescription.placeholder(name(peer))))
                                    .toList())
                    .collect(Set.of())
                    .topology();
            on(new AgentEvent.MeshChanged(
                    new MeshView(name(number), topology, Routes.of(topology), topology.shortIds(), ++sequence)));
            for (int peer : Sets.union(connections, pending)) {
                after(random.nextInt(MAX_DELAY), () -> {
                    if (workingConnections.contains(Set.of(number, peer)) && member(peer).running) {
                        member(peer).hear(all);
                    }
                });
            }
        }

        /** The connection is never confirmed, so that it needs no heartbeats. */
        void prepare(int peer) {
            NeighbourConnection connection = NeighbourConnection.prepared(
                    peer, peer, new PeerId(name(peer), ""), Optional.of(ShortId.of(peer)), agent.linkTo(peer));
            if (kind == Kind.SLEEVE) {
                connection = connection
                        .excluding(new FallbackReason(FallbackReason.Kind.NOT_OFFERED, ""))
                        .with(SleeveState.prepared(encrypted));
            } else if (encrypted) {
                connection = connection.encrypted(ConnectionEncryptionTest.OFFERING);
            }
            on(new AgentEvent.ConnectionPrepared(connection));
            pending.add(peer);
            describe();
        }

        void establish(int peer) {
            on(
                    kind == Kind.SLEEVE
                            ? new AgentEvent.SleeveEstablished(peer)
                            : new AgentEvent.HeartbeatAcknowledged(peer));
            pending.remove(peer);
            connections.add(peer);
            describe();
        }

        boolean hasKeysFor(int peer) {
            EncryptionPlan plan = EncryptionPlan.of(agent.state);
            return plan.kept().contains(new EncryptionPlan.Hosts(underlay(number), underlay(peer)))
                    || plan.associations().keySet().stream()
                            .anyMatch(it -> it.sender().equals(underlay(peer)));
        }
    }

    /** Connects the nodes 1 to {@code size}, each with one container, and lets them settle. */
    ClusterSimulation(Kind kind, boolean encrypted, int size, String edges, Random random) {
        this.kind = kind;
        this.encrypted = encrypted;
        this.random = random;
        int[][] containers = IntStream.rangeClosed(1, size)
                .mapToObj(node -> new int[] {node, 1})
                .toArray(int[][]::new);
        for (int node = 1; node <= size; node++) {
            members.put(node, new Member(node));
            member(node).agent.announce(1, containers);
            member(node).on(new AgentEvent.LocalSeen(mac(node, 1)));
        }
        network.underlay(this::passes);
        ForwardingFixture.Edge.parse(edges).forEach(edge -> connect(edge.dialler(), edge.listener()));
        run(20_000, () -> {});
    }

    private boolean passes(int from, int to) {
        assertThat(!encrypted || member(from).hasKeysFor(to))
                .as("%d encrypts to %d", from, to)
                .isTrue();
        return !cutLinks.contains(Set.of(from, to)) && (!encrypted || member(to).hasKeysFor(from));
    }

    private Member member(int node) {
        return requireNonNull(members.get(node));
    }

    List<Integer> neighbours(int node) {
        return List.copyOf(member(node).connections);
    }

    void after(long delay, Runnable action) {
        events.add(new Event(now + delay, ++sequence, action));
    }

    void connect(int one, int other) {
        connect(one, other, MAX_DELAY);
    }

    /** Each end verifies the path at a random time within the limit, as when its keys or heartbeats are delayed. */
    void connect(int one, int other, int limit) {
        log(one + " connects to " + other);
        workingConnections.add(Set.of(one, other));
        member(one).prepare(other);
        member(other).prepare(one);
        after(random.nextInt(limit), () -> member(one).establish(other));
        after(random.nextInt(limit), () -> member(other).establish(one));
    }

    /** Breaks a connection. Each end that runs notices that at a random time within the limit. */
    void disconnect(int one, int other, CloseReason reason, int limit) {
        workingConnections.remove(Set.of(one, other));
        after(random.nextInt(limit), () -> notice(member(one), other, reason));
        after(random.nextInt(limit), () -> notice(member(other), one, reason));
    }

    private void notice(Member member, int peer, CloseReason reason) {
        if (member.running && member.connections.remove(peer)) {
            log(member.number + " loses " + peer + ": " + reason);
            member.on(new AgentEvent.ConnectionStopped(peer, reason));
            member.describe();
        }
    }

    /** Drops all VXLAN packets between two nodes. */
    void cut(int one, int other) {
        log("the link between " + one + " and " + other + " fails");
        cutLinks.add(Set.of(one, other));
    }

    void stop(int node) {
        log(node + " stops");
        member(node).running = false;
        network.freeze(node);
    }

    void start(int node) {
        log(node + " starts");
        Member member = member(node);
        ForwardingState last = member.agent.state;
        SavedState saved = SavedState.of(last, last.endpoints().claims());
        member.agent.state = ForwardingState.adopted(
                last.self(), last.ports(), saved.routingTable(), saved.paths(), saved.endpointClaims());
        member.running = true;
        member.started = now;
        member.connections.clear();
        member.pending.clear();
        member.known.clear();
        member.describe();
        member.program();
    }

    private void log(String event) {
        history.add(now + " ms: " + event);
    }

    /** Advances the clock, and checks each state of the cluster's forwarding. */
    void run(long time, Runnable check) {
        run(time, 0, check);
    }

    /** Advances the clock, and checks only those states of the cluster that last at least {@code stable}. */
    void run(long time, long stable, Runnable check) {
        long end = now + time;
        long checked = -1;
        while (true) {
            Member waking = Collections.min(members.values(), Comparator.comparingLong(Member::nextWake));
            long event = events.isEmpty() ? Long.MAX_VALUE : events.element().at();
            now = Math.min(end, Math.min(event, waking.nextWake()));
            if (checked != lastChange && now - lastChange > stable) {
                checked = lastChange;
                check.run();
            }
            if (now == end) {
                return;
            } else if (now == event) {
                events.remove().action().run();
            } else {
                waking.on(new AgentEvent.Tick());
            }
        }
    }

    /** Asserts that each container's unicast frames reach each other container exactly once. */
    void assertDelivery() {
        forEachPair(this::assertDelivery);
    }

    void assertDelivery(int from, int to) {
        assertThat(send(from, to)).as("frame from %d to %d", from, to).containsExactly(to);
    }

    /** Asserts that each container's broadcasts reach all other nodes. */
    void assertBroadcasts() {
        for (int from : members.keySet()) {
            assertThat(network.send(from, mac(from, 1), MacAddress.BROADCAST).delivered())
                    .as("broadcast of %d", from)
                    .containsAll(Sets.difference(members.keySet(), Set.of(from)));
        }
    }

    /** Asserts that no frame loops, although it may be lost. */
    void assertNoLoop() {
        forEachPair((from, to) -> assertThat(send(from, to)).isSubsetOf(to));
        members.keySet().forEach(from -> network.send(from, mac(from, 1), MacAddress.BROADCAST));
    }

    /** Asserts that no node holds a peer, or accepts the packets of a node to which it has no connection. */
    void assertNothingIsLeft() {
        forEachPair((node, peer) -> {
            ForwardingState state = member(node).agent.state;
            assertThat(state.held().byName()).as("held by %d", node).isEmpty();
            assertThat(state.links().leadTo(underlay(peer)))
                    .as("%d accepts %d", node, peer)
                    .isEqualTo(neighbours(node).contains(peer));
        });
    }

    private void forEachPair(BiConsumer<Integer, Integer> action) {
        for (int from : members.keySet()) {
            members.keySet().stream().filter(to -> to != from).forEach(to -> action.accept(from, to));
        }
    }

    private List<Integer> send(int from, int to) {
        if (kind != Kind.SLEEVE) {
            return network.send(from, mac(from, 1), mac(to, 1)).delivered();
        }
        Set<Integer> visited = new HashSet<>();
        int at = from;
        while (at != to) {
            assertThat(visited.add(at))
                    .as("frame from %d to %d passes %d once", from, to, at)
                    .isTrue();
            Optional<NextHop> hop = new ActionBuilder(member(at).agent.state).nextHopTowards(name(to));
            if (!member(at).running || hop.isEmpty()) {
                return List.of();
            }
            at = (int) ((NextHop.OverSleeve) hop.get()).connection();
        }
        return List.of(to);
    }

    @Override
    public String toString() {
        return String.join("\n", history) + "\n" + lastChange + " ms: the last change of forwarding\n" + now
                + " ms: now";
    }
}
