package io.fastdp.mesh;

import java.util.OptionalLong;
import java.util.function.BiConsumer;
import io.fastdp.mesh.wire.Password;
import io.fastdp.mesh.peer.ConnectionFailure;

import java.util.List;

/**
 * How a connection begins.
 *
 * @param mayBeUnknown accept any peer, because the operator gave the address or the remote dialled us
 * @param passwords the choice for the handshake
 * @param replaces the UID of the connection whose place this one is to take
 * @param onFailure gets the failure of the handshake
 */
record ConnectionAttempt(
        boolean outbound,
        boolean mayBeUnknown,
        List<Password> passwords,
        OptionalLong replaces,
        BiConsumer<ConnectionFailure, String> onFailure) {}
