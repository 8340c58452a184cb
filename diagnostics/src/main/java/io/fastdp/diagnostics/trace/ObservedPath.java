package io.fastdp.diagnostics.trace;

import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.diagnostics.trace.CapturePoint.Site;
import io.fastdp.diagnostics.trace.ProbeMatcher.Found;
import io.fastdp.diagnostics.trace.ProbeMatcher.Kind;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.packet.ProbePacket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The points at which {@code fastdp trace} actually captured its probe packet and the reply. Immutable.
 *
 * @param observations the observations in time order
 * @param sendError the error, if the kernel refused to send the probe
 */
record ObservedPath(List<Observation> observations, Optional<String> sendError) {

    /** The interval at which the probe is resent, since the other node may not be capturing yet. */
    private static final Duration RESEND_INTERVAL = Duration.ofMillis(300);
    /** How long to keep capturing after a UDP probe has arrived, since the application need not reply. */
    static final Duration LINGER = Duration.ofMillis(100);

    ObservedPath {
        observations = List.copyOf(observations);
    }

    /** One observation of a packet at a capture point. */
    record Observation(CapturePoint place, Found found, Instant time) {
        Kind kind() {
            return found.kind();
        }

        boolean isEncrypted() {
            return kind() == Kind.SEALED || kind() == Kind.UNSEALED;
        }

        InetAddress sender() {
            return found.sender();
        }
    }

    /**
     * Sends the probe from the source, repeatedly if necessary, and captures it. Returns when the other node has
     * responded and either the result is clear or the timeout has passed.
     *
     * @param isOver whether the request to the other node has completed
     */
    static ObservedPath send(
            NetlinkKernel kernel, TraceContext context, ProbePacket probe, Duration timeout, BooleanSupplier isOver)
            throws IOException {
        Optional<InetAddress> encryptedPeer = context.agent()
                .connection()
                .filter(TraceContext.PathToPeer::encrypted)
                .map(TraceContext.PathToPeer::address);
        ProbeMatcher matcher =
                new ProbeMatcher(probe, encryptedPeer, context.traffic().meshPort());
        try (ProbeCapture watch = new ProbeCapture(kernel, matcher)) {
            watch.open(Site.NODE, Optional.empty());
            Optional<ContainerDevice> source = context.source().pod();
            if (source.isPresent()) {
                watch.open(Site.SOURCE, source);
            }
            for (ContainerDevice end : context.destinationPods()) {
                if (!source.equals(Optional.of(end))) {
                    watch.open(Site.DESTINATION, Optional.of(end));
                }
            }
            Predicate<List<Observation>> areOthersDone =
                    found -> isOver.getAsBoolean() || choseOtherBackend(context, found);
            long start = System.nanoTime();
            List<Observation> seen = new ArrayList<>();
            Optional<String> unsent;
            do {
                unsent = send(context.source(), probe, context.direct().ttl());
                watch.add(
                        seen,
                        unsent.isPresent() ? Duration.ZERO : RESEND_INTERVAL,
                        found -> areOthersDone.test(found) && isOver(context, found));
            } while (unsent.isEmpty()
                    && !(areOthersDone.test(seen)
                            && (isOver(context, seen) || System.nanoTime() - start > timeout.toNanos())));
            return new ObservedPath(seen, unsent);
        }
    }

    /**
     * Returns whether the probe was seen at a point. On an encrypted path, any encrypted packet in that direction
     * counts.
     */
    boolean isSeen(CapturePoint place) {
        return isSeen(place, Kind.THERE)
                || (mayBeEncrypted(place) && isSeen(place, place.outgoing() ? Kind.SEALED : Kind.UNSEALED));
    }

    /** Returns this path with the encrypted packets of a later capture in place of its own. */
    ObservedPath withEncryptedOf(ObservedPath later) {
        return new ObservedPath(
                Stream.concat(
                                observations.stream().filter(each -> !each.isEncrypted()),
                                later.observations.stream().filter(Observation::isEncrypted))
                        .toList(),
                sendError);
    }

    /** Returns whether the reply was seen at a point, in the opposite direction. */
    boolean isReplySeen(CapturePoint place) {
        CapturePoint back = place.reversed();
        return isSeen(back, Kind.ANSWER)
                || isSeen(back, Kind.REFUSAL)
                || (mayBeEncrypted(place) && isSeen(back, back.outgoing() ? Kind.SEALED : Kind.UNSEALED));
    }

    /** A probe enters its first node in clear, even on the device that also carries the tunnels. */
    private static boolean mayBeEncrypted(CapturePoint place) {
        return place.site() != Site.NODE || place.outgoing();
    }

    /** Returns the host's device on which a reply arrived that never reached the source pod. */
    Optional<String> lostReplyDevice() {
        if (observations.stream().anyMatch(each -> each.place().site() == Site.SOURCE && each.kind() == Kind.ANSWER)) {
            return Optional.empty();
        }
        return observations.stream()
                .filter(each -> each.kind() == Kind.ANSWER)
                .map(Observation::place)
                .filter(place -> place.site() == Site.NODE && !place.outgoing())
                .map(CapturePoint::device)
                .findFirst();
    }

    /** Returns whether the host gave the probe another source address. */
    boolean isMasqueraded(TracedConnection question) {
        return observations.stream()
                .anyMatch(each -> each.kind() == Kind.THERE && !each.sender().equals(question.source()));
    }

    boolean isSeen(CapturePoint place, Kind kind) {
        return observations.stream().anyMatch(each -> each.place().equals(place) && each.kind() == kind);
    }

    /** Returns the backend to which a service sent the probe, or empty if no translation was seen. */
    Optional<InetSocketAddress> translated(TracedConnection question) {
        return translated(question, observations);
    }

    private static Optional<InetSocketAddress> translated(TracedConnection question, List<Observation> seen) {
        return seen.stream()
                .filter(each -> each.kind() == Kind.THERE)
                .map(each -> each.found().receiver())
                .filter(receiver -> !receiver.getAddress().equals(question.destination()))
                .reduce((earlier, last) -> last);
    }

    boolean has(Kind kind) {
        return observations.stream().anyMatch(each -> each.kind() == kind);
    }

    /** Returns how many copies of the probe this node can have dropped; empty if it saw none. */
    Optional<Long> lostCopies() {
        if (has(Kind.ANSWER) && lostReplyDevice().isEmpty()) {
            return Optional.of(0L);
        }
        return observations.stream()
                .filter(each -> each.kind() == Kind.THERE)
                .collect(Collectors.groupingBy(Observation::place, Collectors.counting()))
                .values()
                .stream()
                .max(Long::compare);
    }

    /** Returns whether the probe itself arrived on any device of a site. */
    boolean reached(Site site) {
        return observations.stream()
                .anyMatch(each -> each.place().site() == site && !each.place().outgoing() && each.kind() == Kind.THERE);
    }

    /**
     * Returns whether the probe arrived in the local pod for which it was meant, which is the source if a Service leads back
     * there. Other pods do not count: a bridge floods a frame for an unknown MAC address, in hairpin mode even to its sender.
     */
    boolean reachedTarget(TraceContext context) {
        Optional<ContainerDevice> target = context.target().pod();
        return target.isPresent() && reached(target.equals(context.source().pod()) ? Site.SOURCE : Site.DESTINATION);
    }

    private static Optional<String> send(TraceContext.Source source, ProbePacket probe, int ttl) throws IOException {
        if (source.outside().isPresent()) {
            source.outside().get().inject(probe);
            return Optional.empty();
        }
        try {
            if (source.pod().isEmpty()) {
                probe.send();
                return Optional.empty();
            }
            return source.pod().get().call(() -> {
                probe.sendBound(ttl);
                return Optional.empty();
            });
        } catch (NetlinkException e) {
            return Optional.of(e.errno().toString());
        }
    }

    /** Returns whether a service has chosen a different backend than the one that the other node was asked about. */
    private static boolean choseOtherBackend(TraceContext context, List<Observation> seen) {
        return translated(context.question(), seen)
                .filter(backend -> !backend.equals(context.target().address()))
                .isPresent();
    }

    /** Returns whether no further packets are expected. */
    private static boolean isOver(TraceContext context, List<Observation> seen) {
        boolean answered = seen.stream()
                .anyMatch(each ->
                        context.source().receives(each) && (each.kind() == Kind.ANSWER || each.kind() == Kind.REFUSAL));
        boolean arrived = !context.question().expectsReply()
                && seen.stream()
                        .anyMatch(each -> each.place().site() == Site.DESTINATION
                                && each.time().isBefore(Instant.now().minus(LINGER)));
        return answered || arrived;
    }
}
