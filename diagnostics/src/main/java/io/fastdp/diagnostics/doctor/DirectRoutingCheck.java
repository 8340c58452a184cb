package io.fastdp.diagnostics.doctor;

import com.google.common.collect.Lists;
import io.fastdp.base.text.Abridged;
import io.fastdp.diagnostics.doctor.Finding.Severity;
import io.fastdp.diagnostics.packetpath.FirewallRuleDescription;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.DirectRoutingReport;
import io.fastdp.diagnostics.report.DirectRoutingReport.Path;
import io.fastdp.diagnostics.report.TunnelReasonText;
import io.fastdp.direct.path.TunnelReason;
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
    private static final Set<TunnelReason> BY_DESIGN = Set.of(TunnelReason.ENCRYPTED, TunnelReason.OTHER_SEGMENT);

    private static final String OR_TURN_OFF = "; or remove --direct-routing";
    private static final String AND_SAVE = ", and add the rule to the firewall's configuration";
    private static final int MAX_EVIDENCE = 5;

    /** What the paths of one finding have in common. */
    private record Cause(TunnelReason reason, boolean ipv6, Optional<FirewallRuleDescription> rule) {}

    @Override
    public List<Finding> of(NodeReadings readings) {
        Optional<AgentReport> report = readings.agent().report();
        Optional<DirectRoutingReport> before = readings.agent().earlier().flatMap(AgentReport::directRouting);
        Optional<DirectRoutingReport> now = report.flatMap(AgentReport::directRouting);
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
                    .map(reason -> cause(reason, path, readings))
                    .ifPresent(cause -> byCause.computeIfAbsent(cause, key -> new ArrayList<>())
                            .add(path));
        }
        return byCause.entrySet().stream()
                .map(entry -> tunnelled(entry.getKey(), entry.getValue(), report.orElseThrow()))
                .toList();
    }

    /** The IP version counts only for the reasons that can differ between the two paths to a peer. */
    private static Cause cause(TunnelReason reason, Path path, NodeReadings readings) {
        boolean dependsOnVersion = reason == TunnelReason.FORWARDING_OFF || reason == TunnelReason.PROBES_LOST;
        return new Cause(
                reason,
                dependsOnVersion && path.ipv6(),
                Optional.ofNullable(readings.directPaths().dropRules().get(path)));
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
                toDo(new Cause(reason, false, Optional.empty()), report),
                routing.error().stream().toArray(String[]::new)));
    }

    private static Finding tunnelled(Cause cause, List<Path> paths, AgentReport report) {
        List<String> peers = paths.stream()
                .map(path -> report.router()
                        .connectionTo(path.peer())
                        .map(ConnectionReport::remote)
                        .orElse(path.peer()))
                .distinct()
                .toList();
        List<String> evidence = new ArrayList<>();
        cause.rule().ifPresent(rule -> evidence.add(rule.text()));
        if (peers.size() > 1) {
            evidence.add(Abridged.join(peers, MAX_EVIDENCE));
        }
        String why = cause.rule()
                .map(rule -> rule.program() + " drops forwarded packets between container addresses")
                .orElse(TunnelReasonText.of(cause.reason()));
        Finding finding = Finding.of(
                        Severity.WARNING,
                        (cause.ipv6() ? "IPv6 " : "") + "container traffic to "
                                + (peers.size() == 1 ? peers.get(0) : peers.size() + " nodes")
                                + " uses the tunnel instead of direct routing: " + why,
                        toDo(cause, report),
                        evidence.toArray(String[]::new))
                .about(cause.reason() + " " + cause.ipv6() + " " + why);
        return cause.reason() == TunnelReason.FORWARDING_OFF && !cause.ipv6()
                ? finding.repairedBy("sysctl", "-w", "net.ipv4.ip_forward=1")
                : finding;
    }

    private static String toDo(Cause cause, AgentReport report) {
        return switch (cause.reason()) {
            case NO_LINUX_BRIDGE -> "restart the agent without --no-bridged-fastdp" + OR_TURN_OFF;
            case NO_ADDRESS_RANGE -> "give all agents the same --ipalloc-range" + OR_TURN_OFF;
            case WEAVE_NPC ->
                "remove weave-npc and --expect-npc, and let the agent enforce network policies" + OR_TURN_OFF;
            case KERNEL_ERROR ->
                "run `modprobe -a nf_tables nft_meta_bridge nf_conntrack nft_ct nft_nat nft_chain_nat`, or use a"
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
                "start the other node's agent with --direct-routing; if it has that flag, run `fastdp doctor` there";
            case FORWARDING_OFF -> forwardingToDo(cause.ipv6());
            case PROBING -> "wait a few seconds";
            case PROBES_LOST ->
                cause.rule()
                        .map(rule -> firewallToDo(rule, cause.ipv6(), range(report, cause.ipv6())))
                        .orElse("run `fastdp doctor` on the other node, whose firewall or forwarding setting may be the"
                                + " cause; otherwise let the network carry container addresses: turn off the cloud's"
                                + " source/destination check or port security, or the switch's IP source guard, and allow"
                                + " the containers' range in security groups" + OR_TURN_OFF);
        };
    }

    /** A host that forwards IPv6 ignores router advertisements by default, and may lose its default route. */
    private static String forwardingToDo(boolean ipv6) {
        return (ipv6
                        ? "set accept_ra=2 for devices that get routes from router advertisements; then run `sysctl -w"
                                + " net.ipv6.conf.all.forwarding=1`"
                        : "run `sysctl -w net.ipv4.ip_forward=1`")
                + " and add the setting to /etc/sysctl.d/99-fastdp.conf";
    }

    private static String firewallToDo(FirewallRuleDescription rule, boolean ipv6, String range) {
        String ip = ipv6 ? "ip6" : "ip";
        String withoutCommand =
                "change that rule, or insert one before it, to accept packets from " + range + " to " + range;
        return switch (rule.program()) {
            case "firewalld" ->
                "run `firewall-cmd --permanent --zone=trusted --add-source=" + range + " && firewall-cmd --reload`";
            case "ufw" -> "run `ufw route allow from " + range + " to " + range + "`";
            case FirewallRuleDescription.IPTABLES ->
                rule.location()
                        .map(at -> "run `%stables%s -t %s -I %s -s %s -d %s -j ACCEPT`"
                                        .formatted(
                                                ip,
                                                at.isLegacy() ? "-legacy" : "",
                                                at.table(),
                                                at.chain(),
                                                range,
                                                range)
                                + AND_SAVE)
                        .orElse(withoutCommand);
            case FirewallRuleDescription.NFTABLES ->
                rule.location()
                        .map(at -> "run `nft insert rule %s %s %s %s saddr %s %s daddr %s accept`"
                                        .formatted(at.family(), at.table(), at.chain(), ip, range, ip, range)
                                + AND_SAVE)
                        .orElse(withoutCommand);
            default -> withoutCommand;
        };
    }

    private static String range(AgentReport report, boolean ipv6) {
        return (ipv6
                        ? report.ipv6().map(range -> range.prefix().toString())
                        : report.ipam().map(ipam -> ipam.range().toString()))
                .orElse("RANGE");
    }
}
