package io.fastdp.diagnostics.trace;

import com.google.common.primitives.Ints;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.trace.DirectRoute.Leg;
import io.fastdp.diagnostics.trace.TraceContext.Hop;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.Sysctl;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Optional;

/**
 * Finds out for {@code fastdp trace} whether a packet is routed directly. The kernel's sets decide that. The
 * agent's report only supplies the reason why a path is not in use. Confined to one thread.
 */
final class DirectRouteReader {
    private final DirectRouteSource paths;
    private final HostReader host;
    private final TraceContext context;
    private final InetAddress source;
    private final InetAddress target;

    DirectRouteReader(DirectRouteSource paths, HostReader host, TraceContext context) {
        this.paths = paths;
        this.host = host;
        this.context = context;
        this.source = context.question().source();
        this.target = context.target().ip();
    }

    /**
     * Returns what the source's node does with the packet.
     *
     * @param agentReport empty if the agent does not respond
     */
    DirectRoute departure(Optional<AgentReport> agentReport) throws IOException {
        Optional<AgentReport> report = agentReport.filter(paths::isOn);
        if (context.target().pod().isPresent()) {
            return DirectRoute.OFF;
        }
        Optional<? extends DirectRouteSource.Sets> sets = paths.read(host.kernel(), IpVersion.of(target));
        if (report.isEmpty() && sets.filter(DirectRouteSource.Sets::isLeased).isEmpty()) {
            return DirectRoute.OFF;
        }
        if (context.source().pod().isEmpty()) {
            return DirectRoute.tunnel("the host itself sends it", DirectRoute.DEFAULT_TTL);
        }
        int ttl = defaultTtl(context.source().pod().get());
        // A second probe goes straight to the Service's backend, and must stay in the tunnel as well.
        int tunnelTtl = context.isForService() ? DirectRoute.MAX_TTL : ttl;
        Optional<String> obstacle =
                sets.isEmpty() ? Optional.of("the kernel has no tables for it") : obstacle(sets.get(), ttl);
        if (obstacle.isPresent()) {
            return DirectRoute.tunnel(report.flatMap(this::reason).orElse(obstacle.get()), tunnelTtl);
        }
        return context.agent()
                .connection()
                .map(to -> DirectRoute.by(
                        new Leg(to.device(), true, sets.orElseThrow().sendsMasqueraded()), ttl))
                .orElse(DirectRoute.OFF);
    }

    /** Returns why the kernel leaves the packet in the tunnel, if it does. */
    private Optional<String> obstacle(DirectRouteSource.Sets sets, int ttl) {
        if (ttl == DirectRoute.MAX_TTL) {
            return Optional.of("the sender's TTL is " + ttl);
        }
        if (!sets.isSender(source)) {
            return Optional.of("the sender's address is not that of a known container in the allocation range");
        }
        Optional<Hop> first = context.source().hop();
        if (!context.isForService()
                && first.filter(hop -> hop.address().equals(target)).isEmpty()) {
            return Optional.of("the sender uses a gateway");
        }
        Optional<MacAddress> mac = context.isForService() ? Optional.empty() : first.flatMap(Hop::mac);
        if (sets.nodeOf(target, mac).isEmpty()) {
            return Optional.of("the receiver's address is not that of a known container in the allocation range");
        }
        if (context.target().service().equals(IpvsServices.NAME)) {
            return Optional.of("IPVS forwards it");
        }
        if (context.isForService() && !context.host().filtersBridge()) {
            return Optional.of("the host's firewall does not see bridged packets, which Services need");
        }
        return sets.isLeased() ? Optional.empty() : Optional.of("the agent has stopped renewing its lease");
    }

    /** Returns the agent's reason for not using the path to the target's node. */
    private Optional<String> reason(AgentReport report) {
        if (!context.agent().relays().isEmpty()) {
            return Optional.of("the nodes have no connection to each other");
        }
        return paths.whyTunnelled(
                report, context.agent().owner().map(owner -> owner.name()), target instanceof Inet6Address);
    }

    private int defaultTtl(ContainerDevice pod) throws IOException {
        String setting =
                target instanceof Inet6Address ? "ipv6/conf/" + pod.device() + "/hop_limit" : "ipv4/ip_default_ttl";
        return pod.call(() -> Sysctl.read(setting)).map(Ints::tryParse).orElse(DirectRoute.DEFAULT_TTL);
    }

    /** Returns what the destination's node does with the packet, which arrives on a device from a MAC address. */
    Optional<Leg> arrival(String device, MacAddress sender) throws IOException {
        Optional<? extends DirectRouteSource.Sets> sets = paths.read(host.kernel(), IpVersion.of(target));
        return context.host()
                .link(device)
                .map(card -> new Leg(
                        device,
                        sets.filter(it -> it.accepts(card.index(), sender, source))
                                .isPresent(),
                        false));
    }
}
