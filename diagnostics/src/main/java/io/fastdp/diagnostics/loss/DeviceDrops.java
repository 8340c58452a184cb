package io.fastdp.diagnostics.loss;

import io.fastdp.controller.host.ProtocolCounters;
import io.fastdp.diagnostics.host.DeviceCounters;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.ReceiveDrops;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.route.TrafficShaping;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * One reading of what the devices of a network namespace and their queues have dropped. Immutable.
 *
 * @param squeezes how often a CPU has had to leave received packets waiting
 */
record DeviceDrops(Map<String, Link> links, Map<Key, Long> values, long squeezes) {
    /** The fewest dropped frames on a card that cannot be stray ones, such as those of LLDP and spanning tree. */
    static final int MIN_BURST = 100;

    /** {@link LossCause#MTU_MISMATCH} stands for all frames that the device could not send. */
    record Key(LossCause cause, String device, String detail) {}

    /** Reads the calling thread's namespace. */
    static DeviceDrops ofNode(NetlinkKernel kernel) throws IOException {
        return read(kernel, ProtocolCounters.squeezes());
    }

    /** Like {@link #ofNode}, but for a namespace without a card, in which the squeezes do not matter. */
    static DeviceDrops ofContainer(NetlinkKernel kernel) throws IOException {
        return read(kernel, 0);
    }

    private static DeviceDrops read(NetlinkKernel kernel, long squeezes) throws IOException {
        Map<String, Link> links = new HashMap<>();
        Map<Key, Long> values = new HashMap<>();
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            Map<LinkIndex, String> names = new HashMap<>();
            for (ReceiveDrops each : route.links().receiveDrops()) {
                Link link = each.link();
                values.put(new Key(LossCause.RECEIVE_RING_FULL, link.name(), link.name()), each.missed());
                values.put(new Key(LossCause.RECEIVE_QUEUE_FULL, link.name(), link.name()), each.dropped());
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
        return new DeviceDrops(links, values, squeezes);
    }

    /** Returns what the wanted devices have dropped since an earlier reading. */
    List<Loss> since(DeviceDrops before, Predicate<Link> wanted, String place, boolean nodeWide) {
        return values.keySet().stream()
                .filter(key -> key.cause() != LossCause.MTU_MISMATCH
                        && link(key.device()).filter(wanted).isPresent())
                .filter(key -> key.cause() != LossCause.RECEIVE_QUEUE_FULL || hasOverflowed(before, key))
                .map(key -> new Loss(key.cause(), place, key.detail(), List.of(), growth(before, key), nodeWide))
                .filter(loss -> loss.packets() > 0)
                .toList();
    }

    /**
     * Whether the frames that a device has dropped on arrival were lost in the queue behind it (its GRO cells). A VXLAN
     * device has such a queue. So has the ESP offload, which counts its losses on the card. The same counter includes the
     * frames of every protocol that the host does not speak, so a card needs further evidence.
     */
    private boolean hasOverflowed(DeviceDrops before, Key key) {
        Link link = link(key.device()).orElseThrow();
        if (link.isOfKind("vxlan")) {
            return link.master().isPresent();
        }
        return link.details().kind().isEmpty() && squeezes > before.squeezes && growth(before, key) >= MIN_BURST;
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
