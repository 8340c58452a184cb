package io.fastdp.controller.datapath.openvswitch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.net.InetAddresses;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.Problem;
import io.fastdp.base.testing.RecordedLog;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.plan.EncryptionPlan;
import io.fastdp.controller.forwarding.plan.FlowPlan;
import io.fastdp.controller.kernel.DataPathReconciler;
import io.fastdp.controller.kernel.KernelPlan;
import io.fastdp.controller.kernel.KernelProgrammer;
import io.fastdp.controller.kernel.KernelScheduler;
import io.fastdp.controller.kernel.ProgrammerCounters;
import io.fastdp.controller.kernel.ProgrammerCounters.Count;
import io.fastdp.controller.kernel.ReachableEndpoints;
import io.fastdp.controller.neighbour.BridgeNeighbours;
import io.fastdp.controller.neighbour.PeerPorts;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.MessageFlags;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.testing.FakeRouteKernel;
import io.fastdp.netlink.testing.RecordingTransport;
import io.fastdp.netlink.xfrm.Direction;
import io.fastdp.netlink.xfrm.Policy;
import io.fastdp.odp.Action;
import io.fastdp.odp.DatapathIndex;
import io.fastdp.odp.Flow;
import io.fastdp.odp.FlowMatch;
import io.fastdp.odp.FlowPut;
import io.fastdp.odp.FlowText;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.TunnelKey;
import io.fastdp.odp.Ufid;
import io.fastdp.odp.VportNumber;
import io.fastdp.odp.VportSpec;
import io.fastdp.odp.testing.Execution;
import io.fastdp.odp.testing.FakeOvsKernel;
import io.fastdp.odp.uapi.OvsUapi;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Programs a datapath's flows through the {@link KernelProgrammer}, against a fake kernel that speaks netlink. */
class FlowProgrammingTest {
    private static final VportNumber BRIDGE = new VportNumber(1);
    private static final Action OUT = new Action.Output(new VportNumber(2));
    private static final Action BACK = new Action.Output(BRIDGE);
    private static final Ufid STRANGE = new Ufid(7, 7);
    /** Of {@code nlmsghdr}. */
    private static final int FLAGS_OFFSET = 6;

    private final FakeOvsKernel kernel = new FakeOvsKernel();
    private final RecordedLog log = new RecordedLog();
    private final LinkedBlockingQueue<AgentEvent> events = new LinkedBlockingQueue<>();
    private final OpenProblems problems = new OpenProblems();
    private final List<AutoCloseable> open = new ArrayList<>();
    private DatapathIndex datapath = new DatapathIndex(0);

    /** Those of the programmer that was started last. */
    private FlowReconciler flows;

    private ProgrammerCounters counters = new ProgrammerCounters();

    @BeforeEach
    void makeDatapath() throws NetlinkException {
        OdpClient odp = client();
        kernel.addNetdev("vethwe-datapath");
        datapath = odp.datapaths().create("datapath", Set.of()).index();
        odp.vports().create(datapath, new VportSpec.Netdev("vethwe-datapath"), List.of(0));
        odp.vports().create(datapath, new VportSpec.Vxlan("vxlan-6784", 6784), List.of(0));
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable part : open) {
            part.close();
        }
    }

    @Test
    void kernelWithoutIpsecRefusesToEncryptToAnIpv6Peer() throws Exception {
        InetAddress peer = InetAddress.getByName("fd00::2");
        Policy policy = Policy.between(Direction.OUT, InetAddress.getByName("fd00::1"), peer, 6784, 1);
        KernelProgrammer programmer = started();

        programmer.want(kernelPlan(EncryptionPlan.NOTHING.with(ImmutableSet.of(policy)), () -> {}));
        run(programmer, () -> {});

        assertThat(events)
                .anyMatch(event -> event instanceof AgentEvent.EncryptionRefused refused
                        && refused.remote().equals(peer));
    }

    @Test
    void aPlanIsInstalled() throws Exception {
        KernelProgrammer programmer = started();

        want(programmer, plan(to(1, OUT), to(2)));

        assertThat(table()).isEqualTo("""
                in_port(1),eth(dst=02:00:00:00:00:01) -> 2
                in_port(1),eth(dst=02:00:00:00:00:02) -> drop""");
        assertThat(counters.get(Count.INSTALLED)).isEqualTo(2);
        assertThat(counters.get(Count.WANTED)).isEqualTo(2);
    }

    @Test
    void aNextAgentWithTheSamePlanRewritesNothing() throws Exception {
        KernelProgrammer first = started();
        want(first, plan(to(1, OUT), to(2, OUT)));
        List<Flow> before = kernel.flows(datapath);
        first.close();

        KernelProgrammer second = started();
        want(second, plan(to(2, OUT), to(1, OUT)));
        run(second, flows::endAdoption);

        assertThat(kernel.flows(datapath)).isEqualTo(before);
        assertThat(counters.get(Count.PROGRAMMED)).isZero();
        assertThat(counters.get(Count.DELETED)).isZero();
        assertThat(counters.get(Count.INSTALLED)).isEqualTo(2);
    }

    @Test
    void otherActionsReplaceTheOldOnesUnderTheSameUfid() throws Exception {
        KernelProgrammer programmer = started();
        want(programmer, plan(to(1, OUT)));
        Flow before = kernel.flows(datapath).get(0);

        want(programmer, plan(to(1, BACK)));

        Flow after = kernel.flows(datapath).get(0);
        assertThat(after.ufid()).isEqualTo(before.ufid());
        assertThat(after.actions()).containsExactly(BACK);
        assertThat(counters.get(Count.DELETED)).isZero();
    }

    @Test
    void flowsThatLeaveThePlanAreDeleted() throws Exception {
        KernelProgrammer programmer = started();
        want(programmer, plan(to(1, OUT), to(2, OUT)));

        want(programmer, plan(to(2, OUT)));

        assertThat(table()).isEqualTo("in_port(1),eth(dst=02:00:00:00:00:02) -> 2");
    }

    @Test
    void flowsFoundAtTheStartAreDeletedOnlyAfterTheGrace() throws Exception {
        install(FlowPut.of(STRANGE, to(8).getKey(), List.of()));
        install(FlowPut.of(to(9).getKey(), List.of()));
        KernelProgrammer programmer = started();

        want(programmer, plan(to(1, OUT)));
        run(programmer, programmer::audit);
        assertThat(kernel.flows(datapath)).hasSize(3);

        run(programmer, flows::endAdoption);
        assertThat(table()).isEqualTo("in_port(1),eth(dst=02:00:00:00:00:01) -> 2");
    }

    /** Agents remove the UFIDs of their flows when they end, and Weave Net's router uses none. */
    @Test
    void aFlowWithoutUfidFoundAtTheStartIsTakenOverLikeOthers() throws Exception {
        install(FlowPut.of(to(1).getKey(), List.of(OUT)));
        install(FlowPut.of(to(9).getKey(), List.of()));
        KernelProgrammer programmer = started();

        want(programmer, plan(to(1, OUT)));
        run(programmer, programmer::audit);

        assertThat(kernel.flows(datapath))
                .hasSize(2)
                .allMatch(flow -> flow.ufid().isPresent());
        assertThat(counters.get(Count.PROGRAMMED)).isZero();
        assertThat(counters.get(Count.REPAIRED)).isZero();
        programmer.endAdoptionOfReleased();
        run(programmer, programmer::audit);
        assertThat(table()).isEqualTo("in_port(1),eth(dst=02:00:00:00:00:01) -> 2");
    }

    /** The start has read the flows already, which may be thousands. */
    @Test
    void foundFlowsAreTakenOverWithoutAnotherDump() throws Exception {
        install(FlowPut.of(to(1).getKey(), List.of(OUT)));
        install(FlowPut.of(STRANGE, to(8).getKey(), List.of()));
        List<Flow> found = client().flows().dump(datapath);
        List<RecordingTransport> sockets = new ArrayList<>();
        OdpClient recorded = OdpClient.open(RecordingTransport.around(kernel, sockets::add));
        open.add(recorded);

        flows = new FlowReconciler(recorded, datapath, counters, log);
        flows.adopt(found);

        assertThat(counters.get(Count.INSTALLED)).isEqualTo(2);
        assertThat(sockets)
                .flatExtracting(RecordingTransport::sent)
                .isNotEmpty()
                .noneMatch(request ->
                        (request.getShort(FLAGS_OFFSET) & MessageFlags.NLM_F_DUMP) == MessageFlags.NLM_F_DUMP);
    }

    @Test
    void anOverlappingFlowFoundAtTheStartIsDeletedAtOnce() throws Exception {
        install(FlowPut.of(STRANGE, anyFromBridge(), List.of()));
        KernelProgrammer programmer = started();

        want(programmer, plan(to(1, OUT)));

        assertThat(table()).isEqualTo("in_port(1),eth(dst=02:00:00:00:00:01) -> 2");
        assertThat(counters.get(Count.FAILED)).isZero();
    }

    @Test
    void anOverlapWithAnOwnFlowDoesNotEndTheGraceOfOthers() throws Exception {
        install(FlowPut.of(STRANGE, fromVxlan(), List.of()));
        KernelProgrammer programmer = started();
        want(programmer, plan(Map.entry(anyFromBridge(), List.of(OUT))));

        want(programmer, plan(to(1, OUT)));

        assertThat(table()).isEqualTo("""
                in_port(1),eth(dst=02:00:00:00:00:01) -> 2
                in_port(2) -> drop""");
    }

    @Test
    void anAuditRestoresMissingFlowsAndRemovesForeignOnes() throws Exception {
        KernelProgrammer programmer = started();
        want(programmer, plan(to(1, OUT), to(2, OUT)));
        String wanted = table();
        client().flows()
                .delete(datapath, List.of(kernel.flows(datapath).get(0).ufid().orElseThrow()));
        install(FlowPut.of(STRANGE, to(9).getKey(), List.of()));

        run(programmer, programmer::audit);

        assertThat(table()).isEqualTo(wanted);
        assertThat(counters.get(Count.REPAIRED)).isEqualTo(2);
    }

    @Test
    void aForeignFlowWithoutUfidIsRemovedCountedAndLogged() throws Exception {
        KernelProgrammer programmer = started();
        want(programmer, plan(to(1, OUT)));
        String wanted = table();
        install(FlowPut.of(to(9).getKey(), List.of()));

        run(programmer, programmer::audit);

        assertThat(table()).isEqualTo(wanted);
        assertThat(counters.get(Count.FOREIGN)).isEqualTo(1);
        assertThat(counters.get(Count.REPAIRED)).isEqualTo(1);
        assertThat(log.lines())
                .singleElement()
                .asString()
                .startsWith("WARN Removing a flow that another program put into our datapath")
                .contains("in_port(vethwe-datapath),eth(dst=02:00:00:00:00:09)")
                .endsWith("packets:0, bytes:0, used:never, actions:drop");
    }

    @Test
    void aForeignFlowThatComesBackIsLoggedOnce() throws Exception {
        KernelProgrammer programmer = started();
        for (int i = 0; i < 3; i++) {
            install(FlowPut.of(to(9).getKey(), List.of()));
            install(FlowPut.of(new Ufid(8, i), to(8).getKey(), List.of()));
            run(programmer, programmer::audit);
        }

        assertThat(kernel.flows(datapath)).isEmpty();
        assertThat(counters.get(Count.FOREIGN)).isEqualTo(6);
        assertThat(log.lines()).hasSize(2);
    }

    @Test
    void aFloodOfForeignFlowsDoesNotFillTheLog() throws Exception {
        KernelProgrammer programmer = started();
        for (int i = 0; i < 200; i++) {
            install(FlowPut.of(to(i).getKey(), List.of()));
        }

        run(programmer, programmer::audit);

        assertThat(kernel.flows(datapath)).isEmpty();
        assertThat(log.lines())
                .hasSize(ForeignFlowRemover.MAX_LOGGED + 1)
                .last()
                .asString()
                .contains("without logging");
    }

    @Test
    void anAuditReplacesAnOverlappingForeignFlow() throws Exception {
        KernelProgrammer programmer = started();
        run(programmer, flows::endAdoption);
        install(FlowPut.of(anyFromBridge(), List.of()));
        want(programmer, plan(to(1, OUT)));
        assertThat(table()).isEqualTo("in_port(1) -> drop");

        run(programmer, programmer::audit);

        assertThat(table()).isEqualTo("in_port(1),eth(dst=02:00:00:00:00:01) -> 2");
    }

    @Test
    void flowsFoundAtTheStartAreNotCountedAsForeign() throws Exception {
        install(FlowPut.of(to(9).getKey(), List.of()));
        KernelProgrammer programmer = started();

        run(programmer, programmer::audit);
        run(programmer, flows::endAdoption);

        assertThat(kernel.flows(datapath)).isEmpty();
        assertThat(counters.get(Count.FOREIGN)).isZero();
        assertThat(log.lines()).isEmpty();
    }

    @Test
    void anAuditOfASoundTableRepairsNothing() throws Exception {
        KernelProgrammer programmer = started();
        want(programmer, plan(to(1, OUT)));

        run(programmer, programmer::audit);

        assertThat(counters.get(Count.REPAIRED)).isZero();
        assertThat(counters.get(Count.PROGRAMMED)).isEqualTo(1);
    }

    @Test
    void anAuditReportsTheSourceAddressesOfUsedFlows() throws Exception {
        KernelProgrammer programmer = started();
        FlowMatch bySource = FlowMatch.builder()
                .inPort(BRIDGE)
                .ethernet(mac(5), MacAddress.BROADCAST, MacAddress.ZERO, MacAddress.ZERO)
                .build();
        want(programmer, plan(Map.entry(bySource, List.of(OUT))));
        kernel.setMonotonic(Duration.ofNanos(System.nanoTime()));
        kernel.hit(datapath, kernel.flows(datapath).get(0).ufid().orElseThrow(), 1, 60);
        events.clear();

        run(programmer, programmer::audit);

        assertThat(events.poll(30, TimeUnit.SECONDS))
                .isEqualTo(new AgentEvent.FlowsUsed(ImmutableSet.of(mac(5)), ImmutableSet.of()));
    }

    @Test
    void anAuditReportsWhereUsedFlowsSendUnlessTheyBroadcast() throws Exception {
        KernelProgrammer programmer = started();
        want(programmer, plan(to(1, tunnel(1), OUT), to(2, tunnel(2), OUT, tunnel(3), OUT), to(4, tunnel(4), OUT)));
        kernel.setMonotonic(Duration.ofNanos(System.nanoTime()));
        kernel.flows(datapath).stream()
                .filter(flow -> !flow.actions().contains(tunnel(4)))
                .forEach(flow -> kernel.hit(datapath, flow.ufid().orElseThrow(), 1, 60));
        events.clear();

        run(programmer, programmer::audit);

        assertThat(events.poll(30, TimeUnit.SECONDS))
                .isEqualTo(new AgentEvent.FlowsUsed(ImmutableSet.of(), ImmutableSet.of(InetAddresses.fromInteger(1))));
    }

    private static Action tunnel(int host) {
        return new Action.SetTunnel(TunnelKey.builder()
                .id(1)
                .dst(InetAddresses.fromInteger(host))
                .ttl(64)
                .build());
    }

    @Test
    void ofSeveralWaitingPlansOnlyTheNewestIsApplied() throws Exception {
        KernelProgrammer programmer = started();
        CountDownLatch gate = new CountDownLatch(1);
        programmer.scheduler().run("wait", gate::await);
        for (int i = 1; i < 50; i++) {
            programmer.want(kernelPlan(plan(to(i, OUT))));
        }
        gate.countDown();

        want(programmer, plan(to(50, OUT)));

        assertThat(table()).isEqualTo("in_port(1),eth(dst=02:00:00:00:00:32) -> 2");
        assertThat(counters.get(Count.PROGRAMMED)).isLessThanOrEqualTo(2);
    }

    @Test
    void aFlowThatTheKernelRefusesIsCountedAndTheRestInstalled() throws Exception {
        KernelProgrammer programmer = started();
        kernel.refuse(OvsUapi.OVS_FLOW_FAMILY, OvsUapi.OVS_CMD_NEW, Errno.ENOMEM, 1);

        want(programmer, plan(to(1, OUT), to(2, OUT)));
        assertThat(kernel.flows(datapath)).hasSize(1);
        assertThat(counters.get(Count.FAILED)).isEqualTo(1);

        want(programmer, plan(to(1, OUT), to(2, OUT), to(3, OUT)));
        assertThat(kernel.flows(datapath)).hasSize(3);
    }

    @Test
    void framesAreSentThroughTheDatapath() throws Exception {
        KernelProgrammer programmer = started();

        programmer.send(new byte[] {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14}, List.of(OUT));
        run(programmer, () -> {});

        Execution execution = kernel.takeExecutions().get(0);
        assertThat(execution.actions()).containsExactly(OUT);
        assertThat(execution.datapath()).isEqualTo(datapath);
    }

    @Test
    void waitingFramesAreSentTogetherButOvertakeNoOtherWork() throws Exception {
        KernelProgrammer programmer = started();
        CountDownLatch gate = new CountDownLatch(1);
        List<Integer> sent = new ArrayList<>();
        programmer.scheduler().run("wait", gate::await);
        programmer.send(new byte[14], List.of(OUT));
        programmer.send(new byte[14], List.of(OUT));
        programmer
                .scheduler()
                .run("between", () -> sent.add(kernel.takeExecutions().size()));
        programmer.send(new byte[14], List.of(OUT));
        gate.countDown();

        run(programmer, () -> sent.add(kernel.takeExecutions().size()));

        assertThat(sent).containsExactly(2, 1);
    }

    @Test
    void followUpWaitsForItsFramesAndDoesNotSplitTheirBatch() throws Exception {
        KernelProgrammer programmer = started();
        CountDownLatch gate = new CountDownLatch(1);
        List<Integer> sent = new ArrayList<>();
        programmer.scheduler().run("wait", gate::await);

        programmer.send(new byte[14], List.of(OUT));
        programmer.afterFrames(() -> sent.add(kernel.takeExecutions().size()));
        programmer.send(new byte[14], List.of(OUT));
        gate.countDown();
        run(programmer, () -> {});

        assertThat(sent).containsExactly(2);
    }

    @Test
    void aSlowKernelDropsForwardedFramesButNoHeartbeats() throws Exception {
        KernelProgrammer programmer = started();
        CountDownLatch answer = new CountDownLatch(1);
        programmer.scheduler().run("slow", answer::await);
        for (int i = 0; i < 200; i++) {
            programmer.forward(new byte[60_000], List.of(OUT));
            programmer.scheduler().run("other work", () -> {});
        }
        programmer.send(new byte[14], List.of(BACK));
        answer.countDown();
        run(programmer, () -> {});

        List<Execution> sent = kernel.takeExecutions();

        int most = KernelProgrammer.MAX_QUEUED_BYTES / 60_000 + 1;
        assertThat(sent)
                .hasSizeBetween(most / 2, most + 1)
                .last()
                .satisfies(heartbeat -> assertThat(heartbeat.actions()).containsExactly(BACK));
        assertThat(counters.get(Count.DROPPED_FRAMES)).isEqualTo(200 - (sent.size() - 1));
        programmer.forward(new byte[14], List.of(OUT));
        run(programmer, () -> {});
        assertThat(kernel.takeExecutions()).as("once there is room again").hasSize(1);
    }

    @Test
    void failedWorkIsCountedAndLaterWorkIsDone() throws Exception {
        KernelProgrammer programmer = started();
        programmer.scheduler().run("broken", () -> {
            throw new IllegalStateException("on purpose");
        });

        want(programmer, plan(to(1, OUT)));

        assertThat(counters.get(Count.FAILED)).isEqualTo(1);
        assertThat(kernel.flows(datapath)).hasSize(1);
    }

    @Test
    void repeatedWorkThatFailsIsAProblemUntilItSucceeds() throws Exception {
        KernelProgrammer programmer = started();
        AtomicBoolean broken = new AtomicBoolean(true);
        BlockingQueue<List<String>> seen = new LinkedBlockingQueue<>();

        programmer.scheduler().every(Duration.ofMillis(5), "devices", () -> {
            seen.add(problems.all().stream().map(Problem::text).toList());
            if (broken.get()) {
                throw new IllegalStateException("on purpose");
            }
        });

        awaitProblems(seen, List.of("Programming the kernel (devices) failed: on purpose"));
        broken.set(false);
        awaitProblems(seen, List.of());
    }

    private static void awaitProblems(BlockingQueue<List<String>> seen, List<String> expected)
            throws InterruptedException {
        seen.clear();
        List<String> now;
        do {
            now = seen.poll(30, TimeUnit.SECONDS);
            assertThat(now).as("a look at the problems").isNotNull();
        } while (!expected.equals(now));
    }

    @Test
    void closingLeavesTheKernelAsItIs() throws Exception {
        KernelProgrammer programmer = started();
        want(programmer, plan(to(1, OUT)));

        programmer.close();
        programmer.want(kernelPlan(plan()));
        programmer.send(new byte[14], List.of(OUT));

        assertThat(kernel.flows(datapath)).hasSize(1);
        assertThat(kernel.takeExecutions()).isEmpty();
    }

    @Test
    void withoutADatapathOnlyLearntAddressesAge() throws Exception {
        KernelProgrammer programmer = started(DataPathReconciler.NONE);

        programmer.send(new byte[60], List.of(OUT));
        programmer.want(kernelPlan(EncryptionPlan.NOTHING, () -> {}));
        programmer.endAdoption();
        run(programmer, () -> {});

        assertThat(kernel.takeExecutions()).isEmpty();
        assertThat(events.poll(30, TimeUnit.SECONDS))
                .isEqualTo(new AgentEvent.FlowsUsed(ImmutableSet.of(), ImmutableSet.of()));
    }

    private OdpClient client() throws NetlinkException {
        OdpClient odp = OdpClient.open(kernel);
        open.add(odp);
        return odp;
    }

    private KernelProgrammer started() throws NetlinkException {
        counters = new ProgrammerCounters();
        flows = new FlowReconciler(client(), datapath, counters, log);
        flows.adopt(client().flows().dump(datapath));
        return started(flows);
    }

    private KernelPlan kernelPlan(FlowPlan plan) {
        return kernelPlan(EncryptionPlan.NOTHING, flows.want(plan));
    }

    private static KernelPlan kernelPlan(EncryptionPlan encryption, NetlinkCalls.Action tables) {
        return new KernelPlan(encryption, Optional.empty(), Optional.empty(), tables, ReachableEndpoints.NONE);
    }

    private KernelProgrammer started(DataPathReconciler tables) throws NetlinkException {
        RouteNetlink route = RouteNetlink.open(new FakeRouteKernel());
        open.add(route);
        KernelProgrammer programmer = new KernelProgrammer(
                kernel,
                tables,
                new BridgeNeighbours(route, new LinkIndex(1), new PeerPorts(Optional.of(new LinkIndex(2)))),
                events::add,
                counters,
                problems);
        open.add(0, programmer);
        programmer.start(Optional.empty());
        return programmer;
    }

    private void want(KernelProgrammer programmer, FlowPlan plan) throws InterruptedException {
        programmer.want(kernelPlan(plan));
        run(programmer, () -> {});
    }

    /** Runs work on the programmer's thread after all that waits, and waits for its end. */
    private static void run(KernelProgrammer programmer, KernelScheduler.KernelWork work) throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        programmer.scheduler().run("test", work);
        programmer.scheduler().run("end", done::countDown);
        assertThat(done.await(30, TimeUnit.SECONDS)).isTrue();
    }

    private void install(FlowPut flow) throws NetlinkException {
        assertThat(client().flows().put(datapath, List.of(flow))).isEmpty();
    }

    private static MacAddress mac(int number) {
        return MacAddress.of(0x02_00_00_00_00_00L + number);
    }

    private static Map.Entry<FlowMatch, List<Action>> to(int number, Action... actions) {
        return Map.entry(
                FlowMatch.builder()
                        .inPort(BRIDGE)
                        .ethernet(MacAddress.ZERO, MacAddress.ZERO, mac(number), MacAddress.BROADCAST)
                        .build(),
                List.of(actions));
    }

    private static FlowMatch anyFromBridge() {
        return FlowMatch.builder().inPort(BRIDGE).anyEthernet().build();
    }

    private static FlowMatch fromVxlan() {
        return FlowMatch.builder().inPort(new VportNumber(2)).anyEthernet().build();
    }

    @SafeVarargs
    private static FlowPlan plan(Map.Entry<FlowMatch, List<Action>>... flows) {
        Map<FlowMatch, FlowPlan.Planned> all = new LinkedHashMap<>();
        for (Map.Entry<FlowMatch, List<Action>> flow : flows) {
            all.put(flow.getKey(), new FlowPlan.Planned(flow.getValue(), FlowPlan.Purpose.DROP));
        }
        return new FlowPlan(ImmutableMap.copyOf(all));
    }

    private String table() {
        FlowText text = FlowText.brief();
        return kernel.flows(datapath).stream()
                .map(flow -> text.format(flow.match()) + " -> " + text.formatActions(flow.actions()))
                .sorted()
                .collect(Collectors.joining("\n"));
    }
}
