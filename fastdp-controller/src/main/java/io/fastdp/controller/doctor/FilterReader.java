package io.fastdp.controller.doctor;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.bridge.HostParts;
import io.fastdp.controller.doctor.AgentPages.Connection;
import io.fastdp.controller.doctor.Readings.Filter;
import io.fastdp.controller.hostpath.PacketFilter;
import io.fastdp.controller.hostpath.RouteSurvey;
import io.fastdp.controller.hostpath.RouteSurvey.Cut;
import io.fastdp.controller.rules.HostRulesKeeper;
import io.fastdp.controller.rules.RulesSurvey;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteAnswer;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.route.RouteQuestion;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads what this host does with the packets of pods and of other nodes. */
final class FilterReader {
    /** Other nodes whose packets are tried. */
    private static final int MOST = 20;
    /** Where none is known, and its packets would have no source: addresses for documentation (RFC 5737). */
    private static final InetAddress UNKNOWN = InetAddresses.forString("192.0.2.7");

    private static final InetAddress OWN = InetAddresses.forString("192.0.2.8");

    private FilterReader() {}

    /**
     * Reads all.
     *
     * @param connections to other nodes, and those that are tried
     * @param root of the host's files
     */
    static Filter read(HostParts parts, int meshPort, List<Connection> connections, Path root) throws IOException {
        PacketFilter filter = PacketFilter.read(false);
        Optional<RulesSurvey> rules = HostRulesKeeper.isOff(parts.dbPrefix())
                ? Optional.empty()
                : Optional.of(RulesSurvey.look(NetlinkKernel.host(), parts.bridge()));
        // What our own rules lack says more than what it leads to.
        boolean areWell = rules.filter(
                        found -> found.places().isEmpty() || !found.flaw().isEmpty())
                .isEmpty();
        List<InetAddress> peers = connections.stream()
                .map(connection -> HostAndPort.fromString(connection.address()).getHost())
                .filter(InetAddresses::isInetAddress)
                .map(InetAddresses::forString)
                .filter(Inet4Address.class::isInstance)
                .distinct()
                .toList();
        try (RouteNetlink route = RouteNetlink.open(NetlinkKernel.host())) {
            List<Cut> cuts = RouteSurvey.look(
                    route, parts.bridge(), peers, areWell ? Optional.of(filter) : Optional.empty(), root);
            List<BlockingRule> blocks = blocks(new NodeTraffic(filter, meshPort), route, peers);
            return new Filter(rules, blocks, filter.hasServices(), cuts);
        }
    }

    private static List<BlockingRule> blocks(NodeTraffic traffic, RouteNetlink route, List<InetAddress> peers)
            throws IOException {
        List<BlockingRule> blocks = new ArrayList<>();
        for (InetAddress peer : peers.isEmpty() ? List.of(UNKNOWN) : peers.subList(0, Math.min(MOST, peers.size()))) {
            RouteAnswer answer = route.routes().ask(RouteQuestion.to(peer));
            String device = answer.refusal().isPresent()
                    ? ""
                    : route.links().get(answer.link()).map(Link::name).orElse("");
            traffic.blocks(new NodeTraffic.Path(answer.source().orElse(OWN), peer, device)).stream()
                    .filter(block -> !blocks.contains(block))
                    .forEach(blocks::add);
        }
        return blocks;
    }
}
