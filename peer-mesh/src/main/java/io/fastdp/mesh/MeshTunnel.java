package io.fastdp.mesh;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * An encrypted tunnel to a peer, which the application maintains. See {@link Mesh#useTunnels}. Immutable.
 *
 * @param address the peer's address inside the tunnel
 * @param endpoint the peer's address outside it, if it is known
 * @param isDialled whether the mesh is to connect through the tunnel
 */
public record MeshTunnel(InetAddress address, Optional<InetSocketAddress> endpoint, boolean isDialled) {}
