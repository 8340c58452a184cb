package io.fastdp.agent.cli.launch;

import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.secondary.NodeRole;
import io.fastdp.diagnostics.host.CniNetworks;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps the commands of a secondary network away from a node of a primary fastdp or Weave Net, and the reverse. It
 * runs before a command changes anything.
 */
public final class RoleCheck {
    private RoleCheck() {}

    /** Returns the role that {@code SECONDARY_NETWORK} asks for. */
    public static NetworkRole requested(Map<String, String> environment) throws IOException {
        try {
            return new ManifestVariables(environment).role();
        } catch (FlagException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * Fails if this node belongs to a network of the other role.
     *
     * @param hostRoot the mount point of the host's root directory; blank on the host itself
     * @throws IOException with a message for the operator
     */
    public static void require(NetworkRole role, String hostRoot) throws IOException {
        Optional<String> conflict = conflict(role, hostRoot);
        if (conflict.isPresent()) {
            throw new IOException(conflict.get()
                    + (role == NetworkRole.SECONDARY
                            ? ", and a secondary network needs the same device names and ports. Remove the secondary"
                                    + " network: the primary one carries multicast too. If that network is no longer"
                                    + " in use, remove what it left with 'fastdp reset' or its removal manifest"
                            : ". To keep it, give --secondary or SECONDARY_NETWORK=1. To replace it, first remove it"
                                    + " with 'fastdp reset' or its removal manifest"));
        }
    }

    /** Describes the network of the other role on this node; empty if there is none. */
    public static Optional<String> conflict(NetworkRole role, String hostRoot) throws IOException {
        if (role == NetworkRole.PRIMARY) {
            return hasSecondary() ? Optional.of("fastdp is a secondary network of this node") : Optional.empty();
        }
        // After a reboot, the configuration is all that shows a primary whose agent has not started yet.
        Optional<String> file = CniNetworks.ours(Path.of(hostRoot + "/" + CniNetworks.DIRECTORY))
                .map(name -> "the CNI configuration " + name);
        Optional<String> evidence = file.isPresent()
                ? file
                : NodeRole.primaryDevice(NetlinkKernel.host()).map(name -> "the device " + name);
        return evidence.map(what -> "fastdp or Weave Net is the primary network of this node (" + what + " exists)");
    }

    private static boolean hasSecondary() {
        try {
            return NodeRole.hasSecondary(NetlinkKernel.host());
        } catch (NetlinkException e) {
            return false; // a process that may not read the kernel's state cannot change it either
        }
    }
}
