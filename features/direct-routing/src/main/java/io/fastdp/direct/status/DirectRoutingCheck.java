package io.fastdp.direct.status;

import com.google.common.collect.Lists;
import io.fastdp.base.text.Abridged;
import io.fastdp.diagnostics.doctor.check.Check;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.Finding.Severity;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.direct.path.TunnelReason;
import io.fastdp.direct.status.DirectRoutingReport.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The {@code fastdp doctor} check of a node with {@code --direct-routing}: it reports why packets use the tunnel all the
 * same. The findings are warnings, because the tunnel still carries the traffic. A reason is reported only if it lasted
 * for the whole scan.
 */
final class DirectRoutingCheck implements Check {
    /** These are normal for some peers of a cluster with several sites, and are reported only if they apply to all. */
    private static final Set<TunnelReason> BY_DESIGN =
            Set.of(TunnelReason.ENCRYPTED, TunnelReason.HOST_IPSEC, TunnelReason.OTHER_SEGMENT);

    private static final String OR_TURN_OFF = "; or remove --direct-routing";
    private static final int MAX_EVIDENCE = 5;

    /** What the paths of one finding have in common. */
    private record Cause(TunnelReason reason, boolean ipv6) {}

    @Override
    public List<Finding> of(NodeReadings readings) {
        Optional<AgentReport> report = readings.agent().report();
        Optional<DirectRoutingReport> before =
                readings.agent().earlier().flatMap(it -> it.section(DirectRoutingReport.SECTION));
        Optional<DirectRoutingReport> now = report.flatMap(it -> it.section(DirectRoutingReport.SECTION));
        if (now.isEmpty() || before.isEmpty()) {
            return List.of();
        }
        if (now.get().unavailable().isPresent()) {
            return now.get().unavailable().equals(before.get().unavailable())
                    ? unavailable(now.get(), report.orElseThrow())
                    : List.of();
        }
        boolean hasNoEffect = now.get().paths().stream()
                .allMatch(path -> path.reason().filter(BY_DESIGN::contains).isPresent());
        Set<Path> earlier = Set.copyOf(Lists.transform(before.get().paths(), Path::withoutTraffic));
        Map<Cause, List<Path>> byCause = new LinkedHashMap<>();
        for (Path path : Lists.transform(now.get().paths(), Path::withoutTraffic)) {
            path.reason()
                    .filter(reason -> earlier.contains(path) && reason != TunnelReason.PROBING)
                    .filter(reason -> hasNoEffect || !BY_DESIGN.contains(reason))
                    .map(reason -> cause(reason, path))
                    .ifPresent(cause -> byCause.computeIfAbsent(cause, key -> new ArrayList<>())
                            .add(path));
        }
        return byCause.entrySet().stream()
                .map(entry -> tunnelled(entry.getKey(), entry.getValue(), report.orElseThrow()))
                .toList();
    }

    /** The IP version counts only for the reasons that can differ between the two paths to a peer. */
    private static Cause cause(TunnelReason reason, Path path) {
        return new Cause(
                reason, (reason == TunnelReason.PROBES_LOST || reason == TunnelReason.STATEFUL_FILTER) && path.ipv6());
    }

    private static List<Finding> unavailable(DirectRoutingReport routing, AgentReport report) {
        TunnelReason reason = routing.unavailable().orElseThrow();
        if (reason == TunnelReason.NO_PROBE_ADDRESS
                && report.ipam().filter(ipam -> ipam.entries().isEmpty()).isPresent()) {
            return List.of(); // the peers divide the range when the first container starts
        }
        return List.of(Finding.of(
                Severity.WARNING,
                "direct routing is unavailable, so all container traffic uses the tunnel: "
                        + TunnelReasonText.of(reason),
                toDo(reason),
                routing.error().stream().toArray(String[]::new)));
    }

    private static Finding tunnelled(Cause cause, List<Path> paths, AgentReport report) {
        List<String> peers = paths.stream()
                .map(Path::peer)
                .distinct()
                .map(peer -> report.router()
                        .connectionTo(peer)
                        .map(ConnectionReport::remote)
                        .orElse(peer))
                .toList();
        List<String> evidence = new ArrayList<>();
        if (peers.size() > 1) {
            evidence.add(Abridged.join(peers, MAX_EVIDENCE));
        }
        String why = TunnelReasonText.of(cause.reason());
        return Finding.of(
                        Severity.WARNING,
                        (cause.ipv6() ? "IPv6 " : "") + "container traffic to "
                                + (peers.size() == 1 ? peers.get(0) : peers.size() + " nodes")
                                + " uses the tunnel instead of direct routing: " + why,
                        toDo(cause.reason()),
                        evidence.toArray(String[]::new))
                .about(cause.reason() + " " + cause.ipv6() + " " + why);
    }

    private static String toDo(TunnelReason reason) {
        return switch (reason) {
            case NO_LINUX_BRIDGE -> "restart the agent without --no-bridged-fastdp" + OR_TURN_OFF;
            case NO_ADDRESS_RANGE -> "give all agents the same --ipalloc-range" + OR_TURN_OFF;
            case WEAVE_NPC ->
                "remove weave-npc and --expect-npc, and let the agent enforce network policies" + OR_TURN_OFF;
            case KERNEL_ERROR ->
                "run `modprobe -a nf_tables nft_fwd_netdev nft_ct sch_ingress cls_u32 act_mirred`, or use a"
                        + " kernel that has these modules; the agent retries by itself" + OR_TURN_OFF;
            case NO_PROBE_ADDRESS ->
                "run `fastdp status ipam` to see whether the range is full or its owners are unreachable";
            case ENCRYPTED ->
                "if container traffic may cross the nodes' network unencrypted, name that network in --trusted-subnets on"
                        + " both nodes" + OR_TURN_OFF;
            case OTHER_SEGMENT ->
                "connect the agents by addresses of one Ethernet segment, with no router or VPN between them"
                        + OR_TURN_OFF;
            case NOT_OFFERED ->
                "start the other node's agent with --direct-routing, and upgrade it if it is older; otherwise run `fastdp doctor` there";
            case STATEFUL_FILTER ->
                "let the firewall of the hypervisor or the network pass all packets within the containers' range,"
                        + " including those that its connection tracking considers invalid" + OR_TURN_OFF;
            case HOST_IPSEC ->
                "if container traffic may cross the nodes' network unencrypted, exempt the nodes' addresses from"
                        + " the policies that `ip xfrm policy` lists on both nodes" + OR_TURN_OFF;
            case PROBING -> "wait a few seconds";
            case PROBES_LOST ->
                "let the network carry container addresses: turn off the cloud's source/destination check or port"
                        + " security, or the switch's IP source guard, and allow the containers' range in security groups"
                        + OR_TURN_OFF;
        };
    }
}
