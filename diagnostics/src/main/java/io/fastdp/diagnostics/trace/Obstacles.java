package io.fastdp.diagnostics.trace;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.diagnostics.packetpath.FirewallSimulator;
import io.fastdp.diagnostics.packetpath.FirewallSimulator.Hook;
import io.fastdp.diagnostics.packetpath.SyntheticPacket;
import io.fastdp.diagnostics.report.PolicyExplanation;
import io.fastdp.diagnostics.trace.Obstacle.Stage;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds what stops an application in its own container, at its Service, or at the listening program, once the probe has been observed. Stateless. */
final class Obstacles {
    private Obstacles() {}

    static List<Obstacle> of(NameStep.Result lookup, Trace trace, TraceContextReader reader, NetlinkKernel kernel)
            throws IOException {
        AgentQueries agent = reader.agent();
        TraceContext context = trace.context();
        InetAddress backend = context.target().ip();
        String name = trace.targetName();
        // The agent's DNS server hides the names of other networks, so a failed lookup is only a symptom of the
        // isolation.
        boolean isIsolated = trace.end()
                .filter(step -> step.name().equals(DecisionSteps.ISOLATION))
                .isPresent();
        List<Obstacle> found = new ArrayList<>();
        if (!isIsolated) {
            lookup.obstacle().ifPresent(found::add);
        }
        if (!trace.isReached() && context.source().pod().isPresent()) {
            atSource(trace, context.source().pod().get(), kernel).ifPresent(found::add);
        }
        Optional<OutsideClient> outside = context.source().outside();
        if (outside.isPresent()) {
            Optional<OutsideClient> afterwards =
                    reader.outsideClient(outside.get().address());
            outside.get().obstacle(trace, afterwards.map(OutsideClient::hop)).ifPresent(found::add);
        }
        boolean isTranslated = context.isForService() && !context.isForServiceWithoutEndpoints();
        Optional<PolicyExplanation.End> holder = isTranslated && trace.outcome() != Trace.Outcome.ANSWERED
                ? agent.holderOf(context.question().source(), backend)
                : Optional.empty();
        Optional<String> pod = holder.flatMap(PolicyExplanation.End::pod);
        if (pod.isPresent() && context.host().own().contains(backend)) {
            found.add(new Obstacle(
                    Stage.SERVICE,
                    "this host itself has the address " + InetAddresses.toAddrString(backend) + " of " + pod.get()
                            + ", so it keeps the packets",
                    "find it with 'ip address', and remove it or move the pod to another address"));
        } else if (!trace.isReached()
                && pod.isEmpty()
                && holder.filter(it -> it.node().isEmpty()).isPresent()) {
            found.add(
                    new Obstacle(
                            Stage.SERVICE,
                            "this node's rules for the Service lead to " + InetAddresses.toAddrString(backend)
                                    + ", which no pod has",
                            "check that kube-proxy runs on this node and reaches the API server, because its rules are outdated"));
        }
        if (trace.outcome() == Trace.Outcome.LOST || trace.outcome() == Trace.Outcome.REJECTED) {
            trace.losses().closedPort().ifPresent(port -> {
                boolean isWrongTarget = isTranslated
                        && !port.ports().isEmpty()
                        && port.addresses().isEmpty();
                Stage stage = isWrongTarget ? Stage.SERVICE : Stage.PROGRAM;
                found.add(new Obstacle(stage, port.what(name, context), port.remedy(context)));
            });
        }
        if (trace.losses().paused().isPresent()) {
            found.add(new Obstacle(
                    Stage.PROGRAM,
                    name + " is paused, so only its kernel answers",
                    "run 'docker unpause " + name + "' on its host"));
        }
        return found;
    }

    /** The prediction covers this host, but not the container's own firewall, nor whether its next hop answers. */
    private static Optional<Obstacle> atSource(Trace trace, ContainerDevice pod, NetlinkKernel kernel)
            throws IOException {
        TraceContext context = trace.context();
        TracedConnection question = context.question();
        String name = context.source().name();
        Optional<TraceContext.Hop> route = HostReader.hop(pod, Optional.of(question.source()), question.destination());
        if (route.isEmpty()) {
            return Optional.empty();
        }
        TraceContext.Hop hop = route.get();
        if (context.isForService()
                && context.policies().known()
                && !hop.device().equals(pod.device())) {
            return Optional.of(new Obstacle(
                    Stage.SOURCE,
                    name + " routes it through " + hop.device()
                            + ", but only its node translates the addresses of Services",
                    "route the Service range through " + pod.device()));
        }
        CapturePoint exit = new CapturePoint(CapturePoint.Site.SOURCE, hop.device(), true);
        if (trace.observed().isSeen(exit)) {
            return Optional.empty();
        }
        SyntheticPacket packet = question.firstPacket("", hop.device(), pod.addresses());
        Optional<Obstacle> refusal = pod.call(() -> FirewallSimulator.read(kernel, question.version())
                .refusal(packet, Hook.OUTPUT, Hook.POSTROUTING, Hook.EGRESS)
                .map(rule -> new Obstacle(
                        Stage.SOURCE,
                        "the firewall inside " + name + " refuses it: "
                                + rule.name().text(),
                        "change that rule, which a sidecar such as a VPN client may have added")));
        if (refusal.isPresent()
                || hop.mac().isPresent()
                || !trace.predicted().places().contains(exit)
                || hop.address().equals(question.destination())) {
            return refusal;
        }
        return Optional.of(
                new Obstacle(
                        Stage.SOURCE,
                        "the gateway of " + name + ", " + InetAddresses.toAddrString(hop.address()) + " on "
                                + hop.device() + ", does not answer "
                                + (question.version() == IpVersion.IPV6 ? "neighbour discovery" : "ARP"),
                        "check that the gateway has that address, and that neither its firewall nor arp_ignore suppresses the answer"));
    }
}
