package io.fastdp.diagnostics.doctor.check;

import io.fastdp.controller.attach.PodInterfaceSnapshot;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.Finding.Severity;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.route.Link;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The {@code fastdp doctor} check of the network interface inside each pod: its link state, routes, MTU and TCP
 * checksum errors.
 */
public final class PodCheck implements Check {
    private static final long MIN_BAD_SEGMENTS = 10;
    /** The minimum fraction of segments with bad checksums. Any network corrupts a few. */
    private static final double MIN_BAD_FRACTION = 0.01;

    @Override
    public List<Finding> of(NodeReadings readings) {
        List<Finding> findings = new ArrayList<>();
        int mtu = readings.devices()
                .link(readings.devices().bridge())
                .map(Link::mtu)
                .orElse(Integer.MAX_VALUE);
        for (PodInterfaceSnapshot pod : readings.pods()) {
            String name = pod.owner();
            String device = pod.device() + " in " + name;
            if (!pod.isUp()) {
                findings.add(broken(device + " is down", pod));
            } else if (isWithoutRoute(pod)) {
                findings.add(broken(device + " has an address, but no route", pod));
            }
            if (pod.mtu() > mtu) {
                findings.add(Finding.of(
                        Severity.ERROR,
                        device + " has an MTU of " + pod.mtu() + ", more than the " + mtu
                                + " that the network supports: large packets are lost",
                        "recreate the container or its pod, or set its MTU to " + mtu));
            }
            checksums(name, pod).ifPresent(findings::add);
        }
        readings.files()
                .bare()
                .forEach((namespace, created) -> findings.add(Finding.of(
                        Severity.ERROR,
                        "the container of network namespace " + namespace + " has no interface",
                        "recreate the container or its pod; its events and the container runtime's log show what failed",
                        "the namespace was created at " + created)));
        return findings;
    }

    /** Whether the pod's interface is down or has no route. */
    public static boolean isBroken(PodInterfaceSnapshot pod) {
        return !pod.isUp() || isWithoutRoute(pod);
    }

    private static boolean isWithoutRoute(PodInterfaceSnapshot pod) {
        return pod.routes().stream()
                        .allMatch(route ->
                                route.isIpv6() && !Cidr.ipv4(pod.addresses()).isEmpty())
                && Ipv6Range.assigned(pod.addresses()).stream().anyMatch(each -> each.prefixLength() < Integer.SIZE);
    }

    private static Finding broken(String what, PodInterfaceSnapshot pod) {
        return Finding.of(
                Severity.ERROR,
                what + ", so the container has no connectivity",
                "recreate the container or its pod; a program inside it, or with access to its network namespace, made this change",
                pod.port() + " is the host end of its veth pair; addresses " + pod.addresses());
    }

    private static Optional<Finding> checksums(String name, PodInterfaceSnapshot pod) {
        return pod.broken() < MIN_BAD_SEGMENTS || pod.broken() < MIN_BAD_FRACTION * pod.segments()
                ? Optional.empty()
                : Optional.of(Finding.of(
                        Severity.ERROR,
                        name + " drops TCP segments with bad checksums: a NIC's checksum offload is faulty",
                        "on the nodes that send to it, run `ethtool -K eth0 tx-udp_tnl-segmentation off tx-udp_tnl-csum-segmentation off`,"
                                + " or `ethtool -K eth0 tx off` if that does not help",
                        pod.broken() + " of " + pod.segments() + " segments"));
    }
}
