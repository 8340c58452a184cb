package io.fastdp.flows.count;

import com.google.common.collect.Maps;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.flows.count.CounterBaseline.Reading;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.nft.CountedElement;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.TableName;
import io.fastdp.netlink.route.IpPrefix;
import java.io.Closeable;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps the tables of {@link CountingRules} in the kernel, and reads what they have counted. Not thread-safe; blocks. */
public final class ConnectionCounters implements Closeable {
    private static final Path IPVS_SERVICES = Path.of("/proc/net/ip_vs");
    private static final int IPVS_HEADER_LINES = 3;

    private final NetlinkKernel kernel;
    private final String bridge;
    private final List<IpPrefix> networks;
    private final Table tracked;
    private final Table untracked;

    /**
     * How complete the counts of one read are.
     *
     * @param missed the connections that were not counted, because a set was full or their source was over its limit
     * @param isContinuous whether the kernel has kept all counts since the previous read
     * @param onlyTcp whether bridged packets bypass conntrack, so that only their TCP connections are counted
     */
    public record Coverage(long missed, boolean isContinuous, boolean onlyTcp) {}

    public ConnectionCounters(NetlinkKernel kernel, String bridge, List<IpPrefix> networks) {
        this.kernel = kernel;
        this.bridge = bridge;
        this.networks = networks;
        tracked = new Table(NftFamily.INET);
        untracked = new Table(NftFamily.BRIDGE);
    }

    /** Reports the connections that have begun since the previous read, and creates or repairs the tables. */
    public Coverage poll(Consumer<Observation> sink) throws IOException {
        Set<IpVersion> bypassing = Sysctl.withoutBridgeNetfilter();
        bypassing.removeIf(
                version -> version == IpVersion.IPV6 && networks.stream().noneMatch(IpPrefix::isIpv6));
        long previous = tracked.lastDump;
        OptionalLong missed = tracked.poll(sink);
        long missedOnBridge = untracked.poll(sink).orElse(0);
        boolean wasDamaged = tracked.table.repair();
        tracked.maintain(Optional.of(tracked.rules().tracked(hasIpvsServices())));
        untracked.maintain(
                bypassing.isEmpty()
                        ? Optional.empty()
                        : Optional.of(untracked.rules().untracked(bypassing)));
        return new Coverage(
                missed.orElse(0) + missedOnBridge,
                missed.isPresent() && !wasDamaged && tracked.lastDump - previous < CountingRules.TIMEOUT.toMillis(),
                !bypassing.isEmpty());
    }

    private static boolean hasIpvsServices() throws IOException {
        try (Stream<String> lines = Files.lines(IPVS_SERVICES)) {
            return lines.skip(IPVS_HEADER_LINES).findAny().isPresent();
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /** Saves the baselines, so that the next agent can report the connections that begin while no agent runs. */
    public void write(DataOutput out) throws IOException {
        for (Table each : List.of(tracked, untracked)) {
            out.writeLong(each.lastDump);
            out.writeLong(each.missed);
            for (CounterBaseline baseline : each.baselines.values()) {
                baseline.write(out);
            }
        }
    }

    public void read(DataInput in) throws IOException {
        for (Table each : List.of(tracked, untracked)) {
            each.lastDump = in.readLong();
            each.missed = in.readLong();
            for (CounterBaseline baseline : each.baselines.values()) {
                baseline.read(in);
            }
        }
    }

    /** Leaves the tables in the kernel, where they keep counting. */
    @Override
    public void close() {
        tracked.table.close();
        untracked.table.close();
    }

    private final class Table {
        private final TableName name;
        private final ManagedTable table;
        private final Map<Zone, CounterBaseline> baselines =
                Maps.toMap(List.of(Zone.values()), zone -> new CounterBaseline());

        /**
         * When the previous dump began, or when the table was created. It is 0 while there is no table with a baseline.
         */
        private long lastDump;

        private long missed;

        private Table(NftFamily family) {
            name = AgentTable.FLOWS.in(family);
            table = new ManagedTable(kernel, AgentTable.FLOWS, family);
        }

        /**
         * Reports the new connections. Returns how many were missed, or empty if the table is absent or has no
         * baseline.
         */
        private OptionalLong poll(Consumer<Observation> sink) throws IOException {
            Long total = lastDump == 0 ? null : table.packets().get(CountingRules.MISSED);
            if (total == null) {
                baselines.values().forEach(CounterBaseline::clear);
                lastDump = 0;
                missed = 0;
                return OptionalLong.empty();
            }
            long start = Interval.now();
            try (NftNetlink nft = NftNetlink.open(kernel)) {
                for (Map.Entry<Zone, CounterBaseline> each : baselines.entrySet()) {
                    poll(nft, each.getKey(), each.getValue(), sink);
                }
            }
            long added = Math.max(0, total - missed);
            lastDump = start;
            missed = total;
            return OptionalLong.of(added);
        }

        private void poll(NftNetlink nft, Zone zone, CounterBaseline baseline, Consumer<Observation> sink)
                throws IOException {
            long start = Interval.now();
            List<CountedElement> elements = new ArrayList<>();
            nft.eachCounted(name, zone.tried(), elements::add);
            Interval dump = new Interval(start, Interval.now());
            CounterBaseline.PassedLookup passed = key -> {
                long asked = Interval.now();
                return nft.counted(name, zone.passed(), key)
                        .map(it -> new Reading(it, new Interval(asked, Interval.now())));
            };
            for (CountedElement each : elements) {
                baseline.advance(new Reading(each, dump), lastDump, passed, sink);
            }
            baseline.expire(start);
        }

        private CountingRules rules() {
            return new CountingRules(
                    bridge,
                    networks,
                    baselines.entrySet().stream()
                            .flatMap(each ->
                                    each.getValue().sourcesWith(each.getKey().quota()))
                            .collect(Collectors.toSet()));
        }

        private void maintain(Optional<TableContent> wanted) throws IOException {
            if (lastDump == 0 && wanted.isPresent()) {
                long now = Interval.now();
                table.replace(wanted.get()); // The counters of an older table have no baseline.
                lastDump = now;
            }
            table.maintain(wanted);
        }
    }
}
