package io.fastdp.diagnostics.doctor.reading;

import com.google.common.net.InetAddresses;
import io.fastdp.base.collect.PackedKeyMap;
import io.fastdp.controller.attach.PodInterfaceSnapshot;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.neighbour.BridgeNeighbours;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.Duplicate;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.packet.NeighbourSocket;
import io.fastdp.netlink.packet.PacketPoll;
import io.fastdp.netlink.route.FdbEntry;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Finds IP addresses that are in use twice, for {@code fastdp doctor}. Confined to one thread.
 *
 * <p>It compares three sources. The addresses of local pods are read from their network namespaces. Other machines on
 * the bridge are probed with ARP. The addresses on other nodes come from the bridge's neighbour entries, which remain
 * when the agent stops.
 */
public final class DuplicateAddressReader {
    /** The limit of ARP probes over all ports. More would exceed the scan's time limit. */
    private static final int MAX_PROBES = 10_000;

    private static final long REPLY_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int ARP_FRAME = 42;
    private static final int ETHERNET_SENDER = 6;
    private static final int ARP_OPERATION = 20;
    private static final int ARP_SENDER = 28;
    private static final int ARP_TARGET = 38;
    private static final byte[] ARP_REQUEST = {8, 6, 0, 1, 8, 0, 6, 4, 0, 1};
    private static final int ARP_REPLY = 2;

    private final RouteNetlink route;
    private final Link bridge;
    /** The local user of each address. */
    private final Map<InetAddress, String> here = new LinkedHashMap<>();
    /** The MAC address of each address on another node. */
    private final Map<InetAddress, MacAddress> remote = PackedKeyMap.ofAddresses();

    private final List<Duplicate> found = new ArrayList<>();

    private DuplicateAddressReader(RouteNetlink route, Link bridge) {
        this.route = route;
        this.bridge = bridge;
    }

    /**
     * Finds the local addresses that another interface also has.
     *
     * @param nodes finds the name of the node on which a MAC address is
     */
    public static List<Duplicate> read(
            NetlinkKernel kernel,
            String bridgeName,
            List<PodInterfaceSnapshot> pods,
            Function<MacAddress, Optional<String>> nodes)
            throws NetlinkException {
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            Optional<Link> bridge = route.links().get(bridgeName);
            if (bridge.isEmpty()) {
                return List.of();
            }
            DuplicateAddressReader reader = new DuplicateAddressReader(route, bridge.get());
            reader.addLocalPods(pods);
            reader.addRemoteAddresses(nodes);
            reader.probeOtherPorts(nodes);
            // An IPv4 address and its derived IPv6 address count as one fault.
            Set<Object> reported = new HashSet<>();
            return reader.found.stream()
                    .sorted(Comparator.comparing(each -> each.address().contains(":")))
                    .filter(each -> reported.add(List.of(
                            Ipv6Range.ipv4Of(InetAddresses.forString(each.address())), each.user(), each.other())))
                    .toList();
        }
    }

    private void addLocalPods(List<PodInterfaceSnapshot> pods) {
        for (PodInterfaceSnapshot pod : pods) {
            String name = pod.owner();
            for (IpPrefix prefix : pod.addresses()) {
                String other = here.putIfAbsent(prefix.address(), name);
                if (other != null) {
                    found.add(new Duplicate(InetAddresses.toAddrString(prefix.address()), name, "by " + other));
                }
            }
        }
    }

    private void addRemoteAddresses(Function<MacAddress, Optional<String>> nodes) throws NetlinkException {
        route.neighbours().forEach(bridge.index(), each -> {
            if (each.isPermanent() && each.protocol() == BridgeNeighbours.PROTOCOL) {
                each.mac().ifPresent(mac -> remote.put(each.address(), mac));
            }
        });
        for (Map.Entry<InetAddress, String> local : here.entrySet()) {
            MacAddress mac = remote.get(local.getKey());
            if (mac != null && isRemote(mac)) {
                found.add(
                        new Duplicate(InetAddresses.toAddrString(local.getKey()), local.getValue(), node(mac, nodes)));
            }
        }
    }

    /** A Linux bridge has neighbour entries for the floating addresses of local pods too. */
    private boolean isRemote(MacAddress mac) throws NetlinkException {
        if (!bridge.isOfKind("bridge")) {
            return true;
        }
        Optional<FdbEntry> entry = route.fdb().get(bridge.index(), mac);
        Optional<Link> port = entry.isEmpty()
                ? Optional.empty()
                : route.links().get(entry.get().port());
        return port.filter(link -> !DeviceNames.isContainerPort(link)).isPresent();
    }

    private static String node(MacAddress mac, Function<MacAddress, Optional<String>> nodes) {
        return "at " + nodes.apply(mac).orElse("another node") + " (" + mac + ")";
    }

    /** Probes the bridge ports that do not belong to pods, such as those of virtual machines. */
    private void probeOtherPorts(Function<MacAddress, Optional<String>> nodes) throws NetlinkException {
        List<Link> ports = route.links().portsOf(bridge.index()).stream()
                .filter(port -> port.isUp() && !port.name().startsWith(DeviceNames.PREFIX))
                .toList();
        if (ports.isEmpty()) {
            return;
        }
        List<InetAddress> used = new ArrayList<>(here.keySet());
        used.addAll(remote.keySet());
        used.removeIf(address -> !(address instanceof Inet4Address));
        try (NeighbourSocket socket = NeighbourSocket.ofArp(bridge.index(), bridge.name());
                PacketPoll poll = PacketPoll.open(socket)) {
            for (Link port : ports) {
                for (InetAddress address : used.subList(0, Math.min(used.size(), MAX_PROBES / ports.size()))) {
                    socket.send(arpProbe(address), port.index());
                }
            }
            for (ArpReply reply : replies(socket, poll)) {
                Optional<Link> port = ports.stream()
                        .filter(each -> each.index().equals(reply.port()))
                        .findFirst();
                // Any other reply belongs to someone else's request.
                if (port.isPresent() && used.contains(reply.address())) {
                    found.add(new Duplicate(
                            InetAddresses.toAddrString(reply.address()),
                            "the machine behind " + port.get().name(),
                            here.containsKey(reply.address())
                                    ? "by " + here.get(reply.address())
                                    : node(remote.getOrDefault(reply.address(), MacAddress.ZERO), nodes)));
                }
            }
        }
    }

    /** Builds an ARP probe (RFC 5227). It has no sender address, so it changes no ARP cache. */
    private byte[] arpProbe(InetAddress address) {
        ByteBuffer frame = ByteBuffer.allocate(ARP_FRAME);
        MacAddress.BROADCAST.writeTo(frame);
        bridge.mac().writeTo(frame);
        frame.put(ARP_REQUEST);
        bridge.mac().writeTo(frame);
        return frame.put(ARP_TARGET, address.getAddress()).array();
    }

    private record ArpReply(InetAddress address, LinkIndex port) {}

    private Set<ArpReply> replies(NeighbourSocket socket, PacketPoll poll) throws NetlinkException {
        Set<ArpReply> replies = new LinkedHashSet<>();
        long end = System.nanoTime() + REPLY_TIMEOUT_NANOS;
        for (long left = REPLY_TIMEOUT_NANOS; left > 0; left = end - System.nanoTime()) {
            boolean late = poll.await((int) TimeUnit.NANOSECONDS.toMillis(left) + 1) == 0;
            Optional<byte[]> frame = late ? Optional.empty() : socket.receive();
            if (frame.isPresent() && frame.get().length >= ARP_FRAME) {
                ByteBuffer octets = ByteBuffer.wrap(frame.get());
                InetAddress address = InetAddresses.fromInteger(octets.getInt(ARP_SENDER));
                if (octets.getShort(ARP_OPERATION) == ARP_REPLY) {
                    route.fdb()
                            .get(bridge.index(), MacAddress.read(octets.position(ETHERNET_SENDER)))
                            .ifPresent(entry -> replies.add(new ArpReply(address, entry.port())));
                }
            }
        }
        return replies;
    }
}
