package io.fastdp.tests.multicast;

import static io.fastdp.controller.forwarding.ForwardingFixture.name;
import static io.fastdp.controller.forwarding.ForwardingFixture.underlay;

import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.Effect;
import io.fastdp.controller.forwarding.ForwardingFixture;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.MissedFrame;
import io.fastdp.controller.forwarding.plan.FlowPlanner;
import io.fastdp.controller.forwarding.plan.MatchBits;
import io.fastdp.controller.forwarding.plan.SleevePlanner;
import io.fastdp.controller.forwarding.plan.TunnelPlan;
import io.fastdp.controller.forwarding.plan.TunnelPlan.Role;
import io.fastdp.controller.forwarding.plan.TunnelPlan.Tunnel;
import io.fastdp.controller.forwarding.routing.TunnelId;
import io.fastdp.mesh.MeshView;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.group.HopFilter;
import io.fastdp.multicast.group.Subscription;
import io.fastdp.multicast.plan.FilterPlanner;
import io.fastdp.netlink.MacAddress;
import io.fastdp.odp.Action;
import io.fastdp.odp.FlowKey;
import io.fastdp.odp.FlowKeys;
import io.fastdp.odp.FlowMatch;
import io.fastdp.odp.TunnelKey;
import io.fastdp.sleeve.forwarder.SleevePlan;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One node of a {@link SimulatedCluster}. The agent's state machine and planners are the real ones. This class stands
 * in for what carries out their plans: the kernel's flows or VXLAN devices, and the sleeve thread.
 */
final class SimulatedNode {
    enum Kind {
        /** It announces its groups, and filters. */
        SNOOPING,
        /** It filters, but has a multicast router and so asks for all groups. */
        ROUTER,
        /** It lacks the flag or is of an earlier release, which other nodes cannot tell apart. */
        FLOODING,
        /** It announces neither groups nor endpoints, and forwards by the mesh's broadcast routes alone. */
        WEAVE_NET;

        boolean filters() {
            return this == SNOOPING || this == ROUTER;
        }
    }

    /** A frame to a group from the container of the node {@code source}. */
    record Frame(int source, MacAddress group) {}

    /** What a node did with one frame: how often it delivered it, and the neighbours to which it would flood it. */
    static final class Outcome {
        int deliveries;
        final List<Integer> overVxlan = new ArrayList<>();
        final List<Integer> overSleeve = new ArrayList<>();
    }

    private record Flow(MatchBits match, List<Action> actions) {}

    final int number;
    final Kind kind;
    final ForwardingFixture agent;
    final Set<Group> groups = new HashSet<>();
    final Set<Integer> sleeveNeighbours = new HashSet<>();

    /** It keeps the last announcements of unreachable peers, which the planner must not trust. */
    final Map<PeerName, Subscription> subscriptions = new HashMap<>();

    private final boolean openvswitch;
    private final FilterPlanner planner = new FilterPlanner();
    MeshView view;
    HopFilter filter = HopFilter.FLOOD;
    boolean away;

    private ForwardingState planned;
    private List<Flow> flows = List.of();
    private TunnelPlan devices = TunnelPlan.EMPTY;
    private SleevePlan sleeve;

    SimulatedNode(int number, Kind kind, boolean openvswitch) {
        this.number = number;
        this.kind = kind;
        this.openvswitch = openvswitch;
        this.agent = ForwardingFixture.of(number);
    }

    void see(String edges) {
        view = ForwardingFixture.view(number, edges, 1);
        agent.on(new AgentEvent.MeshChanged(view));
    }

    void planFilter() {
        filter = kind.filters() && !away ? planner.plan(view, agent.state, subscriptions, agent.now) : HopFilter.FLOOD;
    }

    /** Handles a frame of this node's container. */
    Outcome send(Frame frame) {
        return handle(frame, number, false);
    }

    /** Handles a frame that a neighbour has sent. */
    Outcome handle(Frame frame, int from, boolean overSleeve) {
        Outcome outcome = new Outcome();
        if (kind == Kind.WEAVE_NET) {
            routeLikeWeaveNet(frame, outcome);
            return outcome;
        }
        applyPlans();
        if (overSleeve) {
            receiveOverSleeve(frame, outcome);
        } else if (openvswitch) {
            matchFlows(frame, from, outcome);
        } else {
            passDevices(frame, outcome);
        }
        return outcome;
    }

    private void applyPlans() {
        if (planned == null || !planned.forwardsLike(agent.state)) {
            planned = agent.state;
            sleeve = SleevePlanner.plan(planned);
            if (openvswitch) {
                flows = FlowPlanner.plan(planned).flows().entrySet().stream()
                        .map(flow -> new Flow(
                                MatchBits.of(flow.getKey()), flow.getValue().actions()))
                        .toList();
            } else {
                devices = TunnelPlan.of(planned);
            }
        }
    }

    private void routeLikeWeaveNet(Frame frame, Outcome outcome) {
        outcome.deliveries += frame.source() == number ? 0 : 1;
        for (PeerName next : view.routes().broadcast(name(frame.source()))) {
            int neighbour = (int) next.value();
            (sleeveNeighbours.contains(neighbour) ? outcome.overSleeve : outcome.overVxlan).add(neighbour);
        }
    }

    private void matchFlows(Frame frame, int from, Outcome outcome) {
        FlowMatch.Builder key = FlowMatch.builder()
                .exact(new FlowKey.RecircId(0))
                .inPort(from == number ? ForwardingFixture.BRIDGE : ForwardingFixture.VXLAN)
                .exact(new FlowKey.Ethernet(ForwardingFixture.mac(frame.source(), 1), frame.group()))
                .etherType(etherType(frame));
        if (from != number) {
            key.tunnel(tunnel(frame, from), TunnelKey.exactIdAndAddresses());
        }
        MatchBits bits = MatchBits.of(key.build());
        Optional<Flow> hit =
                flows.stream().filter(flow -> flow.match().overlaps(bits)).findFirst();
        if (hit.isPresent()) {
            run(hit.get().actions(), frame, outcome);
        } else if (!away) {
            runEffects(agent.on(new AgentEvent.FrameMissed(missed(frame, from))), frame, outcome);
        }
    }

    private void runEffects(List<Effect> effects, Frame frame, Outcome outcome) {
        for (Effect effect : effects) {
            if (effect instanceof Effect.SendFrame send) {
                run(send.actions(), frame, outcome);
            }
        }
    }

    private void run(List<Action> actions, Frame frame, Outcome outcome) {
        int neighbour = 0;
        for (Action action : actions) {
            if (action instanceof Action.SetTunnel set) {
                neighbour = numberOf(set.tunnel().dst());
            } else if (action.equals(new Action.Output(ForwardingFixture.VXLAN))) {
                outcome.overVxlan.add(neighbour);
            } else if (action.equals(new Action.Output(ForwardingFixture.SLEEVE))) {
                floodOverSleeve(frame, outcome);
            } else if (action.equals(new Action.Output(ForwardingFixture.BRIDGE))) {
                outcome.deliveries++;
            }
        }
    }

    private void passDevices(Frame frame, Outcome outcome) {
        if (frame.source() == number) {
            devices.tunnels().values().stream()
                    .filter(device -> device.is(Role.BROADCASTS))
                    .forEach(device -> transmit(device, outcome));
            floodOverSleeve(frame, outcome);
            return;
        }
        Tunnel device = devices.tunnels().get(new TunnelId(ShortId.of(frame.source()), ShortId.of(number)));
        if (device != null) {
            outcome.deliveries += device.is(Role.DELIVERS) ? 1 : 0;
            device.onward().forEach(id -> transmit(devices.tunnels().get(id), outcome));
            if (device.is(Role.TO_SLEEVE)) {
                floodOverSleeve(frame, outcome);
            }
        }
    }

    private static void transmit(Tunnel device, Outcome outcome) {
        if (device != null) {
            device.remote().ifPresent(remote -> outcome.overVxlan.add(numberOf(remote)));
        }
    }

    private void receiveOverSleeve(Frame frame, Outcome outcome) {
        SleevePlan.Reach origin = sleeve.peers().get(name(frame.source()));
        if (away || origin == null) {
            return;
        }
        outcome.deliveries++;
        floodOverSleeve(frame, outcome);
        if (origin.passOnByKernel()) {
            AgentEvent relayed = new AgentEvent.FrameRelayed(name(frame.source()), name(number), missed(frame, number));
            runEffects(agent.on(relayed), frame, outcome);
        }
    }

    private void floodOverSleeve(Frame frame, Outcome outcome) {
        SleevePlan.Reach origin = sleeve.peers().get(name(frame.source()));
        List<SleevePlan.Hop> hops =
                frame.source() == number ? sleeve.ownBroadcast() : origin == null ? List.of() : origin.passOn();
        if (!away) {
            hops.forEach(hop -> outcome.overSleeve.add((int) hop.destination().value()));
        }
    }

    private MissedFrame missed(Frame frame, int from) {
        ByteBuffer bytes = ByteBuffer.allocate(60);
        frame.group().writeTo(bytes);
        ForwardingFixture.mac(frame.source(), 1).writeTo(bytes);
        bytes.putShort((short) etherType(frame));
        FlowKey type = new FlowKey.EtherType(etherType(frame));
        FlowKeys keys = from == number
                ? FlowKeys.of(new FlowKey.InPort(ForwardingFixture.BRIDGE), type)
                : FlowKeys.of(
                        new FlowKey.InPort(ForwardingFixture.VXLAN), new FlowKey.Tunnel(tunnel(frame, from)), type);
        return MissedFrame.of(keys, bytes.array()).orElseThrow();
    }

    private TunnelKey tunnel(Frame frame, int from) {
        return TunnelKey.builder()
                .id(ForwardingFixture.id(frame.source(), number))
                .src(underlay(from))
                .dst(underlay(number))
                .build();
    }

    private static int etherType(Frame frame) {
        return frame.group().toString().startsWith("33:33") ? 0x86dd : 0x0800;
    }

    private static int numberOf(InetAddress address) {
        return address.getAddress()[3] - underlay(0).getAddress()[3];
    }
}
