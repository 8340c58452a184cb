package io.fastdp.diagnostics.trace;

import com.google.common.net.InetAddresses;
import io.fastdp.diagnostics.packetpath.FirewallRuleDescription;
import io.fastdp.diagnostics.packetpath.FirewallSimulator.Refusal;
import io.fastdp.diagnostics.packetpath.HostFault;
import io.fastdp.diagnostics.trace.StepCounters.Counter;
import io.fastdp.diagnostics.trace.TraceContext.Host;
import io.fastdp.diagnostics.trace.TraceContext.Target;
import io.fastdp.diagnostics.trace.TraceStep.Verdict;
import io.fastdp.ipam.address.Cidr;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Function;

/**
 * Factory methods for the decision steps in the output of {@code fastdp trace}. The output lists a packet's path as a
 * series of {@link TraceStep}s. At a decision step, a route, firewall rule, Kubernetes service or network policy
 * decides what happens to the packet. If the kernel counts the packets affected by that decision, the step names the
 * counter. Pure.
 */
final class DecisionSteps {
    static final String ISOLATION = "isolation";

    private static final String POLICIES = "policies";

    private DecisionSteps() {}

    /** The host does not route the packet. */
    static TraceStep unrouted(Host host, InetAddress destination) {
        return host.refusal()
                .map(fault -> fault(host, fault))
                .orElseGet(() -> TraceStep.end(
                        host.name(),
                        "has no route to " + InetAddresses.toAddrString(destination),
                        "'ip rule' and 'ip route' show why"));
    }

    /** Neighbour resolution fails on a device, because nobody has the next hop's address. */
    static TraceStep unresolved(String device, InetAddress nextHop) {
        return TraceStep.end(
                device,
                "no node has the address " + InetAddresses.toAddrString(nextHop) + ", so nothing is sent",
                "'fastdp ps' on the other nodes shows who has which address");
    }

    /** A fault of the host blocks the packet or its reply. */
    static TraceStep fault(Host host, HostFault fault) {
        String name = fault.name().equals(HostFault.HOST) ? host.name() : fault.name();
        return TraceStep.end(name, fault.what(), fault.toDo());
    }

    /** A service forwards the packet to a backend. */
    static TraceStep translated(Target target, TracedConnection question) {
        int backends = target.backends().size();
        String others = backends > 1 ? ", one of " + backends : "";
        String port = question.portText(target.address().getPort());
        return TraceStep.decision(
                        target.service(), Verdict.PASSES, "forwards it to " + target.name() + ", port " + port + others)
                .counted(
                        target.service().equals(IpvsServices.NAME) ? Counter.IPVS : Counter.rule(target.rule(), false));
    }

    /** The service has no endpoints, or none that the client may use. */
    static TraceStep noEndpoints(String service, boolean isFromOutside) {
        return TraceStep.end(
                service,
                "has no pod for that service",
                "compare the Service's selector with the pods' labels, and check that a matching pod is ready"
                        + (isFromOutside ? "; with externalTrafficPolicy Local, it must run on this node" : ""));
    }

    /**
     * A firewall rule drops or rejects the packet, or may do so if it is unknown whether the rule matches.
     *
     * @param toAccept the device or address whose traffic the firewall should accept
     */
    static TraceStep refused(Refusal refusal, String toAccept) {
        FirewallRuleDescription name = refusal.name();
        TraceStep step = refusal.isCertain()
                ? TraceStep.end(name.program(), "refuses it: " + name.text(), refusal.toDo(toAccept))
                : TraceStep.decision(name.program(), Verdict.UNKNOWN, "may refuse it: " + name.text());
        return step.counted(Counter.rule(refusal.key(), true));
    }

    /** Network policies allow the packet. */
    static TraceStep allowed(String why) {
        return TraceStep.decision(POLICIES, Verdict.PASSES, why);
    }

    /** Network policies may drop the packet, but the agent has given no verdict. */
    static TraceStep policiesUnknown(String why) {
        return TraceStep.decision(POLICIES, Verdict.UNKNOWN, "may refuse it: " + why)
                .counted(Counter.POLICIES);
    }

    /** Network policies drop the packet, on either node. */
    static TraceStep blocked(String why) {
        return TraceStep.end(POLICIES, why, "'fastdp policy explain' shows the rule that comes closest to allowing it");
    }

    /** Network policies drop the packet on the destination's node; empty if they allow it. */
    static Optional<TraceStep> blockedThere(TraceContext context) {
        return context.policies()
                .blockedThere()
                .map(why -> blocked("on " + context.agent().ownerName() + ": " + why));
    }

    /** A firewall rule drops the traffic between nodes. */
    static TraceStep underlayBlocked(Refusal rule, int meshPort) {
        return TraceStep.end(
                        "firewall",
                        "drops traffic between nodes: " + rule.name().text(),
                        "let it accept TCP and UDP " + meshPort + ", UDP " + (meshPort + 1) + " and ESP between nodes")
                .counted(Counter.firewall(rule.key()));
    }

    /** Either end may be outside all isolated networks. */
    static TraceStep isolated(Optional<Cidr> from, Optional<Cidr> to) {
        Function<Optional<Cidr>, String> name =
                network -> network.map(it -> "the isolated network " + it).orElse("the default network");
        return TraceStep.end(
                ISOLATION,
                "separates the source in " + name.apply(from) + " from the destination in " + name.apply(to),
                "connect both to one network; recreate a container that is older than the flag");
    }
}
