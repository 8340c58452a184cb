package io.fastdp.agent.cli.install;

import io.fastdp.controller.addressing.RouteOverlap;
import io.fastdp.controller.addressing.RouteOverlap.HostRoute;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.ListenAddress;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.feature.cli.Option;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.NetlinkException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks before an installation that the host's network suits the agent: forwarding, free ports, the address range and the MTU. */
record NetworkChecks(InstallHost host, ProcNetReader proc, LaunchConfig config) {
    /** A smaller MTU of the underlay is worth a note. */
    private static final int SMALL_MTU = 1400;

    private static final int VXLAN_OVERHEAD = 50;

    static List<InstallCheckResult> run(InstallHost host, InstallOptions options, LaunchConfig config) {
        NetworkChecks checks = new NetworkChecks(host, new ProcNetReader(host), config);
        List<InstallCheckResult> notices = new ArrayList<>();
        checks.forwarding().ifPresent(notices::add);
        // The agent or router that is about to be replaced holds the ports.
        if (!options.has(Option.INSTALL_REPLACE_WEAVE) && !host.serviceRuns()) {
            notices.addAll(checks.ports());
        }
        config.ipam().range().flatMap(checks::overlap).ifPresent(notices::add);
        checks.mtu().ifPresent(notices::add);
        return notices;
    }

    private Optional<InstallCheckResult> forwarding() {
        return host.read("/proc/sys/net/ipv4/ip_forward")
                .filter("0"::equals)
                .map(off -> InstallCheckResult.note(
                        "IP forwarding is off, so containers reach only each other",
                        "echo net.ipv4.ip_forward=1 >/etc/sysctl.d/99-fastdp.conf && sysctl --system"));
    }

    private List<InstallCheckResult> ports() {
        int mesh = config.mesh().port();
        List<ProcNetReader.Port> needed =
                new ArrayList<>(List.of(ProcNetReader.Port.tcp(mesh), ProcNetReader.Port.udp(mesh)));
        if (!hasOwnVxlanDevice(mesh + 1)) {
            needed.add(ProcNetReader.Port.udp(mesh + 1));
        }
        if (config.mesh().tunnelRange().isPresent() && !proc.devices().contains(DeviceNames.WIREGUARD)) {
            needed.add(ProcNetReader.Port.udp(config.mesh().wireGuardPort()));
        }
        for (Optional<ListenAddress> address :
                List.of(config.listeners().control(), config.listeners().status())) {
            if (address.orElse(null) instanceof ListenAddress.Tcp tcp) {
                needed.add(ProcNetReader.Port.tcp(tcp.port()));
            }
        }
        return needed.stream()
                .filter(proc::isBound)
                .map(port -> InstallCheckResult.problem(
                        "port " + port + " is in use",
                        "stop the program that 'ss -lntup' shows; if it is Weave Net,"
                                + " 'weave stop' or 'kubectl -n kube-system delete daemonset weave-net'"))
                .toList();
    }

    /** The devices of a stopped agent or Weave Net router keep the VXLAN port. The next agent takes them over. */
    private boolean hasOwnVxlanDevice(int port) {
        return proc.devices().stream()
                .anyMatch(name -> name.equals(DeviceNames.vxlan(port))
                        || DeviceNames.isTunnel(name)
                        || name.equals(DeviceNames.PROBE));
    }

    private Optional<InstallCheckResult> overlap(Cidr range) {
        String bridge = config.datapath().bridge();
        try {
            Optional<HostRoute> overlap = host.live()
                    ? RouteOverlap.onHost(range, List.of(), bridge)
                    : RouteOverlap.find(range, Set.of(bridge), proc.routes());
            return overlap.map(route -> InstallCheckResult.problem(
                    "the range " + range + " overlaps with the route to " + route.destination()
                            + route.device().map(device -> " on " + device).orElse(""),
                    "choose another range with --range, the same on all nodes"));
        } catch (NetlinkException e) {
            return Optional.of(InstallCheckResult.note(
                    "the routes cannot be read: " + e.getMessage(),
                    "check with 'ip route' that none overlaps with " + range));
        }
    }

    private Optional<InstallCheckResult> mtu() {
        return proc.routes().stream()
                .filter(route -> route.destination().prefixLength() == 0)
                .findFirst()
                .flatMap(HostRoute::device)
                .flatMap(device -> host.read("/sys/class/net/" + device + "/mtu")
                        .filter(text -> text.matches("\\d{1,9}"))
                        .map(Integer::parseInt)
                        .filter(mtu -> mtu < SMALL_MTU)
                        .map(mtu -> InstallCheckResult.note(
                                device + " has an MTU of only " + mtu + ", so containers get an MTU of "
                                        + (mtu - VXLAN_OVERHEAD),
                                "ip link set " + device + " mtu 1500, if the network supports that")));
    }
}
