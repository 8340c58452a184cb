package io.fastdp.controller;

import com.google.common.collect.ImmutableMap;
import io.fastdp.controller.agent.AgentCounters;
import io.fastdp.controller.agent.AgentCounters.Durations;
import io.fastdp.controller.agent.AgentStatus;
import io.fastdp.controller.agent.EventQueue;
import io.fastdp.controller.bridge.Attacher;
import io.fastdp.controller.bridge.Attachments;
import io.fastdp.controller.bridge.BridgeState;
import io.fastdp.controller.bridge.DeviceKeeper;
import io.fastdp.controller.bridge.DeviceNames;
import io.fastdp.controller.bridge.LocalEndpoints;
import io.fastdp.controller.bridge.Plugging;
import io.fastdp.controller.bridge.PodMtuKeeper;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.NeighbourConnection;
import io.fastdp.controller.forwarding.NeighbourPaths;
import io.fastdp.controller.forwarding.Obstacle;
import io.fastdp.controller.kernel.KernelProgrammer;
import io.fastdp.controller.kernel.ProgramCounters;
import io.fastdp.controller.kernel.UpcallReader;
import io.fastdp.controller.questions.Questions;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.AllocatorReply;
import io.fastdp.ipam.service.AllocatorHost;
import io.fastdp.mesh.Mesh;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.odp.Flow;
import io.fastdp.sleeve.forwarder.SleeveCounters;
import io.fastdp.sleeve.forwarder.SleeveForwarder;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of an agent that runs, for those who ask it something.
 *
 * @param mesh the connections
 * @param questions what other nodes ask, and are asked
 * @param bridge the devices
 * @param devices mends them
 * @param attacher used on the programmer's thread only
 * @param attachments attaches containers and this host
 * @param plugging changes what is on the bridge
 * @param host what is attached, the addresses of the bridge and the host's rules
 * @param programmer writes the kernel
 * @param datapath reads the kernel, if it forwards
 * @param sleeve carries what the kernel cannot, if this node can capture frames
 * @param mtu keeps the MTU of the containers' network
 * @param queue what waits for the agent loop
 * @param state the newest forwarding state
 * @param hang why it hangs, if it does
 * @param moves counts MAC addresses that changed their peer
 * @param keyRenewals counts keys that were drawn anew
 * @param clock time since the start, that of the state
 * @param addresses the allocator, if it is on
 * @param farewell tells the peers that we leave for good, and ends the agent
 */
record RunningAgent(
        Mesh mesh,
        Questions questions,
        BridgeState bridge,
        DeviceKeeper devices,
        Attacher attacher,
        Attachments attachments,
        Plugging plugging,
        Plugging.Host host,
        KernelProgrammer programmer,
        Optional<RunningDatapath> datapath,
        Optional<SleeveForwarder> sleeve,
        PodMtuKeeper mtu,
        EventQueue queue,
        Supplier<ForwardingState> state,
        Supplier<Optional<String>> hang,
        MoveCounter moves,
        LongSupplier keyRenewals,
        Supplier<Duration> clock,
        Optional<AllocatorHost> addresses,
        Runnable farewell) {
    /** Time for handing our address space to another peer; who leaves does so without it if it takes longer. */
    private static final Duration HAND_OVER = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(RunningAgent.class);

    /** What frames are captured on, as the original says it. */
    String sniffing() {
        return bridge.fastdp().map(it -> it.name() + " (via ODP)").orElse(DeviceNames.CAPTURE + " (via pcap)");
    }

    /** Takes over the flows that were found in the datapath, and begins to write the kernel. */
    void takeOver(List<Flow> found) throws NetlinkException {
        programmer.start(found);
        if (datapath.isPresent()) {
            datapath.get().remembered(found).ifPresent(queue::post);
        }
    }

    /** Begins to hear what changes on the bridge. */
    LocalEndpoints watchBridge(NetlinkKernel kernel) throws NetlinkException {

        return LocalEndpoints.start(kernel, bridge.bridge(), bridge.routerPort(), queue, devices::alarm);
    }

    AgentStatus status(String version) {
        return new StatusView(this).status(version);
    }

    AgentCounters counters(Durations cniAdds) {
        ProgramCounters done = programmer.counters();
        ForwardingState now = state.get();
        long local = now.endpoints().local().size();
        long remote = now.endpoints().remote().size();
        Optional<UpcallReader> upcalls = datapath.map(RunningDatapath::upcalls);
        return new AgentCounters(
                new AgentCounters.Upcalls(
                        upcalls.map(UpcallReader::received).orElse(0L),
                        upcalls.map(UpcallReader::misses).orElse(0L),
                        queue.droppedFrames() + done.droppedFrames(),
                        upcalls.map(UpcallReader::malformed).orElse(0L),
                        now.learning().rare().refused(),
                        now.learning().unknownSenders().frames()),
                new AgentCounters.Flows(
                        done.wanted(),
                        done.installed(),
                        done.programmed(),
                        done.deleted(),
                        done.failed(),
                        done.repaired(),
                        done.foreign(),
                        done.spent()),
                new AgentCounters.Endpoints(local, remote, moves.moves()),
                keyRenewals.getAsLong(),
                sleeve.map(thread -> counters(thread.counters(), now.links())).orElse(AgentCounters.Sleeve.ZERO),
                cniAdds);
    }

    private static AgentCounters.Sleeve counters(SleeveCounters sleeve, NeighbourPaths links) {
        ImmutableMap.Builder<String, Long> drops = ImmutableMap.builder();
        sleeve.drops().forEach((reason, count) -> drops.put(reason.label(), count));
        return new AgentCounters.Sleeve(
                traffic(sleeve.received()),
                traffic(sleeve.sent()),
                sleeve.captured(),
                sleeve.delivered(),
                bySleeve(links),
                drops.buildOrThrow());
    }

    /** Every reason there is, so that a series does not end with its last connection. */
    private static ImmutableMap<String, Long> bySleeve(NeighbourPaths links) {
        ImmutableMap.Builder<String, Long> counts = ImmutableMap.builder();
        for (Obstacle.Kind kind : Obstacle.Kind.values()) {
            long count = links.connections().values().stream()
                    .filter(neighbour -> links.carrier(neighbour) == NeighbourConnection.Carrier.SLEEVE)
                    .filter(neighbour -> links.whyNotFastdp(neighbour)
                            .filter(obstacle -> obstacle.kind() == kind)
                            .isPresent())
                    .count();
            counts.put(kind.label(), count);
        }
        return counts.buildOrThrow();
    }

    private static AgentCounters.Traffic traffic(SleeveCounters.Traffic direction) {
        return new AgentCounters.Traffic(direction.packets(), direction.octets(), direction.frames());
    }

    /** Dials those that an agent starts with. */
    void connect(List<String> targets) {
        mesh.connectWhenKnown(targets)
                .thenAccept(errors -> errors.forEach(line -> {
                    LOG.warn("{}", line);
                    programmer.problems().holds(line, line);
                }));
    }

    void leave() {
        devices.stop();
        addresses.ifPresentOrElse(this::handOver, farewell);
    }

    private void handOver(AllocatorHost host) {
        CompletionStage<AllocatorReply> handedOver =
                host.ask(AllocatorEvent.HandOver::new).orTimeout(HAND_OVER.toMillis(), TimeUnit.MILLISECONDS);
        handedOver.whenComplete((reply, failure) -> farewell.run());
    }

    /** Looks for all that is attached, and tells of it; done when that was told. */
    CompletionStage<Boolean> listed() {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        programmer.run("attached interfaces", () -> {
            listAttached();
            answer.complete(true);
        });
        // What was asked for is done; that others hear of it late is no failure.
        return answer.completeOnTimeout(true, 10, TimeUnit.SECONDS);
    }

    /** Looks for all that is attached; on the programmer's thread. */
    void listAttached() throws IOException {
        host.attached().search(attacher::list);
    }
}
