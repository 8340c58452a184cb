package io.fastdp.controller;

import io.fastdp.controller.config.MeshOptions;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.NeighbourPaths;
import io.fastdp.controller.forwarding.Picture;
import io.fastdp.controller.forwarding.Ports;
import io.fastdp.controller.state.SavedState;
import io.fastdp.controller.state.StateFile;
import io.fastdp.controller.state.StateJournal;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The forwarding state that an agent begins with: from the file of an earlier one, or without peers. */
record FirstState(MeshOptions options, PeerName self, RandomGenerator random) {
    private static final Logger LOG = LoggerFactory.getLogger(FirstState.class);

    /** What an earlier agent of this peer saved, if it can be read. */
    Optional<SavedState> read(StateFile file) {
        Optional<byte[]> content = file.read();
        if (content.isEmpty()) {
            return Optional.empty();
        }
        try {
            SavedState state = StateJournal.read(file.path(), content.get());
            if (state.name().equals(self.toString())) {
                return Optional.of(state);
            }
            LOG.info("{} is of peer {}, not of {}; starting without it", file.path(), state.name(), self);
        } catch (IOException e) {
            file.reject(String.valueOf(e.getMessage()));
        }
        return Optional.empty();
    }

    /**
     * The state to begin with.
     *
     * @param earlier the short id in the kernel's flows: other nodes drop what arrives with another one
     */
    ForwardingState with(Ports ports, Optional<SavedState> saved, Optional<ShortId> earlier) {
        return saved.map(state -> ForwardingState.resumed(
                        self,
                        ports,
                        earlier.map(state.picture()::withSelf).orElse(state.picture()),
                        // Those of an agent that had a datapath lead nowhere without.
                        ports.equals(Ports.NONE) ? List.of() : paths(state),
                        state.endpointClaims()))
                .orElseGet(() -> ForwardingState.alone(
                        self,
                        ports,
                        Picture.alone(earlier.orElseGet(() -> ShortId.of(random.nextInt(ShortId.COUNT))))));
    }

    /** With a password that the earlier agent did not have, what it sent in the clear does not go on. */
    private List<NeighbourPaths.Kept> paths(SavedState saved) {
        return saved.paths().stream()
                .map(path -> path.encryptedIf(options.encryptsTo(path.link().remote())))
                .toList();
    }
}
