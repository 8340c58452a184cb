package io.fastdp.controller.membership;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.EventSink;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.path.VxlanPath;
import io.fastdp.controller.kernel.KernelProgrammer;
import io.fastdp.mesh.peer.PeerName;
import java.time.Duration;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends the paths and keys that would otherwise outlast a peer's connection (ADR 7). Thread-safe. */
public record PathRevoker(Supplier<ForwardingState> state, EventSink events, KernelProgrammer programmer) {
    private static final Logger LOG = LoggerFactory.getLogger(PathRevoker.class);
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** Keeps revoking the paths of peers that are declared gone, unless the mesh still reaches them. */
    public void watch(Supplier<Set<PeerName>> gone) {
        programmer.scheduler().every(INTERVAL, "departed peers", () -> {
            ForwardingState now = state.get();
            Set<PeerName> held =
                    Sets.intersection(gone.get(), now.held().byName().keySet());
            Set<PeerName> lost = Sets.difference(held, now.live().peers().keySet());
            if (!lost.isEmpty()) {
                revoke(lost, "it was declared gone");
            }
        });
    }

    /** Also removes the keys of paths that have already ended. */
    void revoke(Set<PeerName> peers, String reason) {
        peers.forEach(peer -> LOG.info("Removing the path and the keys of {}, because {}", peer, reason));
        events.post(new AgentEvent.PathsRevoked(ImmutableSet.copyOf(peers)));
        programmer.revokeKeysExcept(state.get()
                .links()
                .vxlanPaths()
                .filter(path -> !peers.contains(path.peer()))
                .map(VxlanPath::remote)
                .collect(Collectors.toSet()));
    }
}
