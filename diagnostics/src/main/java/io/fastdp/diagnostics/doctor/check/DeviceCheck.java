package io.fastdp.diagnostics.doctor.check;

import com.google.common.collect.Maps;
import io.fastdp.controller.device.BridgeFeature;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.Finding.Severity;
import io.fastdp.diagnostics.doctor.reading.AgentSnapshot;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.Devices;
import io.fastdp.netlink.route.Link;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The {@code fastdp doctor} check that the bridge, its ports, the openvswitch datapath and the neighbour entries are as
 * the agent configures them. A running agent repairs these by itself, so a fault that is found despite a running agent
 * is likely to recur.
 */
public final class DeviceCheck implements Check {
    /** The kernel numbers a bridge's ports with ten bits, from 1. */
    private static final int MAX_BRIDGE_PORTS = 1023;

    private static final int FEW_FREE_PORTS = 20;

    @Override
    public List<Finding> of(NodeReadings readings) {
        if (readings.isInconclusive()) {
            return List.of(); // devices that could not be read are not missing
        }
        Devices devices = readings.devices();
        // These come first, because a network manager causes the other faults.
        List<Finding> findings = new ArrayList<>(managed(devices));
        boolean ours = !DeviceNames.inUse(devices.links()).isEmpty();
        Optional<Link> bridge = devices.link(devices.bridge());
        if (bridge.isPresent()) {
            if (!bridge.get().isUp()) {
                findings.add(down(bridge.get(), "local containers cannot reach any other container", readings));
            }
            ports(bridge.get(), readings, findings);
            lackOfPorts(bridge.get(), devices).ifPresent(findings::add);
            devices.features().forEach(feature -> findings.add(enabled(feature, devices.bridge())));
        } else if (ours || readings.agent().state() == AgentSnapshot.State.RESPONDING) {
            findings.add(changed(
                    "the bridge " + devices.bridge() + " is missing, so containers have no connectivity", readings));
        }
        datapath(readings, findings);
        if (!devices.lostNeighbours().isEmpty()) {
            findings.add(changed(
                    "another program removed " + devices.lostNeighbours().size() + " neighbour entries from "
                            + devices.bridge() + ", so the addresses of remote containers cannot be resolved",
                    readings,
                    devices.lostNeighbours().get(0)));
        }
        return Collections.unmodifiableList(findings);
    }

    private static Optional<Finding> lackOfPorts(Link bridge, Devices devices) {
        long used = devices.links().stream()
                .filter(link -> link.master().equals(Optional.of(bridge.index())))
                .count();
        if (!bridge.isOfKind("bridge") || used < MAX_BRIDGE_PORTS - FEW_FREE_PORTS) {
            return Optional.empty();
        }
        boolean isFull = used >= MAX_BRIDGE_PORTS;
        return Optional.of(Finding.of(
                isFull ? Severity.ERROR : Severity.WARNING,
                "the bridge " + bridge.name()
                        + (isFull
                                ? " has no free port, so no further container can start"
                                : " is about to run out of ports for containers"),
                "move containers to other nodes; `fastdp ps` lists them",
                used + " of " + MAX_BRIDGE_PORTS + " ports are in use"));
    }

    private static Finding enabled(BridgeFeature feature, String bridge) {
        String[] command = {"ip", "link", "set", bridge, "type", "bridge", feature.keyword(), "0"};
        return Finding.of(
                        Severity.WARNING,
                        feature.description() + " is enabled on the bridge " + bridge + ": " + feature.consequence(),
                        "run as root: " + String.join(" ", command)
                                + "; if it is enabled again, find the program that does so")
                .repairedBy(command);
    }

    private static void ports(Link bridge, NodeReadings readings, List<Finding> findings) {
        boolean linux = bridge.isOfKind("bridge");
        Optional<Link> router = readings.devices().link(DeviceNames.ROUTER_PORT);
        if (linux && router.isEmpty()) {
            findings.add(
                    changed(DeviceNames.ROUTER_PORT + " is missing, so containers cannot reach other nodes", readings));
        }
        // The device of a peer that shares a port belongs to no bridge.
        boolean sharesPorts =
                readings.devices().links().stream().map(Link::name).anyMatch(DeviceNames::isSharedTunnel);
        for (Link link : DeviceNames.inUse(readings.devices().links())) {
            boolean port = (linux && link.name().equals(DeviceNames.ROUTER_PORT)) || DeviceNames.isContainerPort(link);
            String consequence = consequence(link);
            if (port && link.master().isEmpty()) {
                Finding detached = changed(
                        link.name() + " is not attached to the bridge " + bridge.name() + ": " + consequence, readings);
                findings.add(
                        linux
                                ? repairable(
                                        detached, readings, "ip", "link", "set", link.name(), "master", bridge.name())
                                : detached);
            }
            boolean needsBridge = sharesPorts ? DeviceNames.isSharedTunnel(link.name()) : DeviceNames.isTunnel(link);
            if (needsBridge && link.master().isEmpty()) {
                findings.add(changed(link.name() + " is not attached to a bridge: " + consequence, readings));
            } else if (!link.isUp()) {
                findings.add(down(link, consequence, readings));
            }
        }
    }

    private static String consequence(Link broken) {
        if (DeviceNames.isContainerPort(broken)) {
            return "one container has no connectivity";
        }
        if (DeviceNames.isTunnel(broken)) {
            return DeviceNames.isSharedTunnel(broken.name())
                    ? "the traffic of several remote nodes is lost"
                    : "the traffic of one remote node is lost";
        }
        return DeviceNames.isJoin(broken) || DeviceNames.isJoined(broken)
                ? "the containers on an attached bridge are cut off from the network"
                : "containers cannot reach other nodes";
    }

    private static void datapath(NodeReadings readings, List<Finding> findings) {
        Devices devices = readings.devices();
        if (devices.vports().isEmpty()) {
            if (devices.link(DeviceNames.DATAPATH_PORT).isPresent()) {
                findings.add(changed(
                        "the datapath " + devices.datapath() + " is missing, so containers cannot reach other nodes",
                        readings));
            }
            return;
        }
        Set<String> vports = devices.vports().get();
        Stream.of(DeviceNames.DATAPATH_PORT, DeviceNames.SLEEVE_PORT)
                .filter(name -> devices.link(name).isPresent() && !vports.contains(name))
                .forEach(name -> findings.add(changed("vport " + name + " was removed from the datapath", readings)));
        if (vports.stream().noneMatch(DeviceNames::isVxlan)) {
            findings.add(changed("the VXLAN vport was removed, so containers cannot reach other nodes", readings));
        }
        devices.links().stream()
                .filter(link -> vports.contains(link.name()) && DeviceNames.isVxlan(link.name()) && !link.isUp())
                .forEach(link ->
                        findings.add(down(link, "traffic to other nodes uses sleeve, which is slower", readings)));
        if (devices.flows() == 0 && !readings.agent().isDown()) {
            findings.add(changed("the datapath has no flows: another program removed them", readings));
        }
    }

    private static Finding down(Link link, String consequence, NodeReadings readings) {
        Finding down = changed(link.name() + " is down: " + consequence, readings);
        return repairable(down, readings, "ip", "link", "set", link.name(), "up");
    }

    private static Finding changed(String what, NodeReadings readings, String... evidence) {
        return Finding.of(
                Severity.CRITICAL,
                what,
                readings.agent().isDown()
                        ? "start the agent, which repairs it"
                        : "the agent repairs it within seconds; if it recurs, find the program that causes it",
                evidence);
    }

    /** Offers a repair command only if no agent is running, since a running agent makes the repair itself. */
    private static Finding repairable(Finding finding, NodeReadings readings, String... command) {
        return readings.agent().isDown() ? finding.repairedBy(command) : finding;
    }

    /** Returns one finding per network manager, which may manage the ports of a hundred pods. */
    private static List<Finding> managed(Devices devices) {
        return devices.managers().values().stream()
                .distinct()
                .map(manager -> managedBy(manager, devices))
                .toList();
    }

    private static Finding managedBy(String manager, Devices devices) {
        List<String> managed = Maps.filterValues(devices.managers(), manager::equals).keySet().stream()
                .sorted(Comparator.comparing(device -> !device.equals(devices.bridge())))
                .toList();
        String more = managed.size() == 1 ? "" : " and " + (managed.size() - 1) + " more devices";
        return Finding.of(
                        Severity.CRITICAL,
                        manager + " manages " + managed.getFirst() + more
                                + ": it removes addresses and detaches ports from the bridge",
                        "run as root: `" + unmanageCommand(manager, devices) + "`",
                        String.join(", ", managed))
                .about(manager);
    }

    private static String unmanageCommand(String manager, Devices devices) {
        List<String> ours =
                List.of(devices.bridge(), DeviceNames.PREFIX + "*", DeviceNames.VXLAN_PREFIX + "*", devices.datapath());
        return manager.equals("systemd-networkd")
                ? "printf '[Match]\\nName=" + String.join(" ", ours) + "\\n[Link]\\nUnmanaged=yes\\n'"
                        + " >/etc/systemd/network/00-fastdp.network; networkctl reload"
                : "printf '[keyfile]\\nunmanaged-devices=interface-name:" + String.join(";interface-name:", ours)
                        + "\\n' >/etc/NetworkManager/conf.d/fastdp.conf; nmcli general reload";
    }
}
