package io.fastdp.controller.gateway;

import com.google.common.collect.Sets;
import com.google.common.net.InetAddresses;
import io.fastdp.base.concurrent.MonotonicTime;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.base.retry.RetryTimer;
import io.fastdp.base.text.Abridged;
import io.fastdp.controller.config.FixedRange;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.firewall.ExternalPolicyMode;
import io.fastdp.firewall.FirewallMode;
import io.fastdp.firewall.RoutedAccess;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.route.IpPrefix;
import java.io.Closeable;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps other hosts from routing new connections into the container network through the containers' gateway (ADR 79), and
 * reports the sources that it refuses. An IP version has its table of {@link RoutedRules} only while the bridge has such a
 * gateway, because the table turns on connection tracking. The tables stay when the agent stops. Guarded by the lock of
 * {@link HostGateway}; blocks on the kernel.
 */
public final class RoutedFilter implements Closeable {
    public static final Duration AUDIT_INTERVAL = Duration.ofSeconds(1);

    private static final String REFUSED = "routed connections: refused";
    private static final String UNFILTERED = "routed connections: unfiltered";
    private static final int SHOWN = 5;
    private static final Logger LOG = LoggerFactory.getLogger(RoutedFilter.class);

    private final String bridge;
    private final Settings settings;
    private final FixedRange fixed;
    private final List<IpPrefix> ranges;
    private final boolean isIpv6Routed;
    private final boolean hasHostRules;
    private final Supplier<? extends Collection<InetAddress>> nodes;
    private final OpenProblems problems;
    private final List<Family> families;
    private Set<String> reported = Set.of();

    /**
     * What the launch flags admit.
     *
     * @param sources {@code --admit-routed}
     */
    public record Settings(List<IpPrefix> sources) {}

    /** Changes nothing yet. */
    public RoutedFilter(
            LaunchConfig config,
            NetlinkKernel kernel,
            Supplier<? extends Collection<InetAddress>> nodes,
            OpenProblems problems) {
        this.bridge = config.datapath().bridge();
        this.settings = config.features().get(Settings.class);
        this.fixed = config.features().get(FixedRange.class);
        this.ranges = Ipv6Range.withDerived(
                        config.ipam().range().stream().map(Cidr::network),
                        config.ipam().ipv6())
                .toList();
        this.isIpv6Routed = !config.ipam().ipv6().map(Ipv6Range::masquerade).orElse(true);
        this.hasHostRules = config.datapath().rules() != FirewallMode.OFF
                && config.datapath().hooks() != ExternalPolicyMode.ON;
        this.nodes = nodes;
        this.problems = problems;
        this.families = Stream.of(IpVersion.values())
                .map(each -> new Family(kernel, each))
                .toList();
    }

    /**
     * Writes or repairs the tables. A failure is retried by a later call.
     *
     * @param gateways the bridge's addresses that only serve as the containers' gateway
     * @param open the bridge's addresses into whose subnets the operator routes on purpose
     */
    void reconcile(List<IpPrefix> gateways, List<IpPrefix> open) {
        List<IpPrefix> destinations = new ArrayList<>();
        if (fixed.isRouted()) {
            fixed.range().ifPresent(range -> destinations.add(range.prefix()));
        }
        destinations.addAll(open);
        for (Family family : families) {
            boolean isNeeded = gateways.stream().anyMatch(each -> IpVersion.of(each.address()) == family.version)
                    && !admitsAll(family.version);
            family.reconcile(
                    isNeeded
                            ? Optional.of(new RoutedAccess(
                                    family.version, Set.copyOf(nodes.get()), settings.sources(), destinations))
                            : Optional.empty());
        }
        if (hasHostRules || forHostRules().isEmpty()) {
            problems.resolve(UNFILTERED);
        } else {
            problems.report(
                    UNFILTERED,
                    ProblemCode.HOST_RULES,
                    "other hosts can route connections to the containers, because the kernel refuses the table"
                            + " fastdp-routed: load the modules nf_tables and nft_ct");
        }
    }

    private boolean admitsAll(IpVersion version) {
        return (version == IpVersion.IPV6 && isIpv6Routed)
                || settings.sources().stream()
                        .anyMatch(each -> each.length() == 0 && IpVersion.of(each.address()) == version);
    }

    /** What the host's firewall rules must enforce instead of a table that the kernel refuses. */
    List<RoutedAccess> forHostRules() {
        return families.stream()
                .filter(each -> each.isFailing)
                .flatMap(each -> each.access.stream())
                .toList();
    }

    /** Logs the sources that the kernel has lately refused, and lists them among the agent's problems. */
    void reportRefused() throws NetlinkException {
        Set<String> sources = new TreeSet<>();
        for (Family family : families) {
            family.refused().forEach(source -> sources.add(InetAddresses.toAddrString(source)));
        }
        if (!reported.containsAll(sources)) {
            LOG.warn("Refused connections that {}", routedBy(Sets.difference(sources, reported)));
        }
        reported = sources;
        if (sources.isEmpty()) {
            problems.resolve(REFUSED);
        } else {
            problems.report(
                    REFUSED,
                    ProblemCode.ROUTED_SOURCE_REFUSED,
                    "this node refuses connections that " + routedBy(sources));
        }
    }

    /**
     * A source stays in the kernel's set for a while after it has been admitted. The probes of direct routing come from the
     * address range, and are routed while the agent stalls or starts.
     */
    private boolean lacksAdmission(InetAddress source, RoutedAccess access) {
        return !access.nodes().contains(source)
                && Stream.concat(access.sources().stream(), ranges.stream()).noneMatch(each -> each.contains(source));
    }

    private static String routedBy(Set<String> sources) {
        return "are routed into the container network from " + Abridged.join(sources, SHOWN);
    }

    @Override
    public void close() {
        families.forEach(each -> each.table.close());
    }

    /** The table of one IP version. */
    private final class Family {
        private final IpVersion version;
        private final ManagedTable table;
        private final RetryTimer retry = new RetryTimer(Duration.ofSeconds(1), Duration.ofMinutes(1));
        private Optional<RoutedAccess> access = Optional.empty();
        private boolean isFailing;

        Family(NetlinkKernel kernel, IpVersion version) {
            this.version = version;
            this.table = new ManagedTable(kernel, AgentTable.ROUTED, NftFamily.of(version));
        }

        List<InetAddress> refused() throws NetlinkException {
            if (access.isEmpty() || isFailing) {
                return List.of();
            }
            RoutedAccess now = access.get();
            // If another program has just deleted the table, the next audit restores it.
            return NetlinkCalls.ifPresent(() -> table.keys(RoutedRules.refused(version)), Errno.ENOENT)
                    .orElse(List.of())
                    .stream()
                    .map(key -> IpAddresses.exact(key.octets()))
                    .filter(source -> lacksAdmission(source, now))
                    .toList();
        }

        void reconcile(Optional<RoutedAccess> wanted) {
            boolean hasChanged = !wanted.equals(access);
            access = wanted;
            if (isFailing && !hasChanged && !retry.isDue(MonotonicTime.now())) {
                return;
            }
            try {
                table.maintain(wanted.map(it -> RoutedRules.of(bridge, it)));
                retry.succeeded();
                isFailing = false;
            } catch (NetlinkException e) {
                if (!isFailing && wanted.isPresent()) {
                    LOG.info("Cannot filter routed connections with nftables; trying iptables: {}", e.getMessage());
                }
                retry.attempted(MonotonicTime.now());
                isFailing = true;
            }
        }
    }
}
