package io.fastdp.diagnostics.loss;

import io.fastdp.diagnostics.host.DeviceCounters;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.route.TrafficShaping;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * One reading of what the devices of a network namespace and their queues have dropped. Immutable. The devices' count of
 * dropped incoming frames is not used, because it includes those of every protocol that the host does not speak.
 */
record DeviceDrops(Map<String, Link> links, Map<Key, Long> values) {
    /** {@link LossCause#MTU_MISMATCH} stands for all frames that the device could not send. */
    record Key(LossCause cause, String device, String detail) {}

    /** Reads the calling thread's namespace. */
    static DeviceDrops read(NetlinkKernel kernel) throws IOException {
        Map<String, Link> links = new HashMap<>();
        Map<Key, Long> values = new HashMap<>();
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            Map<LinkIndex, String> names = new HashMap<>();
            for (Link link : route.links().list()) {
                links.put(link.name(), link);
                names.put(link.index(), link.name());
            }
            for (TrafficShaping.QdiscDrops qdisc : route.shaping().drops()) {
                String device = names.getOrDefault(qdisc.link(), "");
                values.put(
                        qdisc.holdsFilters()
                                ? new Key(LossCause.TC_FILTER, device, device)
                                : new Key(LossCause.QDISC, device, "qdisc " + qdisc.kind() + " on " + device),
                        qdisc.packets());
            }
        }
        for (DeviceCounters device : DeviceCounters.read()) {
            values.put(
                    new Key(LossCause.MTU_MISMATCH, device.name(), ""),
                    device.sent().drops());
            Link link = links.get(device.name());
            if (link != null && link.details().kind().isEmpty()) {
                values.put(
                        new Key(LossCause.DEVICE_ERRORS, device.name(), device.name()),
                        device.received().errors());
            }
        }
        values.values().removeIf(packets -> packets == 0);
        return new DeviceDrops(links, values);
    }

    /** Returns what the wanted devices have dropped since an earlier reading. */
    List<Loss> since(DeviceDrops before, Predicate<Link> wanted, String place, boolean nodeWide) {
        return values.keySet().stream()
                .filter(key -> key.cause() != LossCause.MTU_MISMATCH
                        && link(key.device()).filter(wanted).isPresent())
                .map(key -> new Loss(key.cause(), place, key.detail(), List.of(), growth(before, key), nodeWide))
                .filter(loss -> loss.packets() > 0)
                .toList();
    }

    /** Returns how many frames a device could not send. A veth cannot send what exceeds the MTU of its other end. */
    long unsentSince(DeviceDrops before, String device) {
        return growth(before, new Key(LossCause.MTU_MISMATCH, device, ""));
    }

    Optional<Link> link(String device) {
        return Optional.ofNullable(links.get(device));
    }

    private long growth(DeviceDrops before, Key key) {
        return values.getOrDefault(key, 0L) - before.values.getOrDefault(key, 0L);
    }
}
