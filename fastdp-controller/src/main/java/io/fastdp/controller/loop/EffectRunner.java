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
import io.fastdp.controller.forwarding.plan.SleevePlanner;
import io.fastdp.controller.kernel.KernelProgrammer;
import io.fastdp.controller.mtu.PathMtuLookup;
import io.fastdp.controller.mtu.PodMtu;
import io.fastdp.controller.overlay.OverlaySwitch;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.netlink.MacAddress;
import io.fastdp.sleeve.forwarder.SleeveForwarder;
import java.net.InetAddress;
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
    private final OptionalInt fixedMtu;
    private final int leastMtu;
    private final PathMtuLookup paths;
    private final OverlaySwitch overlay;
    private final Optional<SleeveForwarder> sleeve;
    private final Consumer<ImmutableMap<MacAddress, ImmutableSet<InetAddress>>> announcer;
    private final Consumer<ForwardingState> observers;
    private final EventSink events;
    private Optional<ShortId> shortId = Optional.empty();
    private Optional<ForwardingState> previous = Optional.empty();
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
        this.fixedMtu = mtus.fixed();
        this.leastMtu = mtus.least();
        this.paths = mtus.paths();
        this.overlay = overlay;
        this.sleeve = sleeve;
        this.announcer = announcer;
        this.observers = observers;
        this.events = events;
    }

    @Override
    public void forward(ForwardingState state) {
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
        sleeve.ifPresent(thread -> forward(state, thread));
        previous = Optional.of(state);
        observers.accept(state);
    }

    private void forward(ForwardingState state, SleeveForwarder thread) {
        previous.flatMap(before -> SleevePlanner.amendments(before, state))
                .ifPresentOrElse(thread::amend, () -> thread.forward(SleevePlanner.plan(state)));
    }

    @Override
    public void sendFrame(Effect.SendFrame effect) {
        programmer.forward(effect.frame().bytes(), effect.actions());
    }

    @Override
    public void sendHeartbeat(Effect.SendHeartbeat effect) {
        NeighbourConnection neighbour = effect.neighbour();
        long connection = neighbour.connection();
        int fits =
                paths.innerMtu(neighbour.link().remote(), neighbour.encryption().isPresent());
        int carries = neighbour.size().verified() > 0
                ? Math.min(fits, neighbour.size().verified())
                : fits;
        if (carries < leastMtu && neighbour.sleeve().stage() != SleeveState.Stage.FAILED) {
            // IPv6 senders never go below this MTU, and only sleeve can fragment their packets.
            events.post(new AgentEvent.FastdpFailed(connection, FallbackReason.tooSmall(carries, leastMtu)));
            return;
        }
        ImmutableList<Integer> sizes = neighbour.heartbeatSizes();
        for (int wanted : sizes) {
            int size = wanted == PathMtuDiscovery.WEAVE_NET_SIZE ? fixedMtu.orElse(PodMtu.WEAVE_NET) : wanted;
            // A single heartbeat is capped at the path MTU, which the state may not know yet. Several heartbeats probe
            // which size arrives, so they keep their sizes.
            int sent = sizes.size() == 1 ? Math.min(fits, size) : size;
            programmer.send(HeartbeatFrame.encode(neighbour.connectionUid(), sent), effect.actions());
        }
        if (fixedMtu.isEmpty()
                && neighbour.heartbeats().answered()
                && fits != neighbour.size().fits()
                && fits != PathMtuLookup.UNKNOWN) {
            events.post(new AgentEvent.PathMeasured(connection, fits));
        }
        if (effect.requestsCount()) {
            // Uses the same queue, so that the request cannot overtake a heartbeat that is still waiting.
            programmer.run("heartbeat count request", () -> overlay.requestHeartbeatCount(connection));
        }
    }

    @Override
    public void reportHeartbeats(Effect.ReportHeartbeats effect) {
        overlay.reportHeartbeatCount(effect.connection(), effect.count());
    }

    @Override
    public void acknowledge(Effect.Acknowledge effect) {
        overlay.acknowledge(effect.connection());
    }

    @Override
    public void establish(Effect.Establish effect) {
        overlay.establish(effect.connection());
    }

    @Override
    public void offerKey(Effect.OfferKey effect) {
        overlay.offerKey(effect.connection(), effect.offer());
    }

    @Override
    public void renewKey(Effect.RenewKey effect) {
        overlay.renewKey(effect.connection());
    }

    @Override
    public void fail(Effect.Fail effect) {
        overlay.fail(effect.connection(), effect.reason());
    }

    @Override
    public void openVxlanPort(Effect.OpenVxlanPort effect) {
        dataPath.openVxlanPort(effect.udpPort(), programmer);
    }

    @Override
    public void closeVxlanPort(Effect.CloseVxlanPort effect) {
        dataPath.closeVxlanPort(effect.udpPort(), programmer);
    }

    @Override
    public void openBridgePort(Effect.OpenBridgePort effect) {
        dataPath.restoreBridgePort(programmer);
    }

    @Override
    public void openSleevePort(Effect.OpenSleevePort effect) {
        dataPath.restoreSleevePort(programmer);
    }

    @Override
    public void announce(Effect.Announce effect) {
        ImmutableMap<MacAddress, ImmutableSet<InetAddress>> ours =
                ImmutableMap.copyOf(Maps.transformValues(effect.local(), LocalEndpoint::addresses));
        announcer.accept(ours);
    }

    @Override
    public void logMtu(Effect.LogMtu effect) {
        overlay.logMtu(effect.connection(), effect.mtu());
    }

    @Override
    public void log(Effect.Log effect) {
        switch (effect.level()) {
            case DEBUG -> LOG.debug("{}", effect.text());
            case INFO -> LOG.info("{}", effect.text());
            case WARN -> LOG.warn("{}", effect.text());
            case ERROR -> LOG.error("{}", effect.text());
        }
    }
}
