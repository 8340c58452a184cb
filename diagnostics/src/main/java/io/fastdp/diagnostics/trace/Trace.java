package io.fastdp.diagnostics.trace;

import com.google.common.net.InetAddresses;
import io.fastdp.diagnostics.loss.Loss;
import io.fastdp.diagnostics.report.FixedRangeReport;
import io.fastdp.diagnostics.report.GuestReport;
import io.fastdp.diagnostics.trace.CapturePoint.Site;
import io.fastdp.diagnostics.trace.ObservedPath.Observation;
import io.fastdp.diagnostics.trace.ProbeMatcher.IcmpError;
import io.fastdp.diagnostics.trace.ProbeMatcher.Kind;
import io.fastdp.diagnostics.trace.RemoteTrace.Row;
import io.fastdp.diagnostics.trace.StepCounters.Span;
import io.fastdp.diagnostics.trace.TraceStep.Verdict;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The result of {@code fastdp trace}: a packet's predicted path, compared with the path on which it was observed.
 * Immutable.
 *
 * @param destinationName the name of the requested destination
 * @param span the kernel's counters before and after the probe
 * @param remote the destination node's result, if the packet goes to another node
 * @param fixed the pods that have the source or the destination as their fixed address
 * @param guest the local ports and the last move of the destination, if it is a virtual machine
 * @param unreachableNode the destination's node, if it is not in the mesh
 * @param obstacles the faults before and after the network, in the order in which an application meets them
 */
public record Trace(
        String destinationName,
        TraceContext context,
        PredictedPath predicted,
        ObservedPath observed,
        Span span,
        Optional<RemoteTrace> remote,
        List<FixedRangeReport.Holder> fixed,
        Optional<GuestReport> guest,
        Optional<String> unreachableNode,
        ProbeLosses losses,
        List<Obstacle> obstacles) {

    Trace with(List<Obstacle> found) {
        return new Trace(
                destinationName,
                context,
                predicted,
                observed,
                span,
                remote,
                fixed,
                guest,
                unreachableNode,
                losses,
                found);
    }

    /** Returns the name of the container at which the probe arrives, or would. */
    String targetName() {
        String name = context.target().name();
        return InetAddresses.isInetAddress(name)
                ? remote.map(RemoteTrace::name).filter(it -> !it.isEmpty()).orElse(name)
                : name;
    }

    /** Returns the obstacle that an application meets first, unless it fails in the network before that. */
    Optional<Obstacle> firstObstacle() {
        return obstacles.stream().findFirst().filter(it -> it.stage() != Obstacle.Stage.PROGRAM || isReached());
    }

    /** Returns whether an application's connection would work. */
    public boolean connects() {
        return isReached() && outcome() != Outcome.REFUSED_BY_END && obstacles.isEmpty();
    }

    /** Returns the device through which the probe has left this host with a private address of another container network. */
    Optional<String> unmasqueradedOn() {
        boolean isOtherNetwork = context.source()
                .pod()
                .filter(pod -> !pod.addresses().contains(context.question().source()))
                .isPresent();
        if (!isOtherNetwork || outcome() != Outcome.LOST || observed.isMasqueraded(context.question())) {
            return Optional.empty();
        }
        return context.host()
                .hop()
                .map(TraceContext.Hop::device)
                .filter(device -> observed.isSeen(new CapturePoint(Site.NODE, device, true), Kind.THERE))
                .filter(device -> context.host().link(device).stream().noneMatch(link -> link.isOfKind("bridge")));
    }

    /** What happened to the probe. */
    public enum Outcome {
        ANSWERED,
        /** The probe arrived at a closed port. */
        REFUSED_BY_END,
        ARRIVED,
        /** A firewall rule rejected the probe with an ICMP error or a TCP reset. */
        REJECTED,
        LOST,
        /** The probe left for a destination that cannot be observed, and no reply is expected. */
        LEFT
    }

    /** Returns all steps, on both nodes. */
    List<Row> rows() {
        Stream<Row> near = predicted.steps().stream().map(step -> Row.of(step, observed, span));
        return Stream.concat(near, remote.stream().flatMap(remoteTrace -> remoteTrace.rows().stream()))
                .toList();
    }

    /** Returns the step at which the probe was predicted to stop. */
    Optional<TraceStep> end() {
        return rows().stream()
                .map(Row::step)
                .filter(step -> step.verdict() == Verdict.STOPS)
                .findFirst();
    }

    /** Returns what happened to the probe. */
    public Outcome outcome() {
        Optional<Observation> answer = reply();
        if (answer.isPresent()) {
            if (answer.get().kind() == Kind.ANSWER) {
                return Outcome.ANSWERED;
            }
            // The source's own kernel sends an ICMP error if neighbour resolution fails.
            if (answer.get().sender().equals(context.question().source()) || isUnresolvedBackend(answer.get())) {
                return Outcome.LOST;
            }
            return isFromDestination(answer.get()) ? Outcome.REFUSED_BY_END : Outcome.REJECTED;
        }
        if (hasArrived()) {
            return Outcome.ARRIVED;
        }
        boolean leaves = context.target().pod().isEmpty()
                && !context.question().expectsReply()
                && remote.filter(RemoteTrace::hasResult).isEmpty()
                && predicted.arrives() != Verdict.STOPS
                && !predicted.places().isEmpty()
                && observed.isSeen(predicted.places().getLast());
        return leaves ? Outcome.LEFT : Outcome.LOST;
    }

    /** NAT gives the node's error about a Service's backend the Service's address as its sender. */
    private boolean isUnresolvedBackend(Observation refusal) {
        return refusal.found().error() == IcmpError.HOST_UNREACHABLE
                && context.isForService()
                && !hasArrived()
                && !isStoppedByRule();
    }

    private boolean isStoppedByRule() {
        return end().flatMap(TraceStep::counter)
                .filter(StepCounters.Counter::isOfRules)
                .isPresent();
    }

    /** Returns whether the destination has sent a refusal, and not a firewall or router that may use the same address. */
    private boolean isFromDestination(Observation refusal) {
        InetAddress backend = context.target().ip();
        // An outside client gets all refusals from this node's address, so their origin shows only before NAT.
        boolean isTranslated = context.source().outside().isPresent() && context.isForService();
        boolean hasItsAddress = isTranslated
                ? observed.observations().stream()
                        .anyMatch(each ->
                                each.kind() == Kind.REFUSAL && each.sender().equals(backend))
                : refusal.sender().equals(context.question().destination())
                        || refusal.sender().equals(backend);
        IcmpError error = refusal.found().error();
        boolean isLikeClosedPort = error == IcmpError.NONE || error == IcmpError.PORT_UNREACHABLE;
        return hasItsAddress
                && !context.isForServiceWithoutEndpoints()
                && (hasArrived() || (context.target().pod().isEmpty() && isLikeClosedPort && !isStoppedByRule()));
    }

    private boolean hasArrived() {
        return observed.reachedTarget(context)
                || remote.filter(RemoteTrace::arrived).isPresent();
    }

    /** Returns the reply that the source received from the requested address, or an error about the probe. */
    private Optional<Observation> reply() {
        return observed.observations().stream()
                .filter(context.source()::receives)
                .filter(each -> each.kind() == Kind.REFUSAL
                        || (each.kind() == Kind.ANSWER
                                && each.sender().equals(context.question().destination())))
                .findFirst();
    }

    /** Returns whether the probe arrived and, unless it is UDP, a reply came back. */
    public boolean isReached() {
        return switch (outcome()) {
            case ANSWERED -> true;
            case REFUSED_BY_END -> discarded().isEmpty();
            case ARRIVED -> !context.question().expectsReply() && discarded().isEmpty();
            default -> false;
        };
    }

    /** Returns why the destination's own kernel discards a probe that has arrived. */
    Optional<Loss> discarded() {
        boolean hasArrived = outcome() == Outcome.ARRIVED || outcome() == Outcome.REFUSED_BY_END;
        return hasArrived ? losses.atDestination().stream().findFirst() : Optional.empty();
    }

    /** Returns where the destination listens instead. Its firewall may redirect the port, so the probe must be refused too. */
    Optional<ClosedPort> closedPort() {
        return outcome() == Outcome.REFUSED_BY_END ? losses.closedPort() : Optional.empty();
    }

    /** Returns the losses on the path that are not known to be the probe's. */
    List<Loss> otherLosses() {
        return Stream.concat(losses.atDestination().stream(), losses.elsewhere().stream())
                .filter(loss -> !discarded().equals(Optional.of(loss)))
                .toList();
    }

    /** The destination's node, if it has answered neither the probe nor the request, although the mesh still has it. */
    Optional<String> silentNode() {
        return outcome() == Outcome.LOST ? remote.filter(RemoteTrace::isLate).map(RemoteTrace::node) : Optional.empty();
    }

    /** Returns the likeliest of those losses, if no step explains why the probe or its reply was lost. */
    Optional<Loss> suspectedLoss() {
        boolean isExplained = isReached()
                || outcome() == Outcome.LEFT
                || discarded().isPresent()
                || (agrees() && end().isPresent())
                || unreachableNode.isPresent();
        return isExplained ? Optional.empty() : otherLosses().stream().findFirst();
    }

    /** Returns the round-trip time, or zero if there was no reply. */
    Duration roundTrip() {
        Optional<Instant> first = observed.observations().stream()
                .filter(each -> each.kind() == Kind.THERE)
                .map(Observation::time)
                .min(Comparator.naturalOrder());
        Optional<Observation> answer = reply();
        return first.isPresent() && answer.isPresent()
                ? Duration.between(first.get(), answer.get().time())
                : Duration.ZERO;
    }

    /** Returns whether the observation matches the prediction, at every capture point and in its outcome. */
    public boolean agrees() {
        boolean arrived = outcome() != Outcome.LOST && outcome() != Outcome.REJECTED;
        boolean answered = outcome() == Outcome.ANSWERED || outcome() == Outcome.REFUSED_BY_END;
        // If the destination node sent no result, its verdicts are unknown and match any outcome.
        boolean isOpen = predicted.arrives() != Verdict.STOPS && remote.isPresent();
        Verdict arrives = isOpen ? remote.get().arrives() : predicted.arrives();
        Verdict answers =
                isOpen && predicted.answered() != Verdict.STOPS ? remote.get().answered() : predicted.answered();
        return fits(arrives, arrived)
                && (!arrived || fits(answers, answered))
                && firstUnseen().isEmpty();
    }

    private static boolean fits(Verdict predicted, boolean happened) {
        return predicted == Verdict.UNKNOWN || (predicted == Verdict.PASSES) == happened;
    }

    /** Returns the first point at which the probe was expected but not seen. */
    Optional<CapturePoint> firstUnseen() {
        return rows().stream()
                .filter(row -> !row.probeSeen())
                .flatMap(row -> row.step().place().stream())
                .filter(place -> !isUnwatched(place))
                .findFirst();
    }

    /**
     * Encrypted packets are recognised by their node, which is known only once a Service has chosen a backend. If an outside
     * client's second probe has reached another backend than its first, neither has shown them.
     */
    private boolean isUnwatched(CapturePoint place) {
        return context.source().outside().isPresent()
                && remote.isEmpty()
                && place.outgoing()
                && context.agent()
                        .connection()
                        .filter(path -> path.encrypted() && path.device().equals(place.device()))
                        .isPresent();
    }
}
