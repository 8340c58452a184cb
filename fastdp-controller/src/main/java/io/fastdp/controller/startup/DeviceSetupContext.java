package io.fastdp.controller.startup;

import io.fastdp.base.concurrent.Closer;
import io.fastdp.base.file.AgentFile;
import io.fastdp.controller.config.DatapathOptions;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.datapath.BridgePlan;
import io.fastdp.controller.datapath.selection.DataPathSelector;
import io.fastdp.controller.loop.EffectRunner;
import io.fastdp.controller.mtu.DeviceMtuSetter;
import io.fastdp.controller.mtu.InitialMtu;
import io.fastdp.controller.mtu.PathMtuLookup;
import io.fastdp.controller.mtu.PodMtu;
import io.fastdp.controller.mtu.PodMtuReconciler;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;

/**
 * Bundles the objects with which a starting agent sets up this node's bridge and data path and maintains their MTU.
 * {@link #plan} derives the desired devices from the agent's flags.
 *
 * @param route the rtnetlink client; used by the thread that starts the agent, and afterwards by the thread that
 *     programs the kernel
 * @param existing the MTU of the bridge, if the bridge existed before this start
 */
public record DeviceSetupContext(
        LaunchConfig config,
        PeerName self,
        DataPathSelector selector,
        RouteNetlink route,
        PathMtuLookup paths,
        DeviceMtuSetter links,
        OptionalInt existing,
        PodMtuReconciler mtu) {

    /**
     * Opens sockets, which {@code parts} closes; changes nothing.
     *
     * @param allContainers held while the MTU of all containers changes
     */
    public static DeviceSetupContext open(
            LaunchConfig config,
            PeerName self,
            NetlinkKernel kernel,
            Closer parts,
            Lock allContainers,
            Supplier<Duration> clock)
            throws IOException {
        DatapathOptions options = config.datapath();
        DataPathSelector selector = DataPathSelector.forAgent(kernel, options.hooks(), parts);
        PathMtuLookup paths = parts.add(PathMtuLookup.open());
        RouteNetlink route = parts.add(RouteNetlink.openForAudits(kernel));
        DeviceMtuSetter links = new DeviceMtuSetter(
                route,
                options.bridge(),
                options.datapathName(),
                allContainers,
                AgentFile.MTU.path(config.identity().dbPrefix()));
        OptionalInt existing = links.mtu();
        PodMtu first = new InitialMtu(config, paths).of(existing);
        PodMtuReconciler mtu = new PodMtuReconciler(
                        links::setMtu, self, first, options.mtu().isPresent(), clock)
                .atLeast(config.ipam().ipv6().isPresent() ? Ipv6Range.MIN_MTU : 0);
        return new DeviceSetupContext(config, self, selector, route, paths, links, existing, mtu);
    }

    /** What decides the size of heartbeats. */
    public EffectRunner.Mtus heartbeatMtus() {
        return new EffectRunner.Mtus(paths, config.datapath().mtu(), mtu.least());
    }

    /** The currently desired devices. */
    public BridgePlan plan() {
        DatapathOptions options = config.datapath();
        return new BridgePlan(
                DataPathSelector.requested(options),
                options.bridge(),
                options.datapathName(),
                MacAddress.of(self.value()),
                // An existing MTU is changed later, on the bridge and its containers together.
                options.mtu().orElse(existing.orElse(mtu.current().mtu())),
                config.mesh().vxlanPort());
    }
}
