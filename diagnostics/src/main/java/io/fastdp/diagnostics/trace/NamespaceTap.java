package io.fastdp.diagnostics.trace;

import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.packet.PacketTap;
import io.fastdp.netlink.packet.SocketFilter;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A packet socket on all devices of one network namespace.
 *
 * @param devices the devices that existed when it was opened
 */
record NamespaceTap(PacketTap socket, Map<LinkIndex, Link> devices) {
    /** Starts to capture in a pod's namespace, or without a pod in that of the calling thread. */
    static NamespaceTap open(
            NetlinkKernel kernel, Optional<ContainerDevice> pod, SocketFilter filter, int snapLength, int bufferBytes)
            throws IOException {
        if (pod.isPresent()) {
            return pod.get().call(() -> open(kernel, Optional.empty(), filter, snapLength, bufferBytes));
        }
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            Map<LinkIndex, Link> devices = new HashMap<>();
            route.links().list().forEach(link -> devices.put(link.index(), link));
            return new NamespaceTap(PacketTap.open(filter, snapLength, bufferBytes), devices);
        }
    }

    Optional<String> deviceOf(PacketTap.Packet packet) {
        return Optional.ofNullable(devices.get(packet.link())).map(Link::name);
    }
}
