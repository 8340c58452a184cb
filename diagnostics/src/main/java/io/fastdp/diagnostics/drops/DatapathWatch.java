package io.fastdp.diagnostics.drops;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.diagnostics.loss.Loss;
import io.fastdp.diagnostics.loss.LossCause;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.odp.Datapath;
import io.fastdp.odp.Flow;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.OdpUnavailableException;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the losses in the openvswitch datapath, by reading its statistics twice. It finds none on a node without one. */
final class DatapathWatch {
    private final NetlinkKernel kernel;
    private final HostResourceNames parts;
    private final Reading before;

    /** @param dropped the packets of the flows without actions, by their destination */
    private record Reading(long lostUpcalls, Map<MacAddress, Long> dropped) {}

    DatapathWatch(NetlinkKernel kernel, HostResourceNames parts) throws IOException {
        this.kernel = kernel;
        this.parts = parts;
        this.before = read();
    }

    private Reading read() throws IOException {
        Map<MacAddress, Long> dropped = new HashMap<>();
        try (OdpClient odp = OdpClient.open(kernel)) {
            Optional<Datapath> datapath = parts.findDatapath(odp);
            if (datapath.isPresent()) {
                for (Flow flow : odp.flows().dump(datapath.get().index())) {
                    if (flow.actions().isEmpty()) {
                        long packets = flow.stats().packets();
                        flow.match().ethernet().ifPresent(key -> dropped.merge(key.dst(), packets, Long::sum));
                    }
                }
            }
            return new Reading(datapath.map(found -> found.stats().lost()).orElse(0L), dropped);
        } catch (OdpUnavailableException e) {
            return new Reading(0, dropped);
        }
    }

    List<Loss> losses(String node, WatchedTraffic traffic) throws IOException {
        Reading now = read();
        List<Loss> losses = new ArrayList<>();
        losses.add(
                new Loss(LossCause.UPCALL_LOST, node, "", List.of(), now.lostUpcalls() - before.lostUpcalls(), true));
        if (!now.dropped().equals(before.dropped())) {
            remoteNeighbours(traffic).forEach((mac, address) -> {
                long packets =
                        now.dropped().getOrDefault(mac, 0L) - before.dropped().getOrDefault(mac, 0L);
                losses.add(new Loss(
                        LossCause.DROP_FLOW, node, InetAddresses.toAddrString(address), List.of(), packets, false));
            });
        }
        losses.removeIf(loss -> loss.packets() <= 0);
        return losses;
    }

    /** Returns the container's neighbours on other nodes. The datapath drops the bridge's copies of local frames on purpose. */
    private Map<MacAddress, InetAddress> remoteNeighbours(WatchedTraffic traffic) throws IOException {
        Map<MacAddress, InetAddress> found = new HashMap<>();
        for (ContainerDevice each : traffic.interfaces()) {
            try (RouteNetlink inside = each.call(() -> RouteNetlink.open(kernel))) {
                Optional<Link> link = inside.links().get(each.device());
                if (link.isPresent()) {
                    inside.neighbours().forEach(link.get().index(), entry -> {
                        if (traffic.other().map(entry.address()::equals).orElse(true)) {
                            entry.mac().filter(mac -> !mac.isGroup()).ifPresent(mac -> found.put(mac, entry.address()));
                        }
                    });
                }
            }
        }
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            route.links().get(parts.bridge()).ifPresent(bridge -> found.remove(bridge.mac()));
            ContainerDevice.search(route, parts.bridge()).forEach(local -> found.remove(local.mac()));
        }
        return found;
    }
}
