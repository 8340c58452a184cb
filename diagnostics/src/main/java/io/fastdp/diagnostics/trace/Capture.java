package io.fastdp.diagnostics.trace;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.trace.EndpointResolver.Endpoint;
import io.fastdp.diagnostics.trace.SocketFilterBuilder.IpHeader;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.packet.PacketPoll;
import io.fastdp.netlink.packet.PacketTap;
import io.fastdp.netlink.packet.PacketTap.Packet;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Implements {@code fastdp capture}: records the packets of a pod, or of one of its connections, on every device of
 * this node and of the pod that they pass.
 */
public final class Capture implements Closeable {
    /** A snap length that holds the largest frame of a kernel with default settings, including a VLAN tag. */
    public static final int FULL_SNAP_LENGTH = 66 * 1024;

    private static final int BUFFER = 16 << 20;
    private static final int STEP_MILLIS = 100;
    /** The maximum number of consecutive reads from one namespace. Each read returns a few dozen packets. */
    private static final int MAX_READS = 100;

    private final String node;
    private final String bridge;
    private final Endpoint pod;
    private final int snapLength;
    private final int vxlanPort;
    private final Set<IpHeader> underlay;
    private final List<Tap> taps = new ArrayList<>();
    private final List<Seen> waiting = new ArrayList<>();

    /** The packet socket and the devices of one network namespace. */
    private record Tap(PacketTap tap, Optional<String> owner, Map<LinkIndex, Link> devices) {}

    /**
     * The limits at which a capture stops.
     *
     * @param octets the maximum file size
     */
    public record Limits(Duration time, long packets, long octets) {}

    /**
     * The result of a capture.
     *
     * @param lost the number of packets that were dropped because the buffer was full
     * @param end why the capture stopped
     */
    public record Summary(long packets, long octets, long lost, String end) {}

    private Capture(TraceContextReader reader, Endpoint pod, int snapLength) {
        this.underlay = reader.underlay();
        this.node = reader.nodeName();
        this.bridge = reader.bridge();
        this.vxlanPort = reader.meshPort() + 1;
        this.pod = pod;
        this.snapLength = snapLength;
    }

    /**
     * Starts capturing. Needs {@code CAP_NET_RAW} and {@code CAP_SYS_ADMIN}.
     *
     * @param ends a container of this node, named as for {@link Tracer#trace}, and optionally the other endpoint, which
     *     may be anywhere
     * @param protocol the IP protocol number; 0 for all
     * @param port the source or destination port; 0 for all
     * @param snapLength how many bytes of each packet are kept, at most {@link #FULL_SNAP_LENGTH}
     * @throws CannotTraceException if an endpoint is unknown or ambiguous, or the container is not on this node
     */
    public static Capture open(
            Tracer.Agent agent,
            ContainerDirectory directory,
            HostResourceNames defaults,
            List<String> ends,
            int protocol,
            int port,
            int snapLength)
            throws IOException {
        String pod = ends.get(0);
        Optional<String> other = ends.stream().skip(1).findFirst();
        try (TraceContextReader reader = new TraceContextReader(agent, directory, defaults)) {
            Endpoint end = reader.ends().source(pod, other.orElse(""));
            Optional<InetAddress> far = other.isPresent()
                    ? Optional.of(reader.ends().destination(other.get(), end).address())
                    : Optional.empty();
            boolean isOneAddress = far.isPresent() || end.pod().isEmpty() || InetAddresses.isInetAddress(pod);
            List<InetAddress> own = isOneAddress
                    ? List.of(end.address())
                    : reader.ends().addressesOf(end.pod().get());
            CaptureFilter filter = new CaptureFilter(own, far, protocol, port);
            Capture capture = new Capture(reader, end, snapLength);
            try {
                capture.listen(filter, Optional.empty());
                if (end.pod().isPresent()) {
                    capture.listen(filter, end.pod());
                }
                return capture;
            } catch (IOException | RuntimeException | Error e) {
                capture.close();
                throw e;
            }
        }
    }

    private void listen(CaptureFilter filter, Optional<ContainerDevice> of) throws IOException {
        if (of.isEmpty()) {
            taps.add(listenHere(filter, Optional.empty()));
            return;
        }
        try (NetworkNamespace namespace = NetworkNamespace.ofPath(of.get().namespace())) {
            taps.add(namespace.call(() -> listenHere(filter, Optional.of(pod.name()))));
        }
    }

    private Tap listenHere(CaptureFilter filter, Optional<String> owner) throws IOException {
        return new Tap(PacketTap.open(filter.program(underlay), snapLength, BUFFER), owner, devices());
    }

    private static Map<LinkIndex, Link> devices() throws IOException {
        Map<LinkIndex, Link> devices = new HashMap<>();
        try (RouteNetlink route = RouteNetlink.open(NetlinkKernel.host())) {
            route.links().list().forEach(link -> devices.put(link.index(), link));
        }
        return devices;
    }

    /**
     * Writes the captured packets until a limit is reached.
     *
     * @param out receives a pcapng file
     * @param isStopped stops the capture early
     */
    public Summary run(OutputStream out, String program, Limits limits, BooleanSupplier isStopped) throws IOException {
        PcapngWriter file = new PcapngWriter(out, program, "packets of " + pod.name() + " on " + node);
        long start = System.nanoTime();
        long packets = 0;
        Optional<String> end = Optional.empty();
        try (PacketPoll poll = PacketPoll.open(taps.stream().map(Tap::tap).toArray(PacketTap[]::new))) {
            while (end.isEmpty()) {
                poll.await(STEP_MILLIS);
                boolean isLast = isStopped.getAsBoolean()
                        || System.nanoTime() - start > limits.time().toNanos();
                for (Seen each : receive(isLast ? Instant.MAX : Instant.now())) {
                    if (packets >= limits.packets()
                            || file.size() + each.packet().octets().length > limits.octets()) {
                        end = Optional.of(packets >= limits.packets() ? "packet limit reached" : "size limit reached");
                        break;
                    }
                    file.add(each.packet(), each.device(), each.description());
                    packets++;
                }
                out.flush();
                if (end.isEmpty() && isLast) {
                    end = Optional.of(isStopped.getAsBoolean() ? "stopped" : "time limit reached");
                }
            }
        }
        long lost = 0;
        for (Tap tap : taps) {
            lost += tap.tap().drops();
        }
        file.end(Instant.now(), lost);
        return new Summary(packets, file.size(), lost, end.get());
    }

    private record Seen(Packet packet, String device, String description) {}

    /**
     * Returns the packets of all namespaces in time order.
     *
     * @param until later packets are held back, since another namespace may still have earlier ones
     */
    private List<Seen> receive(Instant until) throws IOException {
        for (Tap tap : taps) {
            List<Packet> packets = tap.tap().receive();
            for (int i = 0; i < MAX_READS && !packets.isEmpty(); i++) {
                packets.forEach(packet -> waiting.add(seen(tap, packet)));
                packets = tap.tap().receive();
            }
            packets.forEach(packet -> waiting.add(seen(tap, packet)));
        }
        waiting.sort(Comparator.comparing(each -> each.packet().time()));
        int count = 0;
        while (count < waiting.size() && !waiting.get(count).packet().time().isAfter(until)) {
            count++;
        }
        List<Seen> ready = List.copyOf(waiting.subList(0, count));
        waiting.subList(0, count).clear();
        return ready;
    }

    private Seen seen(Tap tap, Packet packet) {
        String device = Optional.ofNullable(tap.devices().get(packet.link()))
                .map(Link::name)
                .orElse("device " + packet.link().value());
        return new Seen(packet, tap.owner().orElse(node) + " " + device, description(tap, device));
    }

    private String description(Tap tap, String device) {
        if (tap.owner().isPresent()) {
            return "in the pod";
        }
        if (pod.pod().filter(end -> end.port().equals(device)).isPresent()) {
            return "host end of the pod's veth pair, on the bridge";
        }
        if (device.equals(bridge)) {
            return "the bridge itself: packets that the host routes, sends or receives";
        }
        if (DeviceNames.isTunnel(device)) {
            return "to one other node over VXLAN, before encapsulation";
        }
        return switch (device) {
            case DeviceNames.ROUTER_PORT -> "from the bridge to other nodes";
            case DeviceNames.DATAPATH_PORT -> "from the bridge into the datapath";
            case DeviceNames.SLEEVE_PORT, DeviceNames.CAPTURE, DeviceNames.TUNNEL_PARENT ->
                "to the agent, which sends over sleeve";
            default ->
                DeviceNames.isVxlan(device)
                        ? "from the datapath over VXLAN, before encapsulation"
                        : tap.devices().values().stream()
                                        .anyMatch(
                                                link -> link.name().equals(device) && DeviceNames.isContainerPort(link))
                                ? "port of another pod"
                                : "device of this node; UDP " + vxlanPort + " is VXLAN (Decode As)";
        };
    }

    @Override
    public void close() {
        taps.forEach(tap -> tap.tap().close());
    }
}
