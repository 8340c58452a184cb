package io.fastdp.controller.loop;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import io.fastdp.controller.datapath.DataPath;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.Effect;
import io.fastdp.controller.forwarding.EventSink;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.LocalEndpoint;
import io.fastdp.controller.forwarding.path.FallbackReason;
import io.fastdp.controller.forwarding.path.HeartbeatFrame;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.controller.forwarding.path.PathMtuDiscovery;
import io.fastdp.controller.forwarding.path.SleeveState;
import io.fastdp.controller.forwarding.plan.IncrementalSleevePlanner;
import io.fastdp.controller.kernel.KernelProgrammer;
import io.fastdp.controller.mtu.PathMtuLookup;
import io.fastdp.controller.mtu.PodMtu;
import io.fastdp.controller.overlay.OverlaySwitch;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.netlink.MacAddress;
import io.fastdp.sleeve.forwarder.SleeveForwarder;
import io.fastdp.sleeve.forwarder.SleevePlan;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the actions (effects) that the forwarding state machine requests, since the state machine does no I/O
 * itself. Kernel changes go to the {@link DataPath} and the {@link KernelProgrammer}. Control messages for a peer go to
 * the {@link OverlaySwitch}, and announcements of local addresses are gossiped to all peers. Called on the agent's main
 * loop; never blocks.
 */
public final class EffectRunner implements AgentLoop.Output {
    private static final Logger LOG = LoggerFactory.getLogger(EffectRunner.class);

    /**
     * What decides the size of heartbeats.
     *
     * @param paths measures the MTU towards a peer
     * @param fixed the value of {@code --mtu}, which replaces the measured one
     * @param least the minimum MTU of containers; 0 if there is none
     */
    public record Mtus(PathMtuLookup paths, OptionalInt fixed, int least) {}

    private final DataPath dataPath;
    private final KernelProgrammer programmer;
    private final Mtus mtus;
    private final OverlaySwitch overlay;
    private final Optional<SleeveForwarder> sleeve;
    private final Consumer<ImmutableMap<MacAddress, ImmutableSet<InetAddress>>> announcer;
    private final Consumer<ForwardingState> observers;
    private final EventSink events;
    private Optional<ShortId> shortId = Optional.empty();
    private final IncrementalSleevePlanner sleevePlanner = new IncrementalSleevePlanner();
    private boolean alone = true;

    /**
     * Connects the parts; starts nothing.
     *
     * @param announcer gossips the local endpoints to the other peers
     * @param observers receive every new state; must not block
     */
    public EffectRunner(
            DataPath dataPath,
            KernelProgrammer programmer,
            Mtus mtus,
            OverlaySwitch overlay,
            Optional<SleeveForwarder> sleeve,
            Consumer<ImmutableMap<MacAddress, ImmutableSet<InetAddress>>> announcer,
            Consumer<ForwardingState> observers,
            EventSink events) {
        this.dataPath = dataPath;
        this.programmer = programmer;
        this.mtus = mtus;
        this.overlay = overlay;
        this.sleeve = sleeve;
        this.announcer = announcer;
        this.observers = observers;
        this.events = events;
    }

    @Override
    public void forward(ForwardingState state) {
        // Sleeve comes first, so that it knows the route of every frame that the kernel passes to it.
        sleeve.ifPresent(thread -> forward(state, thread));
        programmer.want(dataPath.plan(state));
        if (alone && !state.live().peers().isEmpty()) {
            alone = false;
            programmer.endAdoptionOfReleased();
        }
        ShortId current = state.live().self();
        if (shortId.filter(current::equals).isEmpty()) {
            // Peers drop the frames of inherited flows that still use the previous short id.
            if (shortId.isPresent()) {
                programmer.endAdoption();
            }
            shortId = Optional.of(current);
        }
        observers.accept(state);
    }

    private void forward(ForwardingState state, SleeveForwarder thread) {
        sleevePlanner.update(state, new IncrementalSleevePlanner.Table() {
            @Override
            public void replace(SleevePlan plan) {
                thread.forward(plan);
            }

            @Override
            public void change(Optional<SleevePlan> paths, Map<MacAddress, Optional<SleevePlan.Hop>> endpoints) {
                paths.ifPresentOrElse(plan -> thread.amend(plan, endpoints), () -> thread.amend(endpoints));
            }
        });
    }

    @Override
    public void run(Effect effect) {
        switch (effect) {
            case Effect.SendFrame it -> programmer.forward(it.frame().bytes(), it.actions());
            case Effect.SendHeartbeat it -> sendHeartbeat(it);
            case Effect.ReportHeartbeats it -> overlay.reportHeartbeatCount(it.connection(), it.count());
            case Effect.Acknowledge it -> overlay.acknowledge(it.connection());
            case Effect.Establish it -> overlay.establish(it.connection());
            case Effect.OfferKey it -> overlay.offerKey(it.connection(), it.offer());
            case Effect.RenewKey it -> overlay.renewKey(it.connection());
            case Effect.Fail it -> overlay.fail(it.connection(), it.reason());
            case Effect.OpenVxlanPort it -> dataPath.openVxlanPort(it.udpPort(), programmer.scheduler());
            case Effect.CloseVxlanPort it -> dataPath.closeVxlanPort(it.udpPort(), programmer.scheduler());
            case Effect.OpenBridgePort it -> dataPath.restoreBridgePort(programmer.scheduler());
            case Effect.OpenSleevePort it -> dataPath.restoreSleevePort(programmer.scheduler());
            case Effect.Announce it -> announce(it);
            case Effect.LogMtu it -> overlay.logMtu(it.connection(), it.mtu());
            case Effect.Log it -> log(it);
        }
    }

    private void sendHeartbeat(Effect.SendHeartbeat effect) {
        NeighbourConnection neighbour = effect.neighbour();
        long connection = neighbour.connection();
        int fits = mtus.paths()
                .innerMtu(neighbour.link().remote(), neighbour.encryption().isPresent());
        int carries = neighbour.size().verified() > 0
                ? Math.min(fits, neighbour.size().verified())
                : fits;
        if (carries < mtus.least() && neighbour.sleeve().stage() != SleeveState.Stage.FAILED) {
            // IPv6 senders never go below this MTU, and only sleeve can fragment their packets.
            events.post(new AgentEvent.FastdpFailed(connection, FallbackReason.tooSmall(carries, mtus.least())));
            return;
        }
        ImmutableList<Integer> sizes = neighbour.heartbeatSizes();
        for (int wanted : sizes) {
            int size = wanted == PathMtuDiscovery.WEAVE_NET_SIZE ? mtus.fixed().orElse(PodMtu.WEAVE_NET) : wanted;
            // A single heartbeat is capped at the path MTU, which the state may not know yet. Several heartbeats probe
            // which size arrives, so they keep their sizes.
            int sent = sizes.size() == 1 ? Math.min(fits, size) : size;
            programmer.sendHeartbeat(HeartbeatFrame.encode(neighbour.connectionUid(), sent), effect.actions());
        }
        if (mtus.fixed().isEmpty()
                && neighbour.heartbeats().answered()
                && fits != neighbour.size().fits()
                && fits != PathMtuLookup.UNKNOWN) {
            events.post(new AgentEvent.PathMeasured(connection, fits));
        }
        if (effect.requestsCount()) {
            // The request must not overtake a heartbeat that is still waiting.
            programmer.afterFrames(() -> overlay.requestHeartbeatCount(connection));
        }
    }

    private void announce(Effect.Announce effect) {
        announcer.accept(ImmutableMap.copyOf(Maps.transformValues(effect.local(), LocalEndpoint::addresses)));
    }

    private void log(Effect.Log effect) {
        switch (effect.level()) {
            case INFO -> LOG.info("{}", effect.text());
            case WARN -> LOG.warn("{}", effect.text());
            case ERROR -> LOG.error("{}", effect.text());
        }
    }
}
