package io.fastdp.diagnostics.trace;

import static com.google.common.net.InetAddresses.toAddrString;

import io.fastdp.diagnostics.trace.CapturePoint.Site;
import io.fastdp.diagnostics.trace.ObservedPath.Observation;
import io.fastdp.diagnostics.trace.ProbeMatcher.Kind;
import io.fastdp.diagnostics.trace.TraceContext.Hop;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.bpf.FrameInjector;
import io.fastdp.netlink.packet.ProbePacket;
import io.fastdp.netlink.route.Link;
import java.net.InetAddress;
import java.util.Optional;

/**
 * A client outside the cluster that connects to a NodePort, a published port or a load balancer's address. Its probe is
 * injected on the device through which this host reaches it, so the probe passes the same hooks as its packets. The reply
 * really leaves for the client, which has no such connection and discards it. Immutable.
 *
 * @param hop this host's next hop towards the client
 */
record OutsideClient(InetAddress address, Link device, Hop hop) {
    /** The sender of the frame if the next hop has not been resolved. Only a bridge would look at it. */
    private static final MacAddress ANY_SENDER = MacAddress.parse("02:00:00:00:00:01");

    void inject(ProbePacket probe) throws CannotTraceException {
        try {
            FrameInjector.receive(device.index(), probe.frame(hop.mac().orElse(ANY_SENDER), device.mac()));
        } catch (NetlinkException e) {
            throw new CannotTraceException(
                    "the kernel does not let a probe enter on " + device.name() + ": " + e.errno()
                            + ". That needs Linux 5.18, and live test runs of XDP programs. Instead, run 'fastdp drops CONTAINER' while the client connects");
        }
    }

    /** Whether the observation is of a packet that leaves this host for the client. */
    boolean receives(Observation seen) {
        return seen.place().site() == Site.NODE
                && seen.place().outgoing()
                && seen.found().receiver().getAddress().equals(address);
    }

    /** Says which part of the client's way the probe does not test. */
    String notSeen() {
        return "The probe starts at " + device.name() + ", so the way from " + toAddrString(address)
                + " to this node, such as a cloud's firewall or a load balancer, is not seen.";
    }

    /** Returns what stops the client on this host, besides the steps of the path. */
    Optional<Obstacle> obstacle(Trace trace, Optional<Hop> afterwards) {
        TraceContext context = trace.context();
        boolean isForHost = !context.isForService();
        if (isForHost && trace.outcome() == Trace.Outcome.REFUSED_BY_END) {
            return Optional.of(new Obstacle(
                    Obstacle.Stage.SERVICE,
                    "no rule of this node forwards " + context.question().portText()
                            + " to a container, and no program listens there",
                    context.isKubernetes()
                            ? "compare the port with the Service's nodePort, and check that kube-proxy runs on this node"
                            : "publish the port; if 'docker ps' shows it, compare its host address with this one"));
        }
        // Without the next hop's MAC address, the kernel queues the reply, and no capture sees it leave.
        boolean hasReply =
                trace.observed().has(Kind.ANSWER) || (isForHost && trace.end().isEmpty());
        if (trace.isReached() || !hasReply || afterwards.flatMap(Hop::mac).isPresent()) {
            return Optional.empty();
        }
        return Optional.of(new Obstacle(
                Obstacle.Stage.SOURCE,
                "the reply cannot leave, because " + toAddrString(hop.address()) + " does not answer on "
                        + device.name(),
                "give the address of a client that is running, and check this host's route to it"));
    }
}
