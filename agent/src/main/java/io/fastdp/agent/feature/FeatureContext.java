package io.fastdp.agent.feature;

import io.fastdp.agent.flag.LaunchFlag;
import io.fastdp.base.concurrent.Closer;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.controller.attach.AttachedContainers;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.datapath.DataPath;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.kernel.KernelProgrammer;
import io.fastdp.controller.membership.PathRevoker;
import io.fastdp.dns.DnsService;
import io.fastdp.firewall.HostRulesReconciler;
import io.fastdp.ipam.service.AllocatorService;
import io.fastdp.mesh.Mesh;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.sleeve.forwarder.SleeveForwarder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What a feature gets from its agent.
 *
 * @param parts closes what the feature has started, when the agent stops
 */
public record FeatureContext(
        LaunchConfig config, NetlinkKernel kernel, Supplier<Duration> clock, OpenProblems problems, Closer parts) {
    /** The parts of the agent that exist once its devices do. */
    public record Node(
            Mesh mesh,
            Supplier<ForwardingState> state,
            KernelProgrammer programmer,
            PathRevoker revoker,
            DataPath dataPath,
            Optional<SleeveForwarder> sleeve,
            boolean hasIpsec,
            RouteNetlink route,
            AttachedContainers attached,
            AttachmentService attachments,
            Optional<DnsService> names,
            Optional<AllocatorService> allocator,
            Supplier<List<IpPrefix>> serviceRanges,
            Optional<HostRulesReconciler> firewall,
            Features features) {}

    /** Whether a switch that a feature has declared is on. */
    boolean isOn(LaunchFlag flag) {
        return Boolean.parseBoolean(config.datapath().featureFlags().get(flag.flagName()));
    }
}
