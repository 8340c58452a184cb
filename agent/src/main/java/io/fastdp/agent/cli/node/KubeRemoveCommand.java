package io.fastdp.agent.cli.node;

import io.fastdp.agent.cli.kubernetes.CniInstaller;
import io.fastdp.agent.cli.kubernetes.SetupCniCommand;
import io.fastdp.agent.cli.kubernetes.StandardPlugins;
import io.fastdp.agent.cli.launch.ManifestVariables;
import io.fastdp.agent.cli.launch.RoleCheck;
import io.fastdp.base.file.Directories;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.firewall.WeaveNpcLeftovers;
import io.fastdp.ipam.journal.AllocationStore;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * {@code fastdp kube-remove}: removes fastdp's devices, rules, CNI plugin and state from a Kubernetes node after its
 * DaemonSet was deleted.
 *
 * @param sockets the directory of the agent's socket
 * @param pause sleeps between two checks of whether the agent has exited
 */
public record KubeRemoveCommand(
        Map<String, String> environment, Console console, ResetCommand.Devices devices, Path sockets, Runnable pause) {
    private static final List<String> PLUGINS = List.of("/opt/cni/bin", "/home/kubernetes/bin");

    /** Removes what {@code fastdp reset} removes, and also the rules and ipsets of weave-npc. */
    public static List<String> removeAll(String bridge, String datapath) throws IOException {
        List<String> removed = new ArrayList<>(ResetCommand.removeAll(bridge, datapath));
        removed.addAll(WeaveNpcLeftovers.removeAll(NetlinkKernel.host()));
        return removed;
    }

    public int run(List<String> arguments) throws UsageException, IOException {
        while (arguments.equals(List.of(Option.STAY.toString()))) {
            pause.run();
        }
        Command.KUBE_REMOVE.requireNoArguments(arguments);
        boolean isPrimary = RoleCheck.requested(environment) == NetworkRole.PRIMARY;
        ManifestVariables variables = new ManifestVariables(environment);
        awaitAgentExit(variables.dbPrefix(), isPrimary ? "weave-net" : "fastdp-secondary");
        List<String> removed = new ArrayList<>();
        // This comes first, so that no new pod is attached during the removal.
        Path configurations = Path.of(variables.hostRoot() + SetupCniCommand.CONFIG_DIRECTORY);
        if (isPrimary) {
            CniInstaller.remove(configurations, removed);
        }
        removed.addAll(devices.remove("weave", "datapath"));
        for (String plugins : PLUGINS) {
            Path directory = Path.of(variables.hostRoot() + plugins);
            CniInstaller.remove(directory, removed);
            List<StandardPlugins.Kept> inUse =
                    isPrimary ? new StandardPlugins(directory).remove(configurations, removed) : List.of();
            for (StandardPlugins.Kept kept : inUse) {
                console.out().println("kept " + kept.plugin() + " for the network of " + kept.configuration());
            }
        }
        Path prefix = Path.of(variables.dbPrefix());
        removeAll(prefix.toAbsolutePath().resolveSibling("."), prefix.getFileName() + "*", removed);
        removeAll(sockets.resolve("deleted"), "*", removed);
        removeAll(sockets, "*", removed);
        console.out().println(removed.isEmpty() ? "nothing to remove" : "removed " + String.join(", ", removed));
        return Console.OK;
    }

    /** {@code kubectl delete} returns before the agent has exited, and a running agent would recreate its devices. */
    private void awaitAgentExit(String dbPrefix, String daemonSet) {
        if (AllocationStore.isInUse(dbPrefix)) {
            console.out().println("waiting until the agent of this node has exited: delete its DaemonSet " + daemonSet);
        }
        while (AllocationStore.isInUse(dbPrefix)) {
            pause.run();
        }
    }

    private static void removeAll(Path folder, String pattern, List<String> removed) throws IOException {
        for (Path file : Directories.matching(folder, pattern)) {
            Files.delete(file);
            removed.add(file.toString());
        }
    }
}
