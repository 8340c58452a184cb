package io.fastdp.diagnostics.report;

import io.fastdp.direct.path.TunnelReason;
import java.util.List;
import java.util.Optional;

/**
 * The section of an agent's status report that describes direct routing, which sends the containers' packets to peers
 * on the same Ethernet segment without a tunnel. Only an agent with {@code --direct-routing} reports it. Immutable.
 *
 * @param unavailable why the node routes directly to no peer at all; empty also if this version does not know the code
 * @param error the kernel's error, if the reason is {@link TunnelReason#KERNEL_ERROR}
 * @param probeAddress the container address from which the node sends its probes
 * @param paths one path for each connected peer and IP version of the containers
 */
public record DirectRoutingReport(
        Optional<TunnelReason> unavailable, Optional<String> error, Optional<String> probeAddress, List<Path> paths) {

    /**
     * The path to one peer, for one IP version.
     *
     * @param peer the peer's name
     * @param direct whether packets are routed directly now
     * @param reason why they use the tunnel instead; empty also if this version does not know the code
     * @param link the name of the host's interface on the peer's segment, if there is one
     */
    public record Path(
            String peer, boolean ipv6, boolean direct, Optional<TunnelReason> reason, Optional<String> link) {}

    /** The path to the peer with this name. */
    public Optional<Path> path(String peer, boolean ipv6) {
        return paths.stream()
                .filter(path -> path.ipv6() == ipv6 && path.peer().equals(peer))
                .findFirst();
    }
}
