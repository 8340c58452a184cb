package io.fastdp.diagnostics.trace;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.trace.EndpointResolver.Endpoint;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.packet.PacketPoll;
import io.fastdp.netlink.packet.PacketTap;
import io.fastdp.netlink.packet.PacketTap.Packet;
import io.fastdp.netlink.packet.SocketFilter;
import io.fastdp.netlink.route.Link;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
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
    private final int vxlanPort;
    /** The host's tap, followed by the pod's. */
    private final List<NamespaceTap> taps = new ArrayList<>();

    private Optional<PacketTap> onPort = Optional.empty();

    private final List<Seen> waiting = new ArrayList<>();
    private boolean isOfService;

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
    public record Summary(long packets, long lost, String end) {}

    private Capture(TraceContextReader reader, Endpoint pod) {
        this.node = reader.agent().nodeName();
        this.bridge = reader.bridge();
        this.vxlanPort = reader.agent().meshPort() + 1;
        this.pod = pod;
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
            NetlinkKernel kernel,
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
        try (TraceContextReader reader = new TraceContextReader(kernel, agent, directory, defaults)) {
            Endpoint end = reader.ends().source(pod, other.orElse(""));
            Optional<InetAddress> far = other.isPresent()
                    ? Optional.of(reader.ends().destination(other.get(), end).address())
                    : Optional.empty();
            boolean isOneAddress = far.isPresent() || end.pod().isEmpty() || InetAddresses.isInetAddress(pod);
            List<InetAddress> own = isOneAddress
                    ? List.of(end.address())
                    : reader.ends().addressesOf(end.pod().get());
            SocketFilter filter = new CaptureFilter(own, far, protocol, port)
                    .program(reader.agent().underlay());
            Capture capture = new Capture(reader, end);
            capture.isOfService = far.isPresent() && reader.agent().isService(end.address(), far.get());
            try {
                capture.taps.add(NamespaceTap.open(kernel, Optional.empty(), filter, snapLength, BUFFER));
                if (end.pod().isPresent()) {
                    capture.taps.add(NamespaceTap.open(kernel, end.pod(), filter, snapLength, BUFFER));
                    capture.keepOutOfCache(end.pod().get().port());
                }
                return capture;
            } catch (IOException | RuntimeException | Error e) {
                capture.close();
                throw e;
            }
        }
    }

    /** Whether the other end is a Service, whose address the packets have only near the pod. */
    public boolean isOfService() {
        return isOfService;
    }

    /** The eBPF cache leaves out a port that has a packet socket, so that its packets pass all devices. */
    private void keepOutOfCache(String port) throws IOException {
        for (Link link : taps.get(0).devices().values()) {
            if (link.name().equals(port)) {
                onPort = Optional.of(PacketTap.idleOn(link.index()));
            }
        }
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
        try (PacketPoll poll =
                PacketPoll.open(taps.stream().map(NamespaceTap::socket).toArray(PacketTap[]::new))) {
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
        for (NamespaceTap tap : taps) {
            lost += tap.socket().drops();
        }
        file.end(Instant.now(), lost);
        return new Summary(packets, lost, end.get());
    }

    private record Seen(Packet packet, String device, String description) {}

    /**
     * Returns the packets of all namespaces in time order.
     *
     * @param until later packets are held back, since another namespace may still have earlier ones
     */
    private List<Seen> receive(Instant until) throws IOException {
        for (NamespaceTap tap : taps) {
            List<Packet> packets = tap.socket().receive();
            for (int i = 0; i < MAX_READS && !packets.isEmpty(); i++) {
                packets.forEach(packet -> waiting.add(seen(tap, packet)));
                packets = tap.socket().receive();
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

    private Seen seen(NamespaceTap tap, Packet packet) {
        String device = tap.deviceOf(packet).orElse("device " + packet.link().value());
        return tap.socket() == taps.get(0).socket()
                ? new Seen(packet, node + " " + device, description(tap, device))
                : new Seen(packet, pod.name() + " " + device, "in the pod");
    }

    private String description(NamespaceTap tap, String device) {
        if (pod.pod().filter(end -> end.port().equals(device)).isPresent()) {
            return "host end of the pod's veth pair, on the bridge";
        }
        if (device.equals(bridge)) {
            return "the bridge itself: packets that the host routes, sends or receives";
        }
        if (DeviceNames.isTunnel(device)) {
            return (DeviceNames.isSharedTunnel(device) ? "to several other nodes" : "to one other node")
                    + " over VXLAN, before encapsulation";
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
        taps.forEach(tap -> tap.socket().close());
        onPort.ifPresent(PacketTap::close);
    }
}
