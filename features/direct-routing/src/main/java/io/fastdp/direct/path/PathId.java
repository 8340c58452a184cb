package io.fastdp.direct.path;

import io.fastdp.mesh.peer.PeerName;

/**
 * Identifies the direct path to one peer for one IP version. The versions are probed and used separately, because a
 * network or a host may forward only one of them. Immutable.
 */
public record PathId(PeerName peer, boolean ipv6) {}
