package io.fastdp.tests.multicast;

import static io.fastdp.controller.forwarding.ForwardingFixture.name;

import com.google.common.base.Splitter;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.ForwardingFixture;
import io.fastdp.mesh.connection.CloseReason;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.group.Subscription;
import io.fastdp.tests.multicast.SimulatedNode.Frame;
import io.fastdp.tests.multicast.SimulatedNode.Kind;
import io.fastdp.tests.multicast.SimulatedNode.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Nodes that are numbered from 1, and their connections. Gossip arrives at once wherever the mesh reaches. */
final class SimulatedCluster {
    private record Link(int one, int other) {
        boolean touches(int node) {
            return one == node || other == node;
        }

        @Override
        public String toString() {
            return one + "-" + other;
        }
    }

    final List<SimulatedNode> nodes = new ArrayList<>();
    private final List<Link> links = new ArrayList<>();

    /** The closed connections of dead agents, which their last descriptions still list. */
    private final List<String> oneSided = new ArrayList<>();

    private final Random random;

    /** How many copies have come back to a link that they had taken before. */
    int loops;

    /**
     * @param edges as {@code "1-2 2-3"}
     * @param sleeveShare the probability that a connection uses sleeve
     */
    SimulatedCluster(int size, String edges, Supplier<Kind> kinds, double sleeveShare, Random random) {
        this.random = random;
        for (int number = 1; number <= size; number++) {
            nodes.add(new SimulatedNode(number, kinds.get(), random.nextBoolean()));
        }
        for (String edge : Splitter.on(' ').split(edges)) {
            List<String> ends = Splitter.on('-').splitToList(edge);
            Link link = new Link(Integer.parseInt(ends.get(0)), Integer.parseInt(ends.get(1)));
            boolean sleeve = random.nextDouble() < sleeveShare;
            connect(node(link.one()), link.other(), sleeve);
            connect(node(link.other()), link.one(), sleeve);
            links.add(link);
        }
        int[][] containers = nodes.stream()
                .filter(node -> node.kind != Kind.WEAVE_NET)
                .map(node -> new int[] {node.number, 1})
                .toArray(int[][]::new);
        for (SimulatedNode node : nodes) {
            node.see(edges);
            node.agent.announce(1, containers);
            node.agent.on(new AgentEvent.LocalSeen(ForwardingFixture.mac(node.number, 1)));
        }
    }

    private static void connect(SimulatedNode node, int neighbour, boolean sleeve) {
        if (sleeve) {
            node.sleeveNeighbours.add(neighbour);
            node.agent.connectOverSleeve(neighbour);
        } else {
            node.agent.connect(neighbour);
        }
    }

    SimulatedNode node(int number) {
        return nodes.get(number - 1);
    }

    /** Announces the current groups of the nodes that have an agent. */
    void announce() {
        for (SimulatedNode node : nodes) {
            if (node.kind.filters() && !node.away) {
                Optional<FloodReason> flood = Optional.of(FloodReason.ROUTER).filter(it -> node.kind == Kind.ROUTER);
                Subscription subscription = new Subscription(Maps.toMap(node.groups, group -> 1), flood);
                nodes.stream()
                        .filter(peer -> peer.view.routes().reaches(name(node.number)))
                        .forEach(peer -> peer.subscriptions.put(name(node.number), subscription));
            }
        }
        planFilters();
    }

    private void planFilters() {
        nodes.forEach(SimulatedNode::planFilter);
    }

    /** Kills an agent. Its neighbours notice that in a random order, and all nodes see each step. */
    void kill(SimulatedNode dead, Runnable afterEachStep) {
        dead.away = true;
        List<Link> lost = new ArrayList<>(
                links.stream().filter(link -> link.touches(dead.number)).toList());
        Collections.shuffle(lost, random);
        for (Link link : lost) {
            oneSided.add(dead.number + ">" + (link.one() + link.other() - dead.number));
            close(link, CloseReason.REMOTE_CLOSED);
            afterEachStep.run();
        }
    }

    /** Ends a random connection, for which no node holds a path. */
    void disconnect() {
        close(links.get(random.nextInt(links.size())), CloseReason.LOCAL);
    }

    private void close(Link link, CloseReason reason) {
        links.remove(link);
        for (SimulatedNode node : nodes) {
            if (!node.away) {
                if (link.touches(node.number)) {
                    node.agent.stop(link.one() + link.other() - node.number, reason);
                }
                node.see(edges());
            }
        }
        planFilters();
    }

    /** Advances the clocks. Heartbeats are not simulated, so a new view stands in for the agents' timers. */
    void pass(Duration time) {
        for (SimulatedNode node : nodes) {
            if (!node.away) {
                node.agent.now = node.agent.now.plus(time);
                node.agent.on(new AgentEvent.MeshChanged(node.view));
            }
        }
        planFilters();
    }

    /**
     * Sends a frame, and returns the number of each node once for each copy that its bridge has received. A copy that
     * takes a link for the second time is counted but not forwarded, so a loop shows as a duplicate.
     */
    Multiset<Integer> send(Frame frame, boolean filtered) {
        Multiset<Integer> received = HashMultiset.create();
        SimulatedNode source = node(frame.source());
        follow(frame, source, source.send(frame), filtered, received, new HashSet<>());
        return received;
    }

    private void follow(
            Frame frame,
            SimulatedNode at,
            Outcome outcome,
            boolean filtered,
            Multiset<Integer> received,
            Set<Link> taken) {
        for (boolean sleeve : List.of(false, true)) {
            for (int next : sleeve ? outcome.overSleeve : outcome.overVxlan) {
                if (!filtered || at.filter.sends(name(next), frame.group())) {
                    Outcome there = node(next).handle(frame, at.number, sleeve);
                    received.add(next, there.deliveries);
                    Link link = new Link(at.number, next);
                    if (taken.add(link)) {
                        follow(frame, node(next), there, filtered, received, taken);
                        taken.remove(link);
                    } else {
                        loops++;
                    }
                }
            }
        }
    }

    private String edges() {
        return Stream.concat(links.stream().map(Link::toString), oneSided.stream())
                .collect(Collectors.joining(" "));
    }

    @Override
    public String toString() {
        return edges()
                + nodes.stream()
                        .map(node -> "\n  %d %s%s, sleeve to %s, joined %s"
                                .formatted(
                                        node.number,
                                        node.kind,
                                        node.away ? " away" : "",
                                        node.sleeveNeighbours,
                                        node.groups))
                        .collect(Collectors.joining());
    }
}
