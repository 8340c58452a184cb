package io.fastdp.multicast.gossip;

import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.MeshConfig;
import io.fastdp.mesh.testing.MeshHarness;
import io.fastdp.mesh.testing.SimulatedNetwork;
import io.fastdp.multicast.group.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Real meshes with and without {@link SubscriptionGossip} on a simulated network. They connect only as they are told. */
final class SnoopingMesh {
    enum Kind {
        SNOOPING,
        /** An agent without the flag. */
        PLAIN,
        /** A peer that also gossips the whole topology, as Weave Net does. */
        LEGACY
    }

    private final MeshHarness harness;
    private final List<Node> nodes = new ArrayList<>();
    private int capacity = GroupPool.CAPACITY;

    SnoopingMesh(long seed) {
        harness = new MeshHarness(seed);
    }

    /** Limits the groups that nodes which start later keep. */
    void limitGroups(int limit) {
        capacity = limit;
    }

    Node start(Kind kind, Node... neighbours) {
        Map<String, String> features = kind == Kind.LEGACY ? Map.of(MeshConfig.COMPARES_STATES, "0") : Map.of();
        Node node = new Node(harness.start(
                nodes.size() + 1, config -> config.withDiscovery(false).withExtraFeatures(features)));
        nodes.add(node);
        node.begin(kind == Kind.SNOOPING);
        for (Node neighbour : neighbours) {
            node.dial(neighbour);
        }
        return node;
    }

    List<Node> nodes() {
        return List.copyOf(nodes);
    }

    SimulatedNetwork network() {
        return harness.network();
    }

    void passMillis(long millis) {
        harness.advance(Duration.ofMillis(millis));
    }

    /** Drops all bytes between the two silently. */
    void cut(Node one, Node other) {
        network().cut(one.host.address(), other.host.address());
    }

    void reset(Node one, Node other) {
        network().resetStreams(one.host.address(), other.host.address());
    }

    final class Node {
        final MeshHarness.Host host;
        private final List<Node> dialled = new ArrayList<>();
        private Optional<SubscriptionGossip> gossip = Optional.empty();
        private Subscription wanted = Subscriptions.to();
        private Runnable listener = () -> {};

        private Node(MeshHarness.Host host) {
            this.host = host;
        }

        private void begin(boolean snoops) {
            Mesh mesh = host.mesh();
            gossip = snoops
                    ? Optional.of(new SubscriptionGossip(
                            mesh,
                            mesh.view().topology().self().summary().uid(),
                            () -> listener.run(),
                            new GroupPool(capacity)))
                    : Optional.empty();
            announce(wanted);
        }

        void dial(Node other) {
            dialled.add(other);
            host.connect(other.host);
        }

        void restart(boolean snoops) {
            host.restart();
            begin(snoops);
            dialled.forEach(other -> host.connect(other.host));
        }

        void announce(Subscription subscription) {
            wanted = subscription;
            gossip.ifPresent(running -> running.announce(subscription));
        }

        boolean snoops() {
            return gossip.isPresent();
        }

        Subscription wanted() {
            return wanted;
        }

        SubscriptionGossip gossip() {
            return gossip.orElseThrow();
        }

        /** Empty if the other node is not in this node's view. */
        Optional<Subscription> belief(Node other) {
            return Optional.ofNullable(
                    gossip().subscriptions(host.mesh().view()).get(other.host.name()));
        }

        Subscription about(Node other) {
            return belief(other).orElseThrow();
        }

        /** Collects, from now on, what this node believes about the other one after each reported change. */
        List<Subscription> watch(Node other) {
            List<Subscription> seen = new ArrayList<>();
            Subscription first = about(other);
            listener = () -> belief(other)
                    .filter(now -> !now.equals(seen.isEmpty() ? first : seen.get(seen.size() - 1)))
                    .ifPresent(seen::add);
            return seen;
        }

        @Override
        public String toString() {
            return host.toString();
        }
    }
}
