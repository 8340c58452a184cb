package io.fastdp.agent.cli.help;

import static io.fastdp.feature.cli.CommandHelp.describe;

import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.CommandHelp;
import io.fastdp.feature.cli.Option;
import java.util.List;

/** The help texts of the {@code fastdp} commands for Kubernetes and other runtimes that use CNI. */
public final class KubernetesHelp {
    public static final List<CommandHelp> COMMANDS = CommandHelp.listOf(
            describe(Command.SETUP_CNI, "", "install the CNI plugin on this host")
                    .text("""
                            Installs fastdp's CNI plugin, through which container runtimes such as containerd attach
                            containers. The command also writes the plugin's configuration, unless one exists. Run it
                            as root. `fastdp setup` is another name for it.""")
                    .text("On Kubernetes, fastdp's pod does this by itself.")
                    .variable("HOST_ROOT", "The default of `--host-root`.")
                    .variable("SECONDARY_NETWORK", """
                            With `1`, the command installs only the plugin, and no configuration.""")
                    .variable("WEAVE_CNI_PLUGIN_DIR", """
                            Where to install the plugin if `--plugin-dir` is not given. The value of `--host-root` is
                            not prepended to this path.""")
                    .variable("HAIRPIN_MODE", """
                            Set it to `false` to turn hairpin mode off in a new configuration. A pod needs hairpin mode
                            to reach itself through a service.""")
                    .variable("CNI_CONF", """
                            With `CNI_CONF=agent`, a newly written CNI configuration stays inactive until the node can
                            attach pods."""),
            describe(Command.KUBE_INIT, "", "prepare a Kubernetes node for the agent")
                    .text("""
                            Prepares a Kubernetes node: loads kernel modules, makes bridged traffic pass the host's
                            firewall, and installs the CNI plugin. The init container of fastdp's pod runs this
                            command, so you do not run it yourself.""")
                    .text("""
                            It also installs the standard CNI plugins `loopback`, `portmap` and `bandwidth`, where the
                            node lacks them.""")
                    .text("It reads the environment variables of `fastdp setup-cni`.")
                    .variable("EXPECT_NPC", """
                            Set it to `0` to skip the kernel module that only Weave Net's policy controller,
                            `weave-npc`, needs.""")
                    .variable("SECONDARY_NETWORK", """
                            With `1`, the command only loads openvswitch and installs fastdp's plugin."""),
            describe(Command.KUBE_LAUNCH, "[FLAG...]", "run the agent in a Kubernetes pod")
                    .text("""
                            Runs the agent on a Kubernetes node. The main container of fastdp's pod runs this command,
                            so you do not run it yourself.""")
                    .text("""
                            The agent gets the other nodes from the Kubernetes API server. It takes its settings from
                            environment variables, which the manual lists in `docs/reference/kubernetes.md`.""")
                    .argument("FLAG", "A flag of `fastdp launch`. It overrides the environment variables.")
                    .exit(0, "The agent was stopped.")
                    .exit(1, "The agent could not start, or failed.")
                    .exit(125, "A flag is unknown, or its value has the wrong form."),
            describe(Command.KUBE_REMOVE, "[" + Option.STAY + "]", "remove fastdp from a Kubernetes node")
                    .text("""
                            Waits until this node's agent has exited. It then removes fastdp's network devices,
                            firewall rules, CNI plugin, CNI configuration and state files from the node. The DaemonSet
                            in `deploy/remove.yaml` runs this command on every node.""")
                    .text("""
                            It also removes the standard CNI plugins that fastdp installed, unless another network's
                            configuration needs them.""")
                    .variable("SECONDARY_NETWORK", """
                            With `1`, the command removes a secondary network, and leaves the CNI configuration and the
                            standard plugins alone. It never removes a network of the other kind."""));

    private KubernetesHelp() {}
}
