package io.fastdp.agent;

import io.fastdp.base.concurrent.Closer;
import io.fastdp.controller.config.DatapathOptions;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.multicast.MulticastSnooping;
import io.fastdp.multicast.MulticastStatus;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects {@link MulticastSnooping} to the rest of the agent, if the agent has its flag. Thread-safe. */
final class MulticastAssembly {
    private static final Logger LOG = LoggerFactory.getLogger(MulticastAssembly.class);

    private final NetlinkKernel kernel;
    private final String bridge;
    private final Optional<MulticastSnooping> snooping;

    MulticastAssembly(DatapathOptions options, NetlinkKernel kernel) {
        this.kernel = kernel;
        this.bridge = options.bridge();
        this.snooping = options.multicastSnooping() ? Optional.of(new MulticastSnooping(kernel)) : Optional.empty();
    }

    /** Call this before the mesh starts. */
    void start(ForwardingComponents forwarder, PeerUid self, Closer parts) {
        snooping.map(parts::add)
                .ifPresentOrElse(
                        it -> it.start(bridge, forwarder.mesh(), self, forwarder.loop()::state, forwarder.sleeve()),
                        this::removeLeftovers);
    }

    private void removeLeftovers() {
        try {
            AgentTable.MULTICAST.remove(kernel);
        } catch (NetlinkException e) {
            LOG.debug("Unable to look for an earlier agent's multicast filter, which ends with its lease", e);
        }
    }

    /** Reports a change of the mesh or of the forwarding state. */
    void onRoutesChanged() {
        snooping.ifPresent(MulticastSnooping::replan);
    }

    /** Returns empty without the flag. */
    Optional<MulticastStatus> status() {
        return snooping.map(MulticastSnooping::status);
    }
}
