package io.fastdp.diagnostics.trace;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.base.json.JsonField;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.diagnostics.doctor.reading.NodeTrafficBlockFinder;
import io.fastdp.diagnostics.packetpath.FirewallSimulator;
import io.fastdp.diagnostics.packetpath.HostFault;
import io.fastdp.diagnostics.rpc.RpcFormats;
import io.fastdp.diagnostics.trace.ProbeMatcher.IcmpError;
import io.fastdp.diagnostics.trace.StepCounters.Counter;
import io.fastdp.diagnostics.trace.TraceContext.Agent;
import io.fastdp.diagnostics.trace.TraceContext.Hop;
import io.fastdp.diagnostics.trace.TraceContext.Host;
import io.fastdp.diagnostics.trace.TraceContext.MatchingFlow;
import io.fastdp.diagnostics.trace.TraceContext.Owner;
import io.fastdp.diagnostics.trace.TraceContext.PathToPeer;
import io.fastdp.diagnostics.trace.TraceContext.Policies;
import io.fastdp.diagnostics.trace.TraceContext.Source;
import io.fastdp.diagnostics.trace.TraceContext.Target;
import io.fastdp.diagnostics.trace.TraceStep.Verdict;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkDetails;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.testing.FakeRouteKernel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PredictedPathTest {
    private static final int BRIDGE = 3;
    private static final int RUNNING = 0x1_0001;
    private static final InetAddress WEB = address("10.32.0.1");
    private static final InetAddress NEAR = address("10.32.0.2");
    private static final InetAddress FAR = address("10.40.0.1");
    private static final InetAddress GATEWAY = address("10.32.0.9");
    private static final MacAddress FAR_MAC = MacAddress.parse("0a:58:0a:28:00:01");

    private final List<Link> links = new ArrayList<>(List.of(
            link(2, "eth0", 0),
            link(BRIDGE, "weave", 0),
            link(4, "vethwe-bridge", BRIDGE),
            link(5, "vethweplweb", BRIDGE),
            link(6, "vethwepldb", BRIDGE)));
    private final ContainerDevice web = pod("shop/web", "vethweplweb", WEB, 1);
    private ContainerDevice db = pod("shop/db", "vethwepldb", NEAR, 2);
    private InetAddress destination = NEAR;
    private Optional<Hop> first = hop("eth0", NEAR);
    private Optional<Hop> back = hop("eth0", WEB);
    private String rules = "";
    private Policies policies = Policies.withoutVerdict(Optional.empty());
    private Optional<MatchingFlow> flow = Optional.empty();
    private Optional<Hop> outside = Optional.empty();
    private Optional<HostFault> refusal = Optional.empty();
    private Optional<HostFault> answers = Optional.empty();
    private List<Relay> relays = List.of();
    private DirectRoute direct = DirectRoute.OFF;
    private boolean hasDatapath;
    private boolean isConnected = true;

    private static InetAddress address(String text) {
        return InetAddresses.forString(text);
    }

    private static Link link(int index, String name, int master) {
        return new Link(
                new LinkIndex(index),
                name,
                RUNNING,
                MacAddress.parse("02:00:00:00:01:0" + index),
                1400,
                master == 0 ? Optional.empty() : Optional.of(new LinkIndex(master)),
                Optional.empty(),
                LinkDetails.NONE);
    }

    private static ContainerDevice pod(String name, String port, InetAddress address, int number) {
        return new ContainerDevice(
                name,
                Optional.empty(),
                port,
                Path.of("/run/netns", port),
                "eth0",
                MacAddress.parse("02:00:00:00:00:0" + number),
                true,
                Set.of(address));
    }

    private static Optional<Hop> hop(String device, InetAddress next) {
        return Optional.of(new Hop(device, true, next, Optional.empty(), Optional.empty()));
    }

    private PredictedPath predicted() {
        return PredictedPath.of(context());
    }

    private TraceContext context() {
        Optional<ContainerDevice> target = destination.equals(NEAR) ? Optional.of(db) : Optional.empty();
        return new TraceContext(
                new TracedConnection(WEB, destination, IpProtocols.TCP, 80),
                new Source("shop/web", Optional.of(web), first, Optional.empty()),
                new Target(new InetSocketAddress(destination, 80), "shop/db", "", "", List.of(), target, back),
                List.of(web, db),
                new Host(
                        "node01",
                        "weave",
                        links,
                        Set.of(GATEWAY),
                        Map.of(FAR_MAC, "vethwe-bridge"),
                        Map.of(FAR, FAR_MAC),
                        outside.isEmpty() ? hop("weave", destination) : outside,
                        refusal,
                        answers,
                        true,
                        flow,
                        hasDatapath),
                FirewallSimulator.of(new FakeRouteKernel(), rules),
                new NodeTrafficBlockFinder(FirewallSimulator.of(new FakeRouteKernel(), ""), 6783),
                new Agent(
                        Optional.empty(),
                        Optional.of(new Owner("00:00:00:00:00:02", "node02")),
                        Optional.of(new PathToPeer(
                                "node02",
                                address("172.17.0.12"),
                                OptionalInt.empty(),
                                Optional.empty(),
                                isConnected,
                                "fastdp",
                                false,
                                "eth0",
                                Optional.empty(),
                                Optional.empty())),
                        relays,
                        IsolatedSubnets.NONE),
                policies,
                direct);
    }

    private static List<String> devices(PredictedPath predicted) {
        return predicted.places().stream().map(CapturePoint::device).toList();
    }

    private String end() {
        TraceStep end = predicted().end().orElseThrow();
        return end.name() + " " + end.what();
    }

    private void dial(InetAddress address) {
        destination = address;
        first = hop("eth0", address);
    }

    @Test
    void podOfTheSameNodeIsReachedByTheBridge() {
        PredictedPath predicted = predicted();

        assertThat(devices(predicted)).containsExactly("eth0", "vethweplweb", "vethwepldb", "eth0");
        assertThat(predicted.arrives()).isEqualTo(Verdict.PASSES);
        assertThat(predicted.answered()).isEqualTo(Verdict.PASSES);
    }

    private void routeDirectly(boolean accepted) {
        direct = DirectRoute.by(new DirectRoute.Leg("eth0", accepted, false), 64);
    }

    @Test
    void directPacketLeavesThroughTheCardInsteadOfTheTunnel() {
        dial(FAR);
        routeDirectly(true);

        assertThat(devices(predicted())).containsExactly("eth0", "vethweplweb", "eth0");
        assertThat(predicted().answered()).isEqualTo(Verdict.PASSES);
    }

    @Test
    void packetInTheTunnelSaysWhy() {
        dial(FAR);
        direct = DirectRoute.tunnel("probes get no reply", 64);

        assertThat(devices(predicted())).contains("vethwe-bridge");
        assertThat(predicted().steps())
                .extracting(TraceStep::what)
                .contains("leaves it in the tunnel: probes get no reply");
    }

    @Test
    void directPacketArrivesThroughTheBridge() {
        routeDirectly(true);

        assertThat(devices(PredictedPath.ofArrival(context()))).containsExactly("eth0", "vethwepldb", "eth0");
    }

    @Test
    void directPacketOfAnUnknownSenderIsDropped() {
        routeDirectly(false);

        assertThat(PredictedPath.ofArrival(context()).end())
                .map(TraceStep::name)
                .contains("direct routing");
    }

    @Test
    void relayIsAStepWithItsOwnOverlay() {
        dial(FAR);
        MeshHop onward = new MeshHop(
                "00:00:00:00:00:02", "node02", address("203.0.113.2"), true, "sleeve", false, Optional.empty());
        relays = List.of(new Relay("00:00:00:00:00:03", "cloud", Optional.of(onward), Optional.empty()));

        assertThat(predicted().steps())
                .last()
                .extracting(TraceStep::what)
                .isEqualTo("cloud forwards it over sleeve to node02 at 203.0.113.2");
        assertThat(predicted().arrives()).isEqualTo(Verdict.PASSES);
    }

    @Test
    void relayWithoutARouteEndsThePath() {
        dial(FAR);
        relays = List.of(new Relay("00:00:00:00:00:03", "cloud", Optional.empty(), Optional.empty()));

        assertThat(end()).isEqualTo("relay cloud has no connection to node02");
    }

    @Test
    void relayThatDoesNotRespondLeavesTheArrivalOpen() {
        dial(FAR);
        relays = List.of(new Relay("00:00:00:00:00:03", "cloud", Optional.empty(), Optional.of("it runs Weave Net")));

        assertThat(predicted().arrives()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void podOfAnotherNodeIsReachedByItsFlow() {
        dial(FAR);
        hasDatapath = true;
        flow = Optional.of(new MatchingFlow("to node02", List.of("vxlan-6784")));

        PredictedPath predicted = predicted();

        assertThat(devices(predicted)).containsExactly("eth0", "vethweplweb", "vethwe-bridge", "eth0");
        assertThat(predicted.steps())
                .anyMatch(step -> step.counter().equals(Optional.of(Counter.flow("to node02", false))));
    }

    @Test
    void droppingFlowEndsThePath() {
        dial(FAR);
        hasDatapath = true;
        flow = Optional.of(new MatchingFlow("to node02", List.of()));

        assertThat(end()).isEqualTo("datapath a flow drops it");
    }

    @Test
    void nodeWithoutAConnectionIsNotReached() {
        dial(FAR);
        isConnected = false;

        assertThat(end()).isEqualTo("agent has no connection to node02");
    }

    @Test
    void addressThatNoNodeHasIsNotSentTo() {
        dial(address("10.40.0.7"));

        assertThat(end()).startsWith("eth0 no node has the address 10.40.0.7");
        assertThat(devices(predicted())).isEmpty();
    }

    @Test
    void policyEndsThePathAtTheNodeThatEnforcesIt() {
        policies = Policies.blocking(Optional.of("ingress: no rule matches"));

        assertThat(end()).isEqualTo("policies ingress: no rule matches");
        assertThat(devices(predicted())).containsExactly("eth0", "vethweplweb");
    }

    @Test
    void policiesWithoutAVerdictMakeThePathUncertain() {
        policies = Policies.withoutVerdict(Optional.of("no agent responds here"));

        assertThat(predicted().arrives()).isEqualTo(Verdict.UNKNOWN);
        assertThat(devices(predicted())).containsExactly("eth0", "vethweplweb", "vethwepldb", "eth0");
    }

    @Test
    void ruleOfThePacketFilterIsNamed() {
        rules = "*filter\n:FORWARD ACCEPT [0:0]\n-A FORWARD -d 10.32.0.2/32 -j DROP\nCOMMIT\n";

        assertThat(end()).isEqualTo("iptables refuses it: -A FORWARD -d 10.32.0.2/32 -j DROP");
    }

    @Test
    void podThatIsDownIsNotReached() {
        db = new ContainerDevice(
                db.identifier(), db.pod(), db.port(), db.namespace(), db.device(), db.mac(), false, db.addresses());
        first = Optional.of(new Hop("eth0", true, NEAR, Optional.of(db.mac()), Optional.empty()));

        assertThat(end()).isEqualTo("vethwepldb is down, or eth0 in the pod is");
    }

    @Test
    void podWithoutARouteBackDoesNotAnswer() {
        back = Optional.empty();

        assertThat(predicted().arrives()).isEqualTo(Verdict.PASSES);
        assertThat(predicted().answered()).isEqualTo(Verdict.STOPS);
        assertThat(end()).isEqualTo("shop/db has no route back to 10.32.0.1");
    }

    @Test
    void detachedPortEndsThePath() {
        links.set(3, link(5, "vethweplweb", 0));

        assertThat(end()).isEqualTo("vethweplweb is not a port of weave");
    }

    @Test
    void podWithoutARouteSendsNothing() {
        first = Optional.empty();

        assertThat(end()).isEqualTo("shop/web has no route to 10.32.0.2");
    }

    /** Connects to an external address, with the bridge's address as the gateway. */
    private void dialOutside() {
        destination = address("192.0.2.1");
        MacAddress bridge = links.get(1).mac();
        first = Optional.of(new Hop("eth0", true, GATEWAY, Optional.of(bridge), Optional.empty()));
        outside = hop("eth0", destination);
    }

    @Test
    void egressPolicyEndsThePathToAnExternalAddress() {
        dialOutside();
        policies = Policies.blocking(Optional.of("egress: denied by rule 1"));

        assertThat(end()).isEqualTo("policies egress: denied by rule 1");
    }

    @Test
    void hostThatRefusesToRouteEndsThePath() {
        dialOutside();
        refusal = Optional.of(new HostFault(HostFault.HOST, "does not forward", "sysctl", List.of()));

        assertThat(end()).isEqualTo("node01 does not forward");
        assertThat(predicted().arrives()).isEqualTo(Verdict.STOPS);
    }

    @Test
    void answerThatIsNotForwardedIsNamedWhereThePacketLeaves() {
        dialOutside();
        answers = Optional.of(new HostFault("eth0", "does not forward incoming packets", "sysctl", List.of()));

        assertThat(end()).isEqualTo("eth0 does not forward incoming packets");
        assertThat(predicted().arrives()).isEqualTo(Verdict.UNKNOWN);
        assertThat(predicted().answered()).isEqualTo(Verdict.STOPS);
    }

    @ParameterizedTest
    @EnumSource(names = {"ANSWER", "REFUSAL"})
    void packetThatArrivesOverAnotherPathIsBlamedOnNoRule(ProbeMatcher.Kind answer) {
        ObservedPath observed = new ObservedPath(
                List.of(
                        new ObservedPath.Observation(
                                new CapturePoint(CapturePoint.Site.DESTINATION, "eth0", false),
                                new ProbeMatcher.Found(
                                        ProbeMatcher.Kind.THERE, WEB, new InetSocketAddress(NEAR, 80), IcmpError.NONE),
                                Instant.EPOCH),
                        new ObservedPath.Observation(
                                new CapturePoint(CapturePoint.Site.SOURCE, "eth0", false),
                                new ProbeMatcher.Found(
                                        answer, NEAR, new InetSocketAddress(WEB, 61_000), IcmpError.NONE),
                                Instant.EPOCH)),
                Optional.empty());
        StepCounters none = new StepCounters(
                Map.of(), Map.of(), context().rules(), context().traffic());

        Trace trace = new Trace(
                "shop/db",
                context(),
                predicted(),
                observed,
                new StepCounters.Span(none, none),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                ProbeLosses.NONE,
                List.of());

        assertThat(new TraceFormatter(trace).text())
                .contains(answer == ProbeMatcher.Kind.ANSWER ? "is answered" : "or a firewall there rejects it")
                .contains("The node's configuration predicted another path")
                .doesNotContain("To do");
        JsonField json = RpcFormats.parse(new TraceFormatter(trace).json());
        assertThat(json.keys())
                .containsExactly(
                        "connection", "outcome", "summary", "agrees", "foretold", "steps", "sightings", "remarks");
        assertThat(json.get("foretold").string()).isLowerCase();
        assertThat(json.get("steps").list(JsonField::keys))
                .contains(List.of("name", "on", "there", "back", "verdict", "what"));
    }
}
