package io.fastdp.multicast.flooding;

import static io.fastdp.netlink.HeaderLengths.ETHERNET_HEADER;

import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.diagnostics.host.DeviceCounters;
import io.fastdp.multicast.flooding.FloodTally.Edge;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.packet.PacketPoll;
import io.fastdp.netlink.packet.PacketTap;
import io.fastdp.netlink.packet.SocketFilter;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Measures the {@link FloodedTraffic} of this node for half a second. The kernel counts the bytes of each device, but
 * not those of multicast, and does not tell groups that are always flooded from the others. The sampler therefore also
 * captures the Ethernet headers of the multicast frames. It needs {@code CAP_NET_RAW}, and sends nothing.
 */
public final class FloodSampler {
    private static final Duration SAMPLE = Duration.ofMillis(500);
    private static final Path NET = Path.of("/proc/thread-self/net");
    private static final int RECEIVE_BYTES = 1 << 21;
    private static final int POLL_MILLIS = 20;
    private static final int GROUP_BIT = 1;

    /** The columns of {@code /proc/net/dev_mcast}: index, device, two reference counts and the address. */
    private static final int MCAST_COLUMNS = 5;

    private FloodSampler() {}

    /**
     * Takes a sample.
     *
     * @param neighbours the nodes to which this one is directly connected
     */
    public static FloodedTraffic sample(NetlinkKernel kernel, String bridge, int neighbours) throws IOException {
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            List<Link> links = route.links().list();
            Map<LinkIndex, Edge> edges = new HashMap<>();
            // The frames of a tunnel without a bridge arrive on its shared port as well.
            links.stream()
                    .filter(link -> !DeviceNames.isTunnel(link) || link.master().isPresent())
                    .forEach(link -> edge(link.name(), bridge).ifPresent(edge -> edges.put(link.index(), edge)));
            SocketFilter.Writer program = new SocketFilter.Writer().drop();
            int drop = program.here();
            program.acceptOn(edges.keySet()).requireBit(0, GROUP_BIT, drop);
            FloodTally tally = new FloodTally();
            long bytes;
            long missed;
            Duration elapsed;
            try (PacketTap tap = PacketTap.open(program.done(), ETHERNET_HEADER, RECEIVE_BYTES);
                    PacketPoll poll = PacketPoll.open(tap)) {
                long start = System.nanoTime();
                long before = edgeBytes(bridge);
                while (System.nanoTime() - start < SAMPLE.toNanos()) {
                    poll.await(POLL_MILLIS);
                    for (PacketTap.Packet packet : tap.receive()) {
                        Edge edge = edges.getOrDefault(packet.link(), Edge.HOST);
                        tally.add(edge, packet.outgoing(), packet.octets(), packet.length());
                    }
                }
                bytes = edgeBytes(bridge) - before;
                missed = tap.drops();
                elapsed = Duration.ofNanos(System.nanoTime() - start);
            }
            // What the machines behind another bridge have joined is unknown, and snooping sends them everything.
            Predicate<MacAddress> isJoined =
                    !tally.hasReceived() || links.stream().anyMatch(DeviceNames::isJoin)
                            ? mac -> true
                            : joined(route, bridge)::contains;
            return tally.rates(elapsed, missed, bytes, neighbours, isJoined);
        }
    }

    private static Optional<Edge> edge(String device, String bridge) {
        if (device.equals(bridge)) {
            return Optional.of(Edge.HOST);
        }
        if (device.equals(DeviceNames.ROUTER_PORT)) {
            return Optional.of(Edge.SHARED_PORT);
        }
        return DeviceNames.isTunnel(device) ? Optional.of(Edge.TUNNEL) : Optional.empty();
    }

    private static long edgeBytes(String bridge) throws IOException {
        return DeviceCounters.read().stream()
                .filter(device -> edge(device.name(), bridge).isPresent())
                .mapToLong(device -> device.received().bytes() + device.sent().bytes())
                .sum();
    }

    /** The multicast MAC addresses that the bridge itself and the containers' interfaces receive. */
    private static Set<MacAddress> joined(RouteNetlink route, String bridge) throws IOException {
        Set<MacAddress> joined = new HashSet<>(joinedOn(bridge));
        for (ContainerDevice container : ContainerDevice.search(route, bridge)) {
            try {
                joined.addAll(container.call(() -> joinedOn(container.device())));
            } catch (IOException e) {
                if (Files.exists(container.namespace())) {
                    throw e; // else its container has just gone
                }
            }
        }
        return joined;
    }

    private static List<MacAddress> joinedOn(String device) throws IOException {
        return Files.readAllLines(NET.resolve("dev_mcast")).stream()
                .map(line -> line.strip().split("\\s+", -1))
                .filter(columns -> columns.length == MCAST_COLUMNS && columns[1].equals(device))
                .map(columns -> MacAddress.of(Long.parseLong(columns[MCAST_COLUMNS - 1], 16)))
                .toList();
    }
}
