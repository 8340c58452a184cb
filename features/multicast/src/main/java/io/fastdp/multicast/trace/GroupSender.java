package io.fastdp.multicast.trace;

import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.diagnostics.trace.LocalSource;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteAnswer;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.route.RouteQuestion;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The container or host that sends to a multicast group in a trace, with the state of its network stack. Immutable.
 *
 * @param isPod whether it is a Kubernetes pod, to which {@code --allow-mcast} applies
 * @param device its fastdp interface, which for the host is the bridge
 * @param mac the MAC address of that interface
 * @param isRunning whether that interface is up and has a carrier
 * @param address that interface's address in the group's IP family
 * @param routedBy the interface that its routing table chooses for the group; empty if it has no route
 */
record GroupSender(
        String name,
        boolean isPod,
        String device,
        String mac,
        boolean isRunning,
        Optional<InetAddress> address,
        Optional<String> routedBy) {

    /** Reads the source's state through a socket in its network namespace. */
    static GroupSender read(RouteNetlink route, LocalSource source, InetAddress group) throws IOException {
        RouteAnswer answer = route.routes().ask(RouteQuestion.to(group));
        Optional<String> routedBy = route.links().of(answer).map(Link::name);
        List<String> devices = source.interfaces().isEmpty()
                ? List.of(source.bridge())
                : source.interfaces().stream().map(ContainerDevice::device).toList();
        Link link = link(route, routedBy.filter(devices::contains).orElse(devices.get(0)));
        return new GroupSender(
                source.name(),
                source.interfaces().stream().anyMatch(each -> each.pod().isPresent()),
                link.name(),
                link.mac().toString(),
                link.isRunning(),
                route.addresses().of(link.index()).stream()
                        .map(each -> each.prefix().address())
                        .filter(address -> address.getClass() == group.getClass())
                        .min(Comparator.comparing(InetAddress::isLinkLocalAddress)),
                routedBy);
    }

    static Link link(RouteNetlink route, String device) throws IOException {
        return route.links()
                .get(device)
                .orElseThrow(() -> new IOException("the source has no interface " + device + " any more"));
    }

    /** Whether a probe can leave by the fastdp interface. */
    boolean canSend() {
        return isRunning && address.isPresent();
    }
}
