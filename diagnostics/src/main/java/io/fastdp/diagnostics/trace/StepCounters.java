package io.fastdp.diagnostics.trace;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summingLong;

import com.google.common.primitives.Longs;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.diagnostics.doctor.NodeTrafficBlockFinder;
import io.fastdp.diagnostics.packetpath.FirewallSimulator;
import io.fastdp.diagnostics.trace.CapturePoint.Site;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.xfrm.InstalledAssociation;
import io.fastdp.netlink.xfrm.XfrmNetlink;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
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
    private static final Path DEVICES = Path.of("/proc/thread-self/net/dev");
    /**
     * The columns of received packets and drops, after the device name. Those for sent packets come eight columns
     * later.
     */
    private static final int PACKETS = 1;

    private static final int DROPS = 3;
    private static final int SENT = 8;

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
            return device(place, false);
        }

        private static Counter device(CapturePoint place, boolean drops) {
            return new Counter(
                    Kind.DEVICE, place.site() + (place.outgoing() ? " out " : " in ") + place.device(), drops);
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
     * Reads all counters except those of the firewall, which are passed in.
     *
     * @param here the site that this host represents
     * @param pods the local pods that are the packet's source or destination
     */
    static StepCounters read(
            HostReader host,
            Site here,
            Map<Site, ContainerDevice> pods,
            FirewallSimulator rules,
            NodeTrafficBlockFinder traffic,
            Optional<Long> policyDrops)
            throws IOException {
        Map<Counter, Long> values = new HashMap<>();
        devices(here, values);
        for (Map.Entry<Site, ContainerDevice> pod : pods.entrySet()) {
            try (NetworkNamespace namespace =
                    NetworkNamespace.ofPath(pod.getValue().namespace())) {
                namespace.call(() -> {
                    devices(pod.getKey(), values);
                    return values;
                });
            }
        }
        host.flowPackets().forEach((identity, packets) -> {
            values.put(Counter.flow(identity, false), packets);
            values.put(Counter.flow(identity, true), packets);
        });
        IpvsServices.packets().ifPresent(packets -> values.put(Counter.IPVS, packets));
        policyDrops.ifPresent(packets -> values.put(Counter.POLICIES, packets));
        ipsec().forEach((name, packets) -> values.put(new Counter(Counter.Kind.IPSEC, name, false), packets));
        return new StepCounters(Map.copyOf(values), Map.copyOf(pods), rules, traffic);
    }

    private static void devices(Site site, Map<Counter, Long> into) throws IOException {
        for (String line : Files.readAllLines(DEVICES)) {
            int colon = line.indexOf(':');
            String[] numbers = line.substring(colon + 1).strip().split("\\s+", -1);
            if (colon > 0 && numbers.length > SENT + DROPS) {
                String name = line.substring(0, colon).strip();
                for (boolean outgoing : new boolean[] {false, true}) {
                    Counter passed = Counter.of(new CapturePoint(site, name, outgoing));
                    int first = outgoing ? SENT : 0;
                    into.put(passed, number(numbers[first + PACKETS]));
                    into.put(passed.ofDrops(), number(numbers[first + DROPS]));
                }
            }
        }
    }

    private static long number(String text) {
        Long number = Longs.tryParse(text);
        return number == null ? 0 : number;
    }

    /** Returns the IPsec packet counts of both directions together, keyed by the other host's address. */
    private static Map<String, Long> ipsec() {
        try (XfrmNetlink xfrm = XfrmNetlink.open(NetlinkKernel.host())) {
            List<InstalledAssociation> all = xfrm.allAssociations();
            Map<String, Long> packets = new HashMap<>(all.stream()
                    .collect(groupingBy(
                            each -> each.association().receiver().getHostAddress(),
                            summingLong(InstalledAssociation::packets))));
            all.stream()
                    .collect(groupingBy(
                            each -> each.association().sender().getHostAddress(),
                            summingLong(InstalledAssociation::packets)))
                    .forEach((host, received) -> packets.merge(host, received, Long::sum));
            return packets;
        } catch (NetlinkException e) {
            return Map.of(); // this kernel has no IPsec
        }
    }

    private Optional<Long> value(Counter counter) {
        return switch (counter.kind()) {
            case RULE -> rules.packets(counter.name());
            case FIREWALL -> traffic.packets(counter.name());
            default -> Optional.ofNullable(values.get(counter));
        };
    }

    /** The readings before and after the probe was sent. Immutable. */
    record Span(StepCounters before, StepCounters after) {
        /**
         * Returns how many packets a step dropped, or if none, how many it passed. Returns empty if it has no counter.
         */
        Optional<Count> at(TraceStep step) {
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
            long dropped = counter.kind() == Counter.Kind.DEVICE ? difference(counter.ofDrops()) : 0;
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
