package io.fastdp.agent;

import io.fastdp.base.concurrent.Closer;
import io.fastdp.controller.config.MeshOptions;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.nat.NatStatus;
import io.fastdp.nat.NatTraversal;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.RouteNetlink;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects {@link NatTraversal} to the rest of the agent. Without {@code --nat-traversal}, it only removes what an
 * earlier agent has left. Thread-safe.
 */
final class NatAssembly {
    private static final Logger LOG = LoggerFactory.getLogger(NatAssembly.class);

    private final MeshOptions options;
    private final NetlinkKernel kernel;
    private volatile Optional<NatTraversal> running = Optional.empty();

    NatAssembly(MeshOptions options, NetlinkKernel kernel) {
        this.options = options;
        this.kernel = kernel;
    }

    /** Call this before the mesh starts. */
    void prepare(ForwardingComponents forwarder, RouteNetlink route, Closer parts) throws NetlinkException {
        if (options.tunnelRange().isPresent()) {
            running = Optional.of(
                    parts.add(new NatTraversal(options, kernel, forwarder.mesh(), forwarder.loop()::state)));
        } else if (route.links().get(DeviceNames.WIREGUARD).isPresent()) {
            LOG.info("NAT traversal is off; removed {}", String.join(", ", NatTraversal.remove(kernel)));
        }
    }

    /** Call this after the mesh has started. */
    void start(ForwardingComponents forwarder, boolean hasIpsec) {
        Optional<String> lacking = forwarder
                .dataPath()
                .whyNoVxlan()
                .map(reason -> "it needs VXLAN in the kernel: " + reason)
                .or(() -> Optional.of("it needs IPsec policies to refuse cleartext: modprobe xfrm_user")
                        .filter(any -> !hasIpsec));
        running.ifPresent(it -> it.start(lacking));
    }

    /** Returns empty without the flag. */
    Optional<NatStatus> status() {
        return running.map(NatTraversal::status);
    }
}
