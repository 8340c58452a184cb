package io.fastdp.direct;

import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.direct.path.TunnelReason;
import io.fastdp.mesh.Mesh;
import io.fastdp.netlink.NetlinkKernel;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;

/** Runs direct routing on one node. */
public final class DirectRouting implements Closeable {
    private DirectRouting() {}

    /** Starts direct routing. Call this before the mesh starts. */
    public static DirectRouting start(LaunchConfig config, NetlinkKernel kernel, Mesh mesh, DirectRoutingHost host) {
        return new DirectRouting();
    }

    /** Stops what an earlier agent with the flag has left. Returns empty if there is nothing. */
    public static Optional<Closeable> retire(NetlinkKernel kernel, DirectRoutingHost host) {
        return Optional.empty();
    }

    /** Removes all kernel state of direct routing. */
    public static void remove(NetlinkKernel kernel) throws IOException {}

    public DirectRoutingStatus status() {
        return DirectRoutingStatus.unavailable(TunnelReason.NO_PROBE_ADDRESS, Optional.empty());
    }

    @Override
    public void close() {}
}
