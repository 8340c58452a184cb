package io.fastdp.diagnostics.trace;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.diagnostics.doctor.reading.NodeTrafficBlockFinder;
import io.fastdp.diagnostics.packetpath.FirewallSimulator;
import io.fastdp.diagnostics.trace.CapturePoint.Site;
import io.fastdp.diagnostics.trace.StepCounters.Count;
import io.fastdp.diagnostics.trace.StepCounters.Counter;
import io.fastdp.diagnostics.trace.StepCounters.Span;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.testing.FakeRouteKernel;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StepCountersTest {
    private static final CapturePoint PORT = new CapturePoint(Site.NODE, "vethweplweb", false);
    private static final Counter DROPS =
            new Counter(Counter.Kind.DEVICE, Counter.of(PORT).name(), true);
    private static final String RULE = "-A FORWARD -j DROP";

    private static StepCounters counters(long passed, long dropped, long refused) {
        return new StepCounters(
                Map.of(Counter.of(PORT), passed, DROPS, dropped),
                Map.of(),
                FirewallSimulator.of(
                        new FakeRouteKernel(),
                        "*filter\n:FORWARD ACCEPT [0:0]\n[" + refused + ":0] " + RULE + "\nCOMMIT\n"),
                new NodeTrafficBlockFinder(FirewallSimulator.of(new FakeRouteKernel(), ""), 6783));
    }

    @Test
    void deviceCountsThePacketsThatPassed() {
        Span span = new Span(counters(5, 1, 0), counters(7, 1, 0));

        assertThat(span.at(TraceStep.at(PORT, ""), false)).contains(new Count(2, false));
    }

    @Test
    void deviceCountsItsDropsUnlessTheProbeHasPassedIt() {
        Span span = new Span(counters(5, 1, 0), counters(7, 4, 0));

        assertThat(span.at(TraceStep.at(PORT, ""), false)).contains(new Count(3, true));
        assertThat(span.at(TraceStep.at(PORT, ""), true)).contains(new Count(2, false));
    }

    @Test
    void deviceThatSendsNothingHasDroppedTheProbe() {
        Span span = new Span(counters(5, 1, 0), counters(5, 4, 0));

        assertThat(span.at(TraceStep.at(PORT, ""), true)).contains(new Count(3, true));
    }

    @Test
    void ruleCountsThePacketsThatItRefused() {
        TraceStep step = TraceStep.end("iptables", "", "").counted(Counter.rule(RULE, true));

        assertThat(new Span(counters(0, 0, 2), counters(0, 0, 3)).at(step, false))
                .contains(new Count(1, true));
    }

    @Test
    void counterThatWasResetIsNotNegative() {
        Span span = new Span(counters(500, 0, 0), counters(3, 0, 0));

        assertThat(span.at(TraceStep.at(PORT, ""), false)).contains(new Count(0, false));
    }

    @Test
    void otherPodThanBeforeHasNoCount() {
        CapturePoint end = new CapturePoint(Site.DESTINATION, "eth0", false);
        Span span = new Span(ofPod("vethwepldb", end, 500), ofPod("vethweplweb", end, 600));

        assertThat(span.at(TraceStep.at(end, "arrives"), false)).isEmpty();
    }

    private static StepCounters ofPod(String port, CapturePoint end, long packets) {
        ContainerDevice pod = new ContainerDevice(
                "", Optional.empty(), port, Path.of("/run/netns", port), end.device(), MacAddress.ZERO, true, Set.of());
        return new StepCounters(
                Map.of(Counter.of(end), packets),
                Map.of(end.site(), pod),
                FirewallSimulator.of(new FakeRouteKernel(), ""),
                new NodeTrafficBlockFinder(FirewallSimulator.of(new FakeRouteKernel(), ""), 6783));
    }

    @Test
    void stepThatNothingCountsHasNoCount() {
        Span span = new Span(counters(0, 0, 0), counters(1, 0, 0));

        assertThat(span.at(TraceStep.end("agent", "", ""), false)).isEmpty();
    }
}
