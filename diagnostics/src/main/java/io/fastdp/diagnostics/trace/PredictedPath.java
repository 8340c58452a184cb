package io.fastdp.diagnostics.trace;

import static com.google.common.net.InetAddresses.toAddrString;

import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.diagnostics.packetpath.FirewallSimulator.Hook;
import io.fastdp.diagnostics.trace.CapturePoint.Site;
import io.fastdp.diagnostics.trace.StepCounters.Counter;
import io.fastdp.diagnostics.trace.TraceContext.Hop;
import io.fastdp.diagnostics.trace.TraceContext.Host;
import io.fastdp.diagnostics.trace.TraceContext.Source;
import io.fastdp.diagnostics.trace.TraceContext.Target;
import io.fastdp.diagnostics.trace.TraceStep.Verdict;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.Link;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/**
 * The path that {@code fastdp trace} expects a packet to take: the devices and rules that it passes, and where it
 * stops. The factory methods compute it from a {@link TraceContext}, a snapshot of the node's network state. Immutable.
 *
 * @param steps the steps in order
 * @param arrives whether the packet reaches the destination
 * @param answered whether a reply comes back; unknown if the application need not reply
 */
record PredictedPath(List<TraceStep> steps, Verdict arrives, Verdict answered) {
    PredictedPath {
        steps = List.copyOf(steps);
    }

    /** Predicts the path on the source's node. */
    static PredictedPath of(TraceContext context) {
        return new Predictor(context, Site.NODE).depart();
    }

    /** Predicts the path on the destination's node, for a packet that comes in on the context's connection. */
    static PredictedPath ofArrival(TraceContext context) {
        return new Predictor(context, Site.PEER).arrive();
    }

    /** Returns the points at which the packet should be seen. */
    List<CapturePoint> places() {
        return steps.stream().flatMap(step -> step.place().stream()).toList();
    }

    /** Returns whether any step is counted by a firewall rule. */
    boolean isCountedByRules() {
        return steps.stream().flatMap(step -> step.counter().stream()).anyMatch(Counter::isOfRules);
    }

    /** Returns the step at which the packet is dropped, if any. */
    Optional<TraceStep> end() {
        return steps.stream().filter(step -> step.verdict() == Verdict.STOPS).findFirst();
    }

    /** Follows the packet and records its steps. Each boolean method returns whether the packet continues. */
    private static final class Predictor {
        private final TraceContext context;
        private final Host host;
        private final Source source;
        private final Target target;
        private final InetAddress destination;
        private final PathBuilder path;
        private final OverlayPredictor overlay;
        private final FirewallDropPredictor filter;
        private final DirectRoutePredictor direct;

        Predictor(TraceContext context, Site here) {
            this.context = context;
            this.path = new PathBuilder(here);
            this.overlay = new OverlayPredictor(context, path);
            this.host = context.host();
            this.filter = new FirewallDropPredictor(context);
            this.direct = new DirectRoutePredictor(context, path, filter);
            this.source = context.source();
            this.target = context.target();
            this.destination = target.ip();
        }

        PredictedPath depart() {
            if (source.outside().isPresent()) {
                return result(fromOutside(source.outside().get().device().name()));
            }
            return result(source.pod().isPresent() ? fromPod(source.pod().get()) : fromHost());
        }

        PredictedPath arrive() {
            Optional<DirectRoute.Leg> leg = context.direct().leg();
            boolean received = leg.isPresent()
                    ? direct.receive(leg.get())
                    : overlay.receive(context.agent().connection().orElseThrow());
            return result(received && fromPeer());
        }

        private boolean fromPeer() {
            if (target.pod().isPresent()) {
                return hasPort(target.pod().get())
                        && path.passes(filter.beforeBridging())
                        && passesFilter()
                        && toPod(target.pod().get());
            }
            if (host.own().contains(destination)) {
                path.pass(host.bridge(), false, "to this host's network stack");
                return path.passes(filter.at(Hook.INPUT, host.bridge(), "", false));
            }
            Optional<MacAddress> guest =
                    context.destinationMac().filter(mac -> local(mac).isEmpty() && isOnOtherPort(mac));
            return guest.isPresent() ? switched(guest.get()) : noPod();
        }

        private boolean noPod() {
            return path.stop(
                    host.bridge(),
                    "no pod here has the address " + toAddrString(destination),
                    "'fastdp ps' on the nodes shows who has which address");
        }

        private PredictedPath result(boolean arrives) {
            boolean expectsReply = context.question().expectsReply();
            if (arrives
                    && expectsReply
                    && target.pod().isPresent()
                    && target.returnHop().filter(Hop::isRunning).isEmpty()) {
                path.loseReply(Optional.of(TraceStep.end(
                        target.name(),
                        "has no route back to "
                                + toAddrString(context.question().source()),
                        "add one there, or attach the pod again")));
            }
            return path.build(arrives, expectsReply);
        }

        private boolean fromPod(ContainerDevice pod) {
            // Isolation can also drop the neighbour solicitation or ARP request, so that the packet never leaves the
            // pod.
            boolean isSent = source.hop()
                    .filter(hop -> hop.device().equals(pod.device()))
                    .flatMap(Hop::mac)
                    .isPresent();
            if (!isSent && !isInSameNetwork()) {
                return false;
            }
            if (source.hop().isEmpty()) {
                return path.stop(
                        source.name(),
                        "has no route to " + toAddrString(context.question().destination()),
                        "'ip route' and 'ip -6 route' in the pod list its routes; attach it again, or give this host an address: fastdp expose");
            }
            Hop hop = source.hop().get();
            if (!hop.device().equals(pod.device())) {
                path.makeUncertain();
                path.pass(Site.SOURCE, hop.device(), true, "the route leads to a network other than fastdp's");
                return true;
            }
            if (!hop.isRunning()) {
                return path.stop(TraceStep.end(
                                hop.device(),
                                "is down, or the other end " + pod.port() + " is",
                                "set both up: ip link set dev " + pod.port() + " up")
                        .counted(Counter.of(new CapturePoint(Site.SOURCE, hop.device(), true))));
            }
            Optional<MacAddress> mac = hop.mac().or(() -> resolved(hop.address()));
            if (mac.isEmpty()) {
                return path.stop(DecisionSteps.unresolved(hop.device(), hop.address()));
            }
            path.pass(
                    Site.SOURCE,
                    hop.device(),
                    true,
                    hop.address().equals(context.question().destination())
                            ? "the destination is on the same network"
                            : "routed via " + toAddrString(hop.address()));
            path.pass(pod.port(), false, "port of " + host.bridge());
            Optional<Link> bridge = host.link(host.bridge());
            if (bridge.isEmpty() || !isOnBridge(pod)) {
                return path.stop(
                        pod.port(), "is not a port of " + host.bridge(), "attach the pod again: fastdp attach");
            }
            if (!bridge.get().isUp()) {
                return path.stop(host.bridge(), "is down", "ip link set " + host.bridge() + " up");
            }
            if (!isInSameNetwork() || !path.passes(filter.byPort(pod.port()))) {
                return false;
            }
            return mac.get().equals(bridge.get().mac()) ? byHost() : switched(mac.get());
        }

        private boolean isInSameNetwork() {
            IsolatedSubnets subnets = context.agent().isolation();
            if (subnets.range().isEmpty() || host.own().contains(destination)) {
                return true;
            }
            Optional<MacAddress> receiver = resolved(destination);
            Optional<Cidr> from = source.pod().flatMap(pod -> subnets.networkOf(pod.mac()));
            Optional<Cidr> to = receiver.flatMap(subnets::networkOf);
            return receiver.isEmpty() || from.equals(to) || path.stop(DecisionSteps.isolated(from, to));
        }

        /** Returns the MAC address that ARP or neighbour discovery would yield for an address. */
        private Optional<MacAddress> resolved(InetAddress address) {
            Optional<Link> bridge = host.link(host.bridge());
            if (host.own().contains(address) && bridge.isPresent()) {
                return bridge.map(Link::mac);
            }
            Optional<ContainerDevice> pod = context.pods().stream()
                    .filter(each -> each.addresses().contains(address))
                    .findFirst();
            return pod.isPresent()
                    ? pod.filter(ContainerDevice::isRunning).map(ContainerDevice::mac)
                    : Optional.ofNullable(host.neighbours().get(address));
        }

        private boolean fromHost() {
            String device = host.hop().map(Hop::device).orElse("");
            return isInSameNetwork()
                    && translate()
                    && path.passes(filter.at(Hook.OUTPUT, "", device, false))
                    && routed("", true);
        }

        private boolean fromOutside(String device) {
            path.pass(device, false, "from the client");
            if (!path.passes(filter.at(Hook.INGRESS, device, "", false))
                    || !path.passes(filter.at(Hook.PREROUTING, device, "", false))
                    || !translate()) {
                return false;
            }
            if (target.service().equals(IpvsServices.NAME)) {
                return routed("", false);
            }
            if (host.refusal().isPresent()) {
                return path.stop(DecisionSteps.unrouted(host, destination));
            }
            return host.own().contains(destination)
                    ? path.passes(filter.at(Hook.INPUT, device, "", false))
                    : routed(device, false);
        }

        /** Follows a packet that the bridge delivers to the host's IP stack. */
        private boolean byHost() {
            boolean staysOnBridge =
                    host.hop().filter(hop -> hop.device().equals(host.bridge())).isPresent();
            boolean isIpvs = target.service().equals(IpvsServices.NAME);
            boolean isBridged = staysOnBridge && host.filtersBridge() && !isIpvs && context.isForService();
            if (!isBridged) {
                path.pass(host.bridge(), false, "to this host's network stack");
            }
            boolean isHookDone = host.filtersBridge(); // the bridge has already run this hook
            if (!isHookDone && !path.passes(filter.at(Hook.PREROUTING, host.bridge(), "", false))) {
                return false;
            }
            if (!translate()) {
                return false;
            }
            if (isIpvs) {
                return routed("", false);
            }
            if (host.own().contains(destination)) {
                return egressPolicies() && path.passes(filter.at(Hook.INPUT, host.bridge(), "", false));
            }
            if (host.refusal().isPresent()) {
                return path.stop(DecisionSteps.unrouted(host, destination));
            }
            return isBridged ? passesFilter() && toMac() : routed(host.bridge(), false);
        }

        /** Applies service translation. */
        private boolean translate() {
            if (context.isForServiceWithoutEndpoints()) {
                return path.stop(DecisionSteps.noEndpoints(
                        target.service(), source.outside().isPresent()));
            }
            if (context.isForService()) {
                path.add(DecisionSteps.translated(target, context.question()));
            }
            return true;
        }

        /**
         * Follows a packet that this host routes.
         *
         * @param in the input device; blank if the host itself sends the packet
         * @param isOwn whether a local process sends the packet, which network policies always allow
         */
        private boolean routed(String in, boolean isOwn) {
            if (host.own().contains(destination)) {
                return true;
            }
            if (host.hop().isEmpty()) {
                return path.stop(DecisionSteps.unrouted(host, destination));
            }
            Hop hop = host.hop().get();
            boolean stays = hop.device().equals(host.bridge());
            if (!(stays ? policies(isOwn) : isOwn || egressPolicies())) {
                return false;
            }
            if (!path.passes(
                    in.isEmpty()
                            ? filter.at(Hook.POSTROUTING, in, hop.device(), false)
                            : filter.forwarded(in, hop.device(), false))) {
                return false;
            }
            if (!path.passes(filter.at(Hook.EGRESS, in, hop.device(), false))) {
                return false;
            }
            if (!stays) {
                path.pass(
                        hop.device(),
                        true,
                        (source.outside().isPresent() ? "to " : "leaves the pod network for ")
                                + toAddrString(hop.address()));
                path.makeUncertain();
                path.loseReply(host.replyFault()
                        .map(fault -> DecisionSteps.fault(host, fault))
                        .or(() -> source.pod().isPresent() ? filter.ofReply(hop) : Optional.empty()));
                return true;
            }
            if (hop.mac().or(() -> resolved(hop.address())).isEmpty()) {
                return path.stop(DecisionSteps.unresolved(host.bridge(), hop.address()));
            }
            path.pass(
                    host.bridge(),
                    true,
                    source.outside().isPresent() ? "to the pod network" : "back to the pod network");
            return toMac();
        }

        private boolean toMac() {
            Optional<MacAddress> mac = host.hop().flatMap(Hop::mac).or(() -> resolved(destination));
            if (mac.isEmpty()) {
                return path.stop(
                        host.bridge(),
                        "no node has the address " + toAddrString(destination),
                        "'fastdp ps' on the other nodes shows who has which address");
            }
            return delivered(mac.get());
        }

        private boolean switched(MacAddress mac) {
            // The bridge checks the output port before it calls the firewall.
            return local(mac).map(this::hasPort).orElse(true) && passesFilter() && delivered(mac);
        }

        /** Applies the filters that see bridged packets. */
        private boolean passesFilter() {
            // Network policies are evaluated first.
            return policies(false) && path.passes(filter.acrossBridge());
        }

        /** For a packet that leaves the pod network, the policies are a step only if they may block it. */
        private boolean egressPolicies() {
            boolean mayBlock = context.policies().blockedHere().isPresent()
                    || context.policies().failure().isPresent();
            return !mayBlock || policies(false);
        }

        private boolean policies(boolean own) {
            if (own) {
                return true;
            }
            if (!context.policies().known()) {
                return path.passes(context.policies().failure().map(DecisionSteps::policiesUnknown));
            }
            Optional<String> blocked = context.policies().blockedHere();
            path.add(
                    blocked.isPresent()
                            ? DecisionSteps.blocked(blocked.get()).counted(Counter.POLICIES)
                            : DecisionSteps.allowed(context.policies().summary()));
            return blocked.isEmpty();
        }

        private boolean delivered(MacAddress mac) {
            Optional<ContainerDevice> pod = local(mac);
            if (pod.isPresent()) {
                return hasPort(pod.get()) && toPod(pod.get());
            }
            if (isOnOtherPort(mac)) {
                path.pass(portOf(mac), true, "the bridge has " + mac + " there");
                path.makeUncertain();
                return true;
            }
            direct.explainTunnel();
            Optional<DirectRoute.Leg> leg = context.direct().leg();
            return leg.isPresent() ? direct.send(leg.get()) : overlay.send(host.portTo(mac));
        }

        /** Whether the bridge has a MAC address on a port that does not lead to other nodes. */
        private boolean isOnOtherPort(MacAddress mac) {
            return !portOf(mac).equals(host.portTo(mac))
                    && host.link(DeviceNames.ROUTER_PORT).isPresent();
        }

        private String portOf(MacAddress mac) {
            return host.ports().getOrDefault(mac, DeviceNames.ROUTER_PORT);
        }

        private Optional<ContainerDevice> local(MacAddress mac) {
            return context.pods().stream()
                    .filter(each -> each.mac().equals(mac))
                    .findFirst();
        }

        private boolean isOnBridge(ContainerDevice pod) {
            return host.link(pod.port())
                    .flatMap(Link::master)
                    .equals(host.link(host.bridge()).map(Link::index));
        }

        private boolean hasPort(ContainerDevice pod) {
            boolean isPort = isOnBridge(pod);
            if (!pod.isRunning() || !isPort) {
                String what =
                        isPort ? "is down, or " + pod.device() + " in the pod is" : "is not a port of " + host.bridge();
                String toDo = isPort ? "ip link set dev " + pod.port() + " up" : "attach the pod again: fastdp attach";
                return path.stop(
                        TraceStep.end(pod.port(), what, toDo).counted(Counter.of(path.place(pod.port(), true))));
            }
            return true;
        }

        private boolean toPod(ContainerDevice pod) {
            path.pass(pod.port(), true, "port of " + target.name());
            // A pod can reach itself through a service.
            boolean isSource = source.pod().equals(Optional.of(pod));
            path.pass(isSource ? Site.SOURCE : Site.DESTINATION, pod.device(), false, "arrives");
            return true;
        }
    }
}
