package io.fastdp.tests.scale;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.ContainerPorts;
import io.fastdp.controller.forwarding.DatapathPorts;
import io.fastdp.controller.forwarding.Effect;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.ForwardingStateMachine;
import io.fastdp.controller.forwarding.MissedFrame;
import io.fastdp.controller.forwarding.Transition;
import io.fastdp.controller.forwarding.path.HeartbeatFrame;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.controller.forwarding.path.VxlanPath;
import io.fastdp.controller.forwarding.plan.FlowPlan;
import io.fastdp.controller.forwarding.plan.IncrementalFlowPlanner;
import io.fastdp.controller.forwarding.routing.RoutingTable;
import io.fastdp.controller.forwarding.routing.TunnelId;
import io.fastdp.mesh.MeshView;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.mesh.topology.PeerDescription;
import io.fastdp.mesh.topology.Routes;
import io.fastdp.mesh.topology.Topology;
import io.fastdp.odp.FlowKey;
import io.fastdp.odp.FlowKeys;
import io.fastdp.odp.TunnelKey;
import io.fastdp.odp.VportNumber;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.stream.IntStream;

/** Runs the planner of peer 1 in a {@link LargeMesh} under a virtual clock, and measures its CPU time. */
public final class PlannerSimulation {
    private static final PeerName SELF = PeerName.of(1);
    private static final VportNumber VXLAN = new VportNumber(2);
    private static final int UDP_PORT = 6784;
    private static final int MTU = 1450;

    private final int peers;
    private final Topology topology;
    private final IncrementalFlowPlanner plans = new IncrementalFlowPlanner();
    private final Queue<Long> beaten = new ArrayDeque<>();
    private ForwardingState state;
    private FlowPlan plan = FlowPlan.EMPTY;
    private EndpointClaims claims = EndpointClaims.NONE;
    private Duration now = Duration.ofMinutes(2);
    private int changedFlows;
    private int heartbeats;

    /** An agent with a proved path to each of the other peers, and with their pods known. */
    public PlannerSimulation(int peers, int pods) {
        this.peers = peers;
        topology = LargeMesh.topology(peers);
        DatapathPorts ports = new DatapathPorts(
                new ContainerPorts.Bridged(new VportNumber(1)),
                new VportNumber(3),
                ImmutableMap.of(UDP_PORT, VXLAN),
                UDP_PORT,
                1);
        state = ForwardingState.alone(SELF, ports, RoutingTable.alone(ShortId.of(1)));
        for (int peer = 2; peer <= peers; peer++) {
            claim(peer, pods);
            PeerName name = PeerName.of(peer);
            VxlanPath path = new VxlanPath(name, LargeMesh.underlay(1), LargeMesh.underlay(peer), UDP_PORT);
            decide(new AgentEvent.ConnectionPrepared(NeighbourConnection.prepared(
                    peer, peer, new PeerId(name, ""), Optional.of(ShortId.of(peer)), path)));
            decide(new AgentEvent.ConnectionConfirmed(peer));
            decide(new AgentEvent.HeartbeatAcknowledged(peer));
            decide(new AgentEvent.HeartbeatCountReported(peer, 1));
            decide(new AgentEvent.PathMeasured(peer, MTU));
            now = now.plusNanos(700_000_000 / peers);
        }
        beaten.clear();
        decide(new AgentEvent.EndpointsChanged(claims));
        see(topology);
    }

    /** The processor time of this thread that some work takes, in seconds. */
    public static double seconds(Runnable work) {
        long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        work.run();
        return (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before) / 1e9;
    }

    /** Lets time pass, in which all neighbours answer, and send as many heartbeats; returns how many were sent. */
    public int pass(Duration time, boolean pathsInUse) {
        ImmutableSet<InetAddress> used = IntStream.rangeClosed(2, pathsInUse ? peers : 0)
                .mapToObj(LargeMesh::underlay)
                .collect(ImmutableSet.toImmutableSet());
        Duration end = now.plus(time);
        Duration audit = now;
        heartbeats = 0;
        while (now.compareTo(end) < 0) {
            if (now.compareTo(audit) >= 0) {
                turn(new AgentEvent.FlowsUsed(ImmutableSet.of(), used));
                audit = audit.plusSeconds(4);
            }
            turn(new AgentEvent.Tick());
            for (Long peer = beaten.poll(); peer != null; peer = beaten.poll()) {
                heartbeats++;
                turn(new AgentEvent.FrameMissed(heartbeat(peer.intValue())));
                turn(new AgentEvent.HeartbeatCountRequested(peer));
                turn(new AgentEvent.HeartbeatCountReported(peer, 1));
            }
            now = Collections.min(
                    List.of(ForwardingStateMachine.nextWake(state, now).orElse(end), audit, end));
        }
        return heartbeats;
    }

    private static MissedFrame heartbeat(int peer) {
        TunnelKey key = TunnelKey.builder()
                .id(new TunnelId(ShortId.of(peer), ShortId.of(1)).value())
                .src(LargeMesh.underlay(peer))
                .dst(LargeMesh.underlay(1))
                .build();
        return MissedFrame.of(
                        FlowKeys.of(new FlowKey.InPort(VXLAN), new FlowKey.Tunnel(key)),
                        HeartbeatFrame.encode(peer, MTU))
                .orElseThrow();
    }

    /** A peer is connected to peer 2 alone, as in the first moment after its start; returns the changed flows. */
    public int seeRestartOf(int peer) {
        List<PeerDescription> all = new ArrayList<>(topology.peers());
        PeerDescription before = all.get(peer - 1);
        all.set(
                peer - 1,
                new PeerDescription(
                        before.summary(),
                        List.of(before.connectionTo(PeerName.of(2)).orElseThrow())));
        return see(Topology.of(SELF, all));
    }

    /** All peers are connected; returns the changed flows. */
    public int seeFullMesh() {
        return see(topology);
    }

    private int see(Topology next) {
        turn(new AgentEvent.MeshChanged(new MeshView(SELF, next, Routes.of(next), next.shortIds(), 1)));
        return changedFlows;
    }

    /** A peer announces that it has so many pods; returns the changed flows. */
    public int receiveEndpoints(int peer, int pods) {
        claim(peer, pods);
        turn(new AgentEvent.EndpointsChanged(claims));
        return changedFlows;
    }

    private void claim(int peer, int pods) {
        claims = claims.merge(claims.claimsToAnnounce(
                        PeerName.of(peer), LargeMesh.endpoints(peer, pods), OptionalInt.of(MTU), now.toMillis()))
                .claims();
    }

    public int flows() {
        return plan.size();
    }

    /** One turn of the agent's loop, for one event. */
    private void turn(AgentEvent event) {
        ForwardingState before = state;
        decide(event);
        decide(new AgentEvent.Tick());
        changedFlows = 0;
        if (!state.forwardsLike(before)) {
            FlowPlan next = plans.next(state);
            changedFlows = next.changedSince(plan).size();
            plan = next;
        }
        var _ = ForwardingStateMachine.nextWake(state, now);
    }

    private void decide(AgentEvent event) {
        Transition step = ForwardingStateMachine.decide(state, event, now);
        state = step.next();
        for (Effect effect : step.effects()) {
            if (effect instanceof Effect.SendHeartbeat beat) {
                beaten.add(beat.neighbour().connection());
            }
        }
    }
}
