package io.fastdp.diagnostics.trace;

import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.diagnostics.trace.CapturePoint.Site;
import io.fastdp.diagnostics.trace.ObservedPath.Observation;
import io.fastdp.diagnostics.trace.ProbeMatcher.Found;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.packet.PacketPoll;
import io.fastdp.netlink.packet.PacketTap;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Captures the probe packet of {@code fastdp trace}, and its reply, on all devices of several network namespaces.
 * Confined to one thread.
 */
final class ProbeCapture implements Closeable {
    /** The snap length. The mark is near the start of a packet. */
    private static final int SNAP = 256;

    private static final int BUFFER = 1 << 18;
    private static final int STEP_MILLIS = 20;

    private final NetlinkKernel kernel;
    private final ProbeMatcher matcher;
    private final List<SiteTap> taps = new ArrayList<>();

    /** A site has several taps if the destination is a service with several local pods. */
    private record SiteTap(Site site, NamespaceTap tap) {}

    ProbeCapture(NetlinkKernel kernel, ProbeMatcher matcher) {
        this.kernel = kernel;
        this.matcher = matcher;
    }

    /**
     * Starts capturing in a network namespace.
     *
     * @param pod the pod whose namespace it is; empty for this host
     */
    void open(Site site, Optional<ContainerDevice> pod) throws IOException {
        taps.add(new SiteTap(site, NamespaceTap.open(kernel, pod, matcher.filter(), SNAP, BUFFER)));
    }

    /** Adds the packets that are already buffered and those that arrive from now on, in time order. */
    void add(List<Observation> seen, Duration timeout, Predicate<List<Observation>> isOver) throws IOException {
        long start = System.nanoTime();
        try (PacketPoll poll =
                PacketPoll.open(taps.stream().map(each -> each.tap().socket()).toArray(PacketTap[]::new))) {
            do {
                poll.await(STEP_MILLIS);
                receive(seen);
            } while (!isOver.test(seen) && System.nanoTime() - start < timeout.toNanos());
        }
        // The packet that ended the capture may have passed another tap just after that one was read.
        receive(seen);
        seen.sort(Comparator.comparing(Observation::time));
    }

    private void receive(List<Observation> seen) throws IOException {
        for (SiteTap each : taps) {
            for (PacketTap.Packet packet : each.tap().socket().receive()) {
                Optional<Found> found = matcher.find(packet.octets());
                if (found.isPresent()) {
                    String device = each.tap().deviceOf(packet).orElse("");
                    seen.add(new Observation(
                            new CapturePoint(each.site(), device, packet.outgoing()), found.get(), packet.time()));
                }
            }
        }
    }

    /**
     * Captures a probe that another node sends repeatedly, until one copy has completed its path or the timeout passes.
     */
    ObservedPath arrival(Duration timeout) throws IOException {
        // A probe that is already in flight may have passed devices before they were captured on or counted.
        Instant first = Instant.now().plus(ObservedPath.LINGER);
        List<Observation> seen = new ArrayList<>();
        add(
                seen,
                timeout,
                found -> found.stream()
                        .filter(each -> !each.isEncrypted())
                        .anyMatch(each -> each.time().isAfter(first)
                                && each.time().isBefore(Instant.now().minus(ObservedPath.LINGER))));
        return new ObservedPath(seen, Optional.empty());
    }

    @Override
    public void close() {
        taps.forEach(each -> each.tap().socket().close());
    }
}
