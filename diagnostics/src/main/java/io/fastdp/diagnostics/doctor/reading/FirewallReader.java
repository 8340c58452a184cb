package io.fastdp.diagnostics.doctor.reading;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.BlockingRule;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.Filter;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.TunnelRoute;
import io.fastdp.diagnostics.packetpath.FirewallSimulator;
import io.fastdp.diagnostics.packetpath.ReachabilityCheck;
import io.fastdp.diagnostics.packetpath.ReachabilityCheck.Blockage;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.firewall.HostRulesReconciler;
import io.fastdp.firewall.InstalledRules;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteAnswer;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.route.RouteQuestion;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Reads the host's firewall rules and routes for {@code fastdp doctor}, and works out whether they block the traffic of
 * pods or the traffic between nodes.
 */
public final class FirewallReader {
    /** The maximum number of peers for which the rules are evaluated. */
    private static final int MAX_PEERS = 20;
    /** Documentation addresses (RFC 5737) stand in for an unknown peer and for a missing source address. */
    private static final InetAddress PLACEHOLDER_PEER = InetAddresses.forString("192.0.2.7");

    private static final InetAddress PLACEHOLDER_SOURCE = InetAddresses.forString("192.0.2.8");
    private static final InetAddress PLACEHOLDER_SOURCE_IPV6 = InetAddresses.forString("2001:db8::8");

    private FirewallReader() {}

    /**
     * Reads and evaluates the rules and routes.
     *
     * @param connections the connections to other nodes, including attempts
     * @param ipv6Only whether pods have no IPv4 addresses
     * @param root the host's root directory
     */
    public static Filter read(
            NetlinkKernel kernel,
            HostResourceNames parts,
            int meshPort,
            List<ConnectionReport> connections,
            boolean ipv6Only,
            Path root)
            throws IOException {
        FirewallSimulator filter = FirewallSimulator.read(kernel, IpVersion.IPV4);
        Optional<InstalledRules> rules = HostRulesReconciler.isOff(parts.dbPrefix())
                ? Optional.empty()
                : Optional.of(InstalledRules.scan(kernel, parts.bridge()));
        // If fastdp's own rules are faulty, that fault is reported instead of the drops that it causes.
        boolean rulesIntact = rules.stream()
                .allMatch(it -> !it.backends().isEmpty() && it.problem().isEmpty());
        List<InetAddress> peers = peers(connections, Inet4Address.class);
        List<InetAddress> ipv6Peers = peers(connections, Inet6Address.class);
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            List<Blockage> cuts = new ArrayList<>();
            if (!ipv6Only) {
                Optional<FirewallSimulator> checked = rulesIntact ? Optional.of(filter) : Optional.empty();
                cuts.addAll(ReachabilityCheck.check(route, parts.bridge(), false, peers, checked, root));
            }
            NodeTraffic traffic =
                    new NodeTraffic(route, connections, new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
            traffic.evaluate(
                    new NodeTrafficBlockFinder(filter, meshPort),
                    peers.isEmpty() && ipv6Peers.isEmpty() ? List.of(PLACEHOLDER_PEER) : peers);
            boolean hasIpv6 = hasDerivedIpv6Address(route, parts.bridge());
            boolean servicesOfIpv6 = false;
            List<IpPrefix> clusterCidrs = new ArrayList<>();
            filter.clusterCidr().ifPresent(clusterCidrs::add);
            if (hasIpv6 || !ipv6Peers.isEmpty()) {
                FirewallSimulator ipv6Filter = FirewallSimulator.read(kernel, IpVersion.IPV6);
                cuts.addAll(
                        ReachabilityCheck.check(route, parts.bridge(), true, ipv6Peers, Optional.of(ipv6Filter), root));
                traffic.evaluate(new NodeTrafficBlockFinder(ipv6Filter, meshPort), ipv6Peers);
                servicesOfIpv6 = hasIpv6 && ipv6Filter.hasServices();
                ipv6Filter.clusterCidr().ifPresent(clusterCidrs::add);
            }
            return new Filter(
                    rules,
                    traffic.blocks(),
                    !ipv6Only && filter.hasServices(),
                    cuts,
                    servicesOfIpv6,
                    clusterCidrs,
                    traffic.routes(),
                    traffic.denials());
        }
    }

    private static List<InetAddress> peers(List<ConnectionReport> connections, Class<? extends InetAddress> family) {
        return connections.stream()
                .flatMap(connection -> connection.ipAddress().stream())
                .filter(family::isInstance)
                .distinct()
                .toList();
    }

    private static boolean hasDerivedIpv6Address(RouteNetlink route, String bridge) throws IOException {
        Optional<Link> link = route.links().get(bridge);
        return link.isPresent()
                && route.addresses().of(link.get().index()).stream()
                        .anyMatch(each -> Ipv6Range.ipv4Of(each.prefix()).isPresent());
    }

    /** Collects what the host does to the traffic between nodes. */
    private record NodeTraffic(
            RouteNetlink route,
            List<ConnectionReport> connections,
            List<BlockingRule> blocks,
            List<TunnelRoute> routes,
            List<NodeReadings.DefaultDenial> denials) {
        void evaluate(NodeTrafficBlockFinder finder, List<InetAddress> peers) throws IOException {
            for (InetAddress peer : peers.subList(0, Math.min(MAX_PEERS, peers.size()))) {
                NodeTrafficBlockFinder.Path path = pathTo(peer);
                finder.blocks(path).stream()
                        .filter(block -> !blocks.contains(block))
                        .forEach(blocks::add);
                routes.add(finder.route(path));
                finder.defaultDenial(path).ifPresent(denials::add);
            }
        }

        private NodeTrafficBlockFinder.Path pathTo(InetAddress peer) throws IOException {
            RouteAnswer answer = route.routes().ask(RouteQuestion.to(peer));
            OptionalInt port = connections.stream()
                    .filter(each -> each.ipAddress().equals(Optional.of(peer)))
                    .flatMapToInt(each -> each.dialledPort().stream())
                    .findFirst();
            return new NodeTrafficBlockFinder.Path(
                    answer.source().orElse(peer instanceof Inet6Address ? PLACEHOLDER_SOURCE_IPV6 : PLACEHOLDER_SOURCE),
                    peer,
                    port,
                    route.links().of(answer).map(Link::name).orElse(""));
        }
    }
}
