package io.fastdp.agent.status;

import io.fastdp.controller.config.NetworkRole;
import java.util.List;

/**
 * The configuration of this mesh peer, as shown in the router section of the status page. Immutable.
 *
 * @param name peer name of this agent
 * @param nickName display name of this agent
 * @param port TCP port of the mesh
 * @param minProtocolVersion lowest mesh protocol version spoken
 * @param maxProtocolVersion highest mesh protocol version spoken
 * @param encryption whether a password is set
 * @param peerDiscovery whether peers learned from others are connected to
 * @param trustedSubnets networks whose links go in clear text, as {@code a.b.c.d/n}
 * @param role whether this is the containers' main network or an additional one
 */
public record RouterSettings(
        String name,
        String nickName,
        int port,
        int minProtocolVersion,
        int maxProtocolVersion,
        boolean encryption,
        boolean peerDiscovery,
        List<String> trustedSubnets,
        NetworkRole role) {

    static final RouterSettings UNSET =
            new RouterSettings("00:00:00:00:00:00", "", 0, 1, 2, false, true, List.of(), NetworkRole.PRIMARY);

    /** Copies the list. */
    public RouterSettings {
        trustedSubnets = List.copyOf(trustedSubnets);
    }
}
