package io.fastdp.controller.forwarding;

import com.google.common.collect.Maps;
import io.fastdp.controller.forwarding.path.CleartextAllowlist;
import io.fastdp.controller.forwarding.plan.MatchBits;
import io.fastdp.controller.forwarding.plan.TunnelPlan;
import io.fastdp.controller.forwarding.routing.TunnelId;
import io.fastdp.netlink.MacAddress;
import io.fastdp.odp.Action;
import io.fastdp.odp.FlowKey;
import io.fastdp.odp.FlowMatch;
import io.fastdp.odp.TunnelKey;
import io.fastdp.odp.VportNumber;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/**
 * All agents of a random network, with the same topology, and their kernels as tables that match a frame's key and
 * follow actions. Frames can be traced through it.
 */
public final class RandomNetwork {
    private static final int MOST_HOPS = 200;

    private final Map<Integer, List<Entry>> tables = new TreeMap<>();

    private final Map<Integer, ForwardingFixture> agents = new TreeMap<>();

    private record Entry(MatchBits match, List<Action> actions) {}

    private final Set<Integer> direct = new HashSet<>();

    private final Map<Integer, Devices> withDevices = new TreeMap<>();
    private BiPredicate<Integer, Integer> underlay = (from, to) -> true;

    private record Devices(ForwardingState state, TunnelPlan plan, Set<InetAddress> senders) {}

    private record Arrival(int node, int mark, VportNumber inPort, Optional<TunnelKey> tunnel) {
        Arrival(int node, VportNumber inPort, Optional<TunnelKey> tunnel) {
            this(node, 0, inPort, tunnel);
        }
    }

    /**
     * The result of tracing a frame.
     *
     * @param delivered the bridges that received it, one entry for each copy
     * @param misses frames that did not match exactly one flow, as text
     */
    public record Walk(List<Integer> delivered, List<String> misses) {}

    /** All agents have announced one container each; on every second node the datapath is the bridge. */
    public static RandomNetwork of(String edges, List<Integer> peers) {
        RandomNetwork network = new RandomNetwork();
        int[][] containers = peers.stream().map(p -> new int[] {p, 1}).toArray(int[][]::new);
        for (int peer : peers) {
            ForwardingFixture scene = ForwardingFixture.in(edges, peer);
            scene.announce(1, containers);
            scene.on(new AgentEvent.LocalSeen(ForwardingFixture.mac(peer, 1)));
            if (peer % 2 == 0) {
                scene.direct(
                        Set.of(ForwardingFixture.POD), Map.of(ForwardingFixture.mac(peer, 1), ForwardingFixture.POD));
                network.direct.add(peer);
            }
            network.put(scene);
        }
        return network;
    }

    /** Makes a kernel hold exactly what its agent plans. */
    void put(ForwardingFixture scene) {
        List<Entry> table = new ArrayList<>();
        scene.plan().flows().forEach((match, planned) -> table.add(new Entry(MatchBits.of(match), planned.actions())));
        tables.put(scene.self, table);
    }

    /** Lets an agent handle the misses of its kernel. */
    void live(ForwardingFixture scene) {
        agents.put(scene.self, scene);
        put(scene);
    }

    /** Leaves the misses of a kernel unanswered. */
    void freeze(int node) {
        agents.remove(node);
    }

    /** Gives a node the VXLAN devices that its agent plans, in place of flows. */
    void putDevices(ForwardingFixture scene) {
        withDevices.put(
                scene.self,
                new Devices(
                        scene.state,
                        TunnelPlan.of(scene.state),
                        CleartextAllowlist.ALL
                                .among(scene.state.links())
                                .hosts(Set.of())
                                .addresses()));
    }

    /** Sets between which nodes packets pass. */
    void underlay(BiPredicate<Integer, Integer> passes) {
        underlay = passes;
    }

    /** Traces a frame from a node's bridge until every copy has arrived. */
    public Walk send(int node, MacAddress source, MacAddress destination) {
        Walk walk = new Walk(new ArrayList<>(), new ArrayList<>());
        Queue<Arrival> queue = new ArrayDeque<>();
        queue.add(
                new Arrival(node, isDirect(node) ? ForwardingFixture.POD : ForwardingFixture.BRIDGE, Optional.empty()));
        for (int hops = 0; !queue.isEmpty(); hops++) {
            if (hops > MOST_HOPS) {
                throw new AssertionError("the frame " + source + " > " + destination + " circles: " + queue);
            }
            Arrival at = queue.remove();
            Devices devices = withDevices.get(at.node());
            if (devices == null) {
                step(at, source, destination, queue, walk);
            } else {
                stepThroughDevices(devices, at, destination, queue, walk);
            }
        }
        return walk;
    }

    public boolean isDirect(int node) {
        return direct.contains(node);
    }

    private void step(Arrival at, MacAddress source, MacAddress destination, Queue<Arrival> queue, Walk walk) {
        MatchBits frame = MatchBits.of(key(at, source, destination));
        List<Entry> hits = tables.getOrDefault(at.node(), List.of()).stream()
                .filter(entry -> entry.match().overlaps(frame))
                .toList();
        if (hits.size() != 1) {
            walk.misses().add("peer " + at.node() + " has " + hits.size() + " flows for " + frame);
        }
        List<Action> actions =
                hits.isEmpty() ? missed(at, source, destination) : hits.get(0).actions();
        Optional<TunnelKey> tunnel = Optional.empty();
        for (Action action : actions) {
            switch (action) {
                case Action.SetTunnel set -> tunnel = Optional.of(set.tunnel());
                case Action.Recirc recirc -> queue.add(new Arrival(at.node(), recirc.id(), at.inPort(), at.tunnel()));
                case Action.Output output -> output(at, output.port(), tunnel, queue, walk);
                default -> walk.misses().add("peer " + at.node() + " does " + action + " with " + frame);
            }
        }
    }

    private void stepThroughDevices(Devices node, Arrival at, MacAddress destination, Queue<Arrival> queue, Walk walk) {
        Map<TunnelId, TunnelPlan.Tunnel> devices = node.plan().tunnels();
        Set<TunnelId> sending;
        if (at.tunnel().isEmpty()) {
            sending = Maps.filterValues(
                            devices,
                            it -> destination.isGroup()
                                    ? it.is(TunnelPlan.Role.BROADCASTS)
                                    : it.is(TunnelPlan.Role.DELIVERS)
                                            && node.state().peerOf(destination).equals(Optional.of(it.source())))
                    .keySet();
        } else {
            TunnelKey key = at.tunnel().get();
            TunnelPlan.Tunnel device = devices.get(TunnelId.of(key.id()));
            if (device == null || !node.senders().contains(key.src())) {
                walk.misses().add("peer " + at.node() + " refuses " + key);
                return;
            }
            boolean delivers = device.is(TunnelPlan.Role.DELIVERS);
            if (delivers) {
                walk.delivered().add(at.node());
            }
            sending = delivers && !destination.isGroup() ? Set.of() : device.onward();
        }
        Maps.filterKeys(devices, sending::contains)
                .forEach((id, device) -> device.remote()
                        .ifPresent(remote -> transmit(at, id.reverse().value(), remote, queue)));
    }

    /** The agent's actions for a frame that missed; none if the agent is dead. */
    private List<Action> missed(Arrival at, MacAddress source, MacAddress destination) {
        ForwardingFixture agent = agents.get(at.node());
        if (agent == null) {
            return List.of();
        }
        List<Action> actions = new ArrayList<>();
        MissedFrame frame = ForwardingFixture.missedFrame(
                at.mark(),
                at.inPort(),
                at.tunnel(),
                ForwardingFixture.IPV4,
                ForwardingFixture.frame(source, destination));
        for (Effect effect : agent.on(new AgentEvent.FrameMissed(frame))) {
            if (effect instanceof Effect.SendFrame send) {
                actions.addAll(send.actions());
            }
        }
        put(agent);
        return Collections.unmodifiableList(actions);
    }

    private void output(Arrival at, VportNumber port, Optional<TunnelKey> tunnel, Queue<Arrival> queue, Walk walk) {
        if (port.equals(ForwardingFixture.BRIDGE) || port.equals(ForwardingFixture.POD)) {
            walk.delivered().add(at.node());
            return;
        }
        TunnelKey sent = tunnel.orElseThrow();
        transmit(at, sent.id(), sent.dst(), queue);
    }

    private void transmit(Arrival at, long id, InetAddress remote, Queue<Arrival> queue) {
        int to = remote.getAddress()[3] - 10;
        if (!underlay.test(at.node(), to)) {
            return;
        }
        TunnelKey received = TunnelKey.builder()
                .id(id)
                .src(ForwardingFixture.underlay(at.node()))
                .dst(ForwardingFixture.underlay(to))
                .build();
        queue.add(new Arrival(to, ForwardingFixture.VXLAN, Optional.of(received)));
    }

    private static FlowMatch key(Arrival at, MacAddress source, MacAddress destination) {
        FlowMatch.Builder key = FlowMatch.builder()
                .exact(new FlowKey.RecircId(at.mark()))
                .inPort(at.inPort())
                .exact(new FlowKey.Ethernet(source, destination))
                .etherType(0x0800);
        at.tunnel().ifPresent(tunnel -> key.tunnel(tunnel, TunnelKey.exactIdAndAddresses()));
        return key.build();
    }
}
