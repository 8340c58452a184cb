package io.fastdp.direct.path;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.direct.path.DirectPaths.Neighbour;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import java.net.Inet4Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Runs the {@link DirectPaths} of several nodes on a virtual clock, with a model of the kernel's two leases. After each
 * tick it checks that no node can send to a peer that would refuse the packets.
 */
final class SimulatedSegment {
    static final ContainerRanges RANGES = new ContainerRanges(
            Cidr.parse("10.32.0.0/12"), Optional.of(new Ipv6Range(IpPrefix.parse("fd00::/96"), false, true)));

    static final ContainerRanges IPV4_ONLY = new ContainerRanges(RANGES.ipv4(), Optional.empty());

    private static final Probe.Digests DIGESTS = new Probe.Digests(0, 0);

    /** One direction between two nodes. */
    record Direction(Node from, Node to) {}

    private record Message(Duration due, Runnable delivery) {}

    final List<Node> nodes = new ArrayList<>();
    final Set<Direction> broken = new HashSet<>();
    /** The kind of probe that a stateful filter drops in a direction. */
    final Map<Direction, Probe.Kind> filtered = new HashMap<>();

    final Random random;
    double probeLoss;
    /** The share of the tunnels' heartbeats that is lost. */
    double heartbeatLoss;

    double offerLoss;
    /** The longest delay of an offer. Delays reorder offers. */
    int offerDelayMillis;

    int offersSent;
    int probesSent;
    int filterProbesSent;
    /** How often an agent has programmed its kernel. */
    int updates;

    private final long seed;
    private final List<Message> inFlight = new ArrayList<>();
    private Duration now = Duration.ZERO;

    SimulatedSegment(long seed, int size) {
        this.seed = seed;
        this.random = new Random(seed);
        for (int i = 1; i <= size; i++) {
            nodes.add(new Node(i));
        }
    }

    /** An agent and its kernel. */
    final class Node {
        final PeerName name;
        /** Whether the agent gets CPU time. The kernel keeps its state meanwhile. */
        boolean running = true;
        /** Whether containers send to all peers. */
        boolean busy;

        private final Inet4Address address;
        private final Map<PeerName, Offer> waiting = new TreeMap<>();
        private final Map<PathId, Duration> acceptsUntil = new HashMap<>();
        private Set<PathId> agreed = Set.of();
        private Set<PathId> diverted = Set.of();
        private final Map<PeerName, Integer> tunnelLosses = new HashMap<>();
        private final Segment segment;
        private Duration sendsUntil = Duration.ZERO;
        private ContainerRanges ranges = RANGES;
        private DirectPaths paths;
        private long revision;
        private long connection;

        private Node(int number) {
            name = PeerName.of(number);
            segment = new Segment(new LinkIndex(2), "eth0", MacAddress.of(number));
            address = Cidr.parseAddress("10.32.0." + number);
            paths = new DirectPaths(RANGES, address, random.nextLong());
        }

        /** Starts a new session, which the peers' mesh connections do not show. */
        void restartSession() {
            paths = new DirectPaths(ranges, address, random.nextLong());
            revision = 0;
            agreed = Set.of();
            diverted = Set.of();
        }

        void restartWith(ContainerRanges next) {
            ranges = next;
            restartSession();
        }

        /** Why each IP version takes the tunnel to a peer. */
        List<Optional<TunnelReason>> reasons(Node peer) {
            return paths.states().stream()
                    .filter(state -> state.id().peer().equals(peer.name))
                    .map(DirectPaths.State::tunnelled)
                    .toList();
        }

        /** Replaces the mesh connections, before the peers notice. */
        void reconnect() {
            connection++;
        }

        /** The number of IP versions that the kernel sends directly to a peer. */
        long versionsSentTo(Node peer) {
            return diverted.stream()
                    .filter(path -> path.peer().equals(peer.name) && hasLease())
                    .count();
        }

        private boolean hasLease() {
            return now.compareTo(sendsUntil) < 0;
        }

        /** A tunnel sends a heartbeat every 750 ms if it is in use, and otherwise every 10 s. A miss starts a survey. */
        private void sendHeartbeat(Node peer) {
            boolean inUse = busy && !diverted.contains(new PathId(peer.name, false));
            if (now.dividedBy(DirectPaths.TICK) % (inUse ? 3 : 40) == 0
                    && lostHeartbeats(1) == 1
                    && lostHeartbeats(32) >= 4) {
                tunnelLosses.merge(peer.name, 1, Integer::sum);
            }
        }

        private long lostHeartbeats(int sent) {
            return heartbeatLoss == 0
                    ? 0
                    : random.doubles(sent).filter(each -> each < heartbeatLoss).count();
        }

        private void tick() {
            nodes.forEach(this::sendHeartbeat);
            paths.expire(now, tunnelLosses);
            Map<PeerName, Neighbour> neighbours = new HashMap<>();
            nodes.forEach(
                    peer -> neighbours.put(peer.name, new Neighbour(connection, false, false, Optional.of(segment))));
            neighbours.remove(name);
            paths.connected(neighbours);
            waiting.forEach(paths::offered);
            waiting.clear();
            if (revision != paths.revision()) {
                revision = paths.revision();
                agreed = paths.agreed().keySet();
                diverted = paths.direct().keySet();
                updates++;
            }
            assertThat(diverted)
                    .as("seed %d: paths at revision %d", seed, revision)
                    .isEqualTo(paths.direct().keySet());
            // The agent reads the counters in every second tick.
            if (busy && now.dividedBy(DirectPaths.TICK) % 2 == 0) {
                diverted.forEach(path -> paths.used(path, now));
            }
            sendsUntil = now.plus(DirectPaths.SEND_LEASE);
            paths.offers(now).forEach(this::offer);
            paths.probes(now, peer -> DIGESTS).forEach(this::send);
        }

        private void offer(PeerName to, Offer offer) {
            offersSent++;
            if (random.nextDouble() >= offerLoss) {
                inFlight.add(new Message(
                        now.plusMillis(random.nextInt(offerDelayMillis + 1)),
                        () -> node(to).waiting.put(name, offer)));
            }
        }

        private void send(Probe probe) {
            if (probe.kind() == Probe.Kind.ORDINARY) {
                probesSent++;
            } else {
                filterProbesSent++;
            }
            Node to = nodes.stream()
                    .filter(each -> each.address.equals(Ipv6Range.ipv4Of(probe.destination())))
                    .findFirst()
                    .orElseThrow();
            if (!broken.contains(new Direction(this, to))
                    && filtered.get(new Direction(this, to)) != probe.kind()
                    && random.nextDouble() >= probeLoss) {
                to.receive(new PathId(name, probe.isIpv6()), probe);
            }
        }

        private void receive(PathId path, Probe probe) {
            if (agreed.contains(path)) {
                acceptsUntil.put(path, now.plus(DirectPaths.ACCEPT_LEASE));
                if (running) {
                    paths.received(probe, peer -> DIGESTS).ifPresent(this::send);
                }
            }
        }

        private void checkThatPeersAccept() {
            for (PathId path : diverted) {
                Duration until =
                        node(path.peer()).acceptsUntil.getOrDefault(new PathId(name, path.ipv6()), Duration.ZERO);
                if (hasLease() && now.compareTo(until) >= 0) {
                    throw new AssertionError("seed " + seed + ": at " + now + ", " + name + " sends on " + path
                            + ", but the peer accepts only until " + until);
                }
            }
        }
    }

    private Node node(PeerName name) {
        return nodes.get((int) name.value() - 1);
    }

    void run(Duration period) {
        for (long tick = period.dividedBy(DirectPaths.TICK); tick > 0; tick--) {
            now = now.plus(DirectPaths.TICK);
            Predicate<Message> due = message -> message.due.compareTo(now) <= 0;
            inFlight.stream().filter(due).forEach(message -> message.delivery.run());
            inFlight.removeIf(due);
            nodes.stream().filter(node -> node.running).forEach(Node::tick);
            nodes.forEach(Node::checkThatPeersAccept);
        }
    }

    void run(int seconds) {
        run(Duration.ofSeconds(seconds));
    }

    /** Whether every node sends both IP versions directly to every other. */
    boolean isAllDirect() {
        return nodes.stream()
                .allMatch(from -> nodes.stream().allMatch(to -> from.equals(to) || from.versionsSentTo(to) == 2));
    }
}
