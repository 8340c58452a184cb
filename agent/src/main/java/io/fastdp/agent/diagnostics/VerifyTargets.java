package io.fastdp.agent.diagnostics;

import io.fastdp.agent.status.AgentStatus;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.verify.VerifyRpcHandler.ExternalTarget;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.connection.Addresses;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Chooses the targets outside the pod network that {@code fastdp verify} expects local pods to reach. */
public final class VerifyTargets {
    private VerifyTargets() {}

    /** Returns the API server's service, if there is one, and another node. Pods may not use the mesh's port, so
     * the node's target is the next TCP port, on which nothing listens. */
    public static List<ExternalTarget> of(
            LaunchConfig config, Optional<InetSocketAddress> service, AgentStatus status) {
        if (config.role() == NetworkRole.SECONDARY) {
            return List.of(); // it leads nowhere else
        }
        List<ExternalTarget> targets = new ArrayList<>();
        service.ifPresent(address -> targets.add(new ExternalTarget("service " + text(address), address, false)));
        status.router().connections().stream()
                .filter(ConnectionReport::isEstablished)
                .map(connection -> Mesh.hostOf(connection.address()))
                .map(host -> new InetSocketAddress(host, config.mesh().port() + 1))
                .findFirst()
                .ifPresent(
                        address -> targets.add(new ExternalTarget("node " + address.getHostString(), address, true)));
        return Collections.unmodifiableList(targets);
    }

    private static String text(InetSocketAddress address) {
        return address.getAddress() instanceof Inet6Address
                ? Addresses.text(address)
                : address.getHostString() + ":" + address.getPort();
    }
}
