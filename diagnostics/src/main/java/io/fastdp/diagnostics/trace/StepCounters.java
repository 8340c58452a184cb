package io.fastdp.diagnostics.trace;

import io.fastdp.base.json.JsonRecord;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.diagnostics.doctor.reading.NodeTrafficBlockFinder;
import io.fastdp.diagnostics.host.DeviceCounters;
import io.fastdp.diagnostics.packetpath.FirewallSimulator;
import io.fastdp.diagnostics.trace.CapturePoint.Site;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.xfrm.InstalledAssociation;
import io.fastdp.netlink.xfrm.XfrmNetlink;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A snapshot of the kernel's packet counters along the path that {@code fastdp trace} predicts: those of devices,
 * datapath flows, firewall rules, IPVS and IPsec. Two snapshots show how many packets each step of the path handled in
 * between. Immutable.
 *
 * @param values the value of each counter
 * @param pods the pods whose devices were read
 * @param rules the host's firewall rules with their counters
 * @param traffic finds the firewall rules that drop traffic between nodes
 */
record StepCounters(
        Map<Counter, Long> values,
        Map<Site, ContainerDevice> pods,
        FirewallSimulator rules,
        NodeTrafficBlockFinder traffic) {

    /**
     * Identifies a kernel counter.
     *
     * @param kind the type of object that has the counter
     * @param name the name of that object
     * @param drops whether it counts dropped packets rather than passed ones
     */
    record Counter(Kind kind, String name, boolean drops) {
        /** Counts the connections that network policies refuse. */
        static final Counter POLICIES = new Counter(Kind.POLICIES, "", true);
        /** Counts the packets of all IPVS services. */
        static final Counter IPVS = new Counter(Kind.IPVS, "", false);

        enum Kind {
            DEVICE,
            FLOW,
            POLICIES,
            IPSEC,
            RULE,
            FIREWALL,
            IPVS
        }

        static Counter of(CapturePoint place) {
            String direction = place.outgoing() ? " out " : " in ";
            return new Counter(Kind.DEVICE, place.site() + direction + place.device(), false);
        }

        /** Counts the packets of the datapath flow with this id. */
        static Counter flow(String identity, boolean drops) {
            return new Counter(Kind.FLOW, identity, drops);
        }

        /** Counts the IPsec packets to and from another host. */
        static Counter ipsec(InetAddress host) {
            return new Counter(Kind.IPSEC, host.getHostAddress(), false);
        }

        /** Counts the packets of the firewall rule with this key. */
        static Counter rule(String text, boolean drops) {
            return new Counter(Kind.RULE, text, drops);
        }

        /**
         * Counts the packets of a rule that drops traffic between nodes, as returned by {@link
         * NodeTrafficBlockFinder#blocked}.
         */
        static Counter firewall(String text) {
            return new Counter(Kind.FIREWALL, text, true);
        }

        /** Returns whether the counter is read together with the firewall rules. */
        boolean isOfRules() {
            return kind == Kind.RULE || kind == Kind.FIREWALL;
        }

        private Counter ofDrops() {
            return new Counter(kind, name, true);
        }
    }

    /**
     * The number of packets that a step handled during the trace.
     *
     * @param dropped whether they were dropped rather than passed
     */
    record Count(long packets, boolean dropped) {

        /** The JSON form, in which the member's name says what was counted. */
        record Members(Optional<Long> passed, Optional<Long> dropped) implements JsonRecord {
            Count toCount() {
                return new Count(dropped.or(() -> passed).orElse(0L), dropped.isPresent());
            }
        }

        Members members() {
            Optional<Long> number = Optional.of(packets);
            return dropped ? new Members(Optional.empty(), number) : new Members(number, Optional.empty());
        }

        /** Returns the text to display. */
        String text() {
            return packets + (dropped ? " dropped" : "");
        }
    }

    /**
     * Reads the counters along the packet's path through this node.
     *
     * @param here the site that this host represents
     * @param newRules the firewall's rules, if they were read again; otherwise its counters are those of the context
     */
    static StepCounters read(
            HostReader host,
            Site here,
            TraceContext context,
            Optional<FirewallSimulator> newRules,
            Optional<Long> policyDrops)
            throws IOException {
        Map<Site, ContainerDevice> pods = new EnumMap<>(Site.class);
        context.source().pod().ifPresent(pod -> pods.put(Site.SOURCE, pod));
        context.target().pod().ifPresent(pod -> pods.put(Site.DESTINATION, pod));
        NodeTrafficBlockFinder traffic = context.traffic();
        if (newRules.isPresent()) {
            traffic = NodeTrafficBlockFinder.of(newRules.get(), context.agent().peer(), traffic.meshPort());
        }
        Map<Counter, Long> values = new HashMap<>();
        devices(here, DeviceCounters.read(), values);
        for (Map.Entry<Site, ContainerDevice> pod : pods.entrySet()) {
            devices(pod.getKey(), pod.getValue().call(DeviceCounters::read), values);
        }
        host.flowPackets().forEach((identity, packets) -> {
            values.put(Counter.flow(identity, false), packets);
            values.put(Counter.flow(identity, true), packets);
        });
        IpvsServices.packets().ifPresent(packets -> values.put(Counter.IPVS, packets));
        policyDrops.ifPresent(packets -> values.put(Counter.POLICIES, packets));
        values.putAll(ipsec(host.kernel()));
        return new StepCounters(Map.copyOf(values), Map.copyOf(pods), newRules.orElse(context.rules()), traffic);
    }

    private static void devices(Site site, List<DeviceCounters> devices, Map<Counter, Long> into) {
        for (DeviceCounters device : devices) {
            for (boolean outgoing : new boolean[] {false, true}) {
                Counter passed = Counter.of(new CapturePoint(site, device.name(), outgoing));
                DeviceCounters.Direction counted = outgoing ? device.sent() : device.received();
                into.put(passed, counted.packets());
                into.put(passed.ofDrops(), counted.drops());
            }
        }
    }

    /** Returns the IPsec packet counts of both directions together, for each host. */
    private static Map<Counter, Long> ipsec(NetlinkKernel kernel) {
        try (XfrmNetlink xfrm = XfrmNetlink.open(kernel)) {
            Map<Counter, Long> packets = new HashMap<>();
            for (InstalledAssociation each : xfrm.allAssociations()) {
                packets.merge(Counter.ipsec(each.association().receiver()), each.packets(), Long::sum);
                packets.merge(Counter.ipsec(each.association().sender()), each.packets(), Long::sum);
            }
            return Collections.unmodifiableMap(packets);
        } catch (NetlinkException e) {
            return Map.of(); // this kernel has no IPsec
        }
    }

    private Optional<Long> value(Counter counter) {
        return switch (counter.kind()) {
            case RULE -> rules.packets(counter.name());
            case FIREWALL -> traffic.filter().packets(counter.name());
            default -> Optional.ofNullable(values.get(counter));
        };
    }

    /** The readings before and after the probe was sent. Immutable. */
    record Span(StepCounters before, StepCounters after) {
        /**
         * Returns how many packets a step dropped, or if none, how many it passed. Returns empty if it has no counter.
         *
         * @param probeSeen whether the probe was seen on the step's device, whose drops may be those of other traffic
         */
        Optional<Count> at(TraceStep step, boolean probeSeen) {
            // A service may have chosen a different pod than the one that was read first.
            boolean isOther = step.place()
                    .map(CapturePoint::site)
                    .filter(site -> !port(before, site).equals(port(after, site)))
                    .isPresent();
            if (isOther
                    || step.counter().isEmpty()
                    || after.value(step.counter().get()).isEmpty()) {
                return Optional.empty();
            }
            Counter counter = step.counter().get();
            // A device can still drop an outgoing packet that was seen on it.
            boolean hasPassed = probeSeen && difference(counter) > 0;
            long dropped = counter.kind() == Counter.Kind.DEVICE && !hasPassed ? difference(counter.ofDrops()) : 0;
            return Optional.of(
                    dropped > 0 ? new Count(dropped, true) : new Count(difference(counter), counter.drops()));
        }

        private static Optional<String> port(StepCounters of, Site site) {
            return Optional.ofNullable(of.pods().get(site)).map(ContainerDevice::port);
        }

        private long difference(Counter counter) {
            // A new counter started at 0, and one that was reset may be lower than before.
            return Math.max(
                    0, after.value(counter).orElse(0L) - before.value(counter).orElse(0L));
        }
    }
}
