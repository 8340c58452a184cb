package io.fastdp.diagnostics.trace;

import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.diagnostics.host.BoundSocket;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.lookup.LocalInterface;
import io.fastdp.diagnostics.loss.CounterWatch;
import io.fastdp.diagnostics.loss.Loss;
import io.fastdp.diagnostics.loss.LossCause;
import io.fastdp.diagnostics.packetpath.FirewallSimulator;
import io.fastdp.diagnostics.packetpath.FirewallSimulator.Hook;
import io.fastdp.diagnostics.packetpath.SyntheticPacket;
import io.fastdp.diagnostics.trace.TraceContext.Target;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Compares this node's drop counters around a probe, and asks the destination container why it did not answer. For one thread. */
final class ProbeLossReader {
    /** A probe has a route, and is too small for fragments or any MTU. The sockets show more exactly whether its port is closed. */
    private static final Set<LossCause> UNRELATED =
            Set.of(LossCause.NO_ROUTE, LossCause.REASSEMBLY, LossCause.MTU_MISMATCH, LossCause.CLOSED_UDP_PORT);

    private final NetlinkKernel kernel;
    private final ContainerDirectory directory;
    private Optional<CounterWatch> watch = Optional.empty();
    private Optional<String> error = Optional.empty();

    /** Takes the first reading. */
    ProbeLossReader(NetlinkKernel kernel, ContainerDirectory directory, TraceContext context) {
        this.directory = directory;
        this.kernel = kernel;
        try {
            watch = Optional.of(new CounterWatch(
                    kernel,
                    Stream.concat(context.source().pod().stream(), context.destinationPods().stream())
                            .toList()));
        } catch (IOException e) {
            error = Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** @param context has the backend that a service has chosen */
    ProbeLosses read(TraceContext context, ObservedPath observed) {
        List<Loss> atDestination = new ArrayList<>();
        List<Loss> elsewhere = new ArrayList<>();
        Optional<ClosedPort> closed = Optional.empty();
        Target target = context.target();
        int protocol = context.question().protocol();
        try {
            for (Loss loss : watch.isPresent()
                    ? watch.get().losses(context.host().name(), pod -> nameOf(pod, context))
                    : List.<Loss>of()) {
                if (!UNRELATED.contains(loss.cause())
                        && loss.mayConcern(protocol, target.address().getPort())) {
                    (discardsProbe(loss, context) ? atDestination : elsewhere).add(loss);
                }
            }
            if (target.pod().isPresent() && !observed.has(ProbeMatcher.Kind.ANSWER)) {
                ContainerDevice pod = target.pod().get();
                if (observed.reachedTarget(context)) {
                    pod.call(() -> refusal(pod, context)).ifPresent(atDestination::add);
                }
                closed = protocol == IpProtocols.ICMP
                        ? closed
                        : ClosedPort.of(target.address(), pod.call(() -> BoundSocket.read(protocol)));
            }
        } catch (IOException e) {
            error = Optional.of(String.valueOf(e.getMessage()));
        }
        return new ProbeLosses(
                atDestination,
                elsewhere,
                closed,
                target.pod().map(LocalInterface::of).filter(directory::isPaused).map(any -> true),
                error.or(() ->
                        watch.flatMap(counters -> counters.notSeen().stream().findFirst())));
    }

    private static Optional<String> nameOf(ContainerDevice pod, TraceContext context) {
        Predicate<ContainerDevice> isSame = other -> other.namespace().equals(pod.namespace());
        if (context.target().pod().filter(isSame).isPresent()) {
            return Optional.of(context.target().name());
        }
        return context.source().pod().filter(isSame).map(_ -> context.source().name());
    }

    /** A counter does not say whose packet was lost, so the port or the route must show that it concerns the probe. */
    private static boolean discardsProbe(Loss loss, TraceContext context) {
        Target target = context.target();
        if (loss.nodeWide() || target.pod().isEmpty() || !loss.place().equals(target.name())) {
            return false;
        }
        return loss.cause() == LossCause.REVERSE_PATH
                ? !target.returnHop()
                        .map(TraceContext.Hop::device)
                        .equals(target.pod().map(ContainerDevice::device))
                : !loss.ports().isEmpty();
    }

    /** Evaluates the container's own firewall, in its namespace. */
    private Optional<Loss> refusal(ContainerDevice pod, TraceContext context) throws IOException {
        Target target = context.target();
        SyntheticPacket packet = context.question().to(target.address()).firstPacket(pod.device(), "", pod.addresses());
        return FirewallSimulator.read(kernel, context.question().version())
                .refusal(packet, Hook.INGRESS, Hook.PREROUTING, Hook.INPUT)
                .map(rule -> new Loss(
                        LossCause.FIREWALL_RULE, target.name(), rule.name().text(), List.of(), 1, false));
    }
}
