package io.fastdp.agent.status;

import io.fastdp.base.log.Problem;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.diagnostics.report.DataPathReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.firewall.RulesStatus;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.netlink.route.IpPrefix;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A snapshot of the agent's state, for the status pages, the metrics and the report. It combines the report's sections
 * on the mesh with the snapshots that other modules publish. Immutable; may be read by any thread.
 *
 * @param version the version of this program, without a leading {@code v}
 * @param parts the names of the agent's bridge and datapath, and the path prefix of its state files
 * @param router this node's view of the mesh: its peers, routes and connections
 */
public record AgentStatus(
        String version,
        HostResourceNames parts,
        Health health,
        RouterReport router,
        DataPathReport dataPath,
        Host host,
        Features features) {

    /**
     * What is wrong with the agent.
     *
     * @param started false while parts of the agent are still starting
     * @param notReadyReason why the running agent is not ready
     * @param problems failures that are not resolved yet
     * @param hang present if the agent's main loop is stuck
     */
    public record Health(
            boolean started, Optional<Problem> notReadyReason, List<Problem> problems, Optional<String> hang) {}

    /**
     * The addresses and firewall rules of this host.
     *
     * @param ipam address allocation, if it is on
     * @param ipv6 the IPv6 range of new containers
     * @param formerIpv6 networks of other prefixes that containers still use
     * @param rules empty if the agent does not maintain any
     * @param restrictsApi whether only root can make changes through the control API
     */
    public record Host(
            NetworkRole role,
            Optional<AllocatorStatus> ipam,
            Optional<Ipv6Range> ipv6,
            List<IpPrefix> formerIpv6,
            Optional<RulesStatus> rules,
            boolean restrictsApi,
            List<String> declined) {}

    /**
     * The optional features.
     *
     * @param snapshots one for each feature that is on, each of another class
     * @param failures how often each background task has failed
     */
    public record Features(List<?> snapshots, Map<String, Long> failures) {
        public Features with(Optional<?> snapshot) {
            return new Features(
                    Stream.concat(snapshots.stream(), snapshot.stream()).toList(), failures);
        }
    }

    /** Returns a feature's snapshot; empty if the feature is off. */
    public <S> Optional<S> feature(Class<S> type) {
        return features.snapshots.stream()
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst();
    }

    /** What is shown before the agent has published anything. */
    public static AgentStatus starting(String version, HostResourceNames parts) {
        return new AgentStatus(
                version,
                parts,
                new Health(false, Optional.empty(), List.of(), Optional.empty()),
                RouterReport.EMPTY,
                new DataPathReport(DataPathReport.Type.UNKNOWN, List.of()),
                new Host(
                        NetworkRole.PRIMARY,
                        Optional.empty(),
                        Optional.empty(),
                        List.of(),
                        Optional.empty(),
                        false,
                        List.of()),
                new Features(List.of(), Map.of()));
    }

    public AgentStatus with(Health other) {
        return new AgentStatus(version, parts, other, router, dataPath, host, features);
    }

    /** If this is false, the status pages answer 503. */
    public boolean ready() {
        return health.started && health.notReadyReason.isEmpty();
    }
}
