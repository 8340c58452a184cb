package io.fastdp.mesh;

import io.fastdp.mesh.peer.ConnectionFailure;
import io.fastdp.mesh.wire.Password;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * How a connection begins.
 *
 * @param mayBeUnknown accept any peer, because the operator gave the address or the remote dialled us
 * @param passwords the choice for the handshake
 * @param replaces the connection whose place this one is to take
 * @param onFailure gets the failure of the handshake
 */
record ConnectionAttempt(
        boolean outbound,
        boolean mayBeUnknown,
        List<Password> passwords,
        Optional<MeshLink> replaces,
        BiConsumer<ConnectionFailure, String> onFailure) {}
