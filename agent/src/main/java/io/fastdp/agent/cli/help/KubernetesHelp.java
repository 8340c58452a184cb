package io.fastdp.agent.cli.help;

import static io.fastdp.feature.cli.CommandHelp.describe;

import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.CommandHelp;
import io.fastdp.feature.cli.Option;
import java.util.List;

/** The help texts of the {@code fastdp} commands for Kubernetes and other runtimes that use CNI. */
public final class KubernetesHelp {
    public static final List<CommandHelp> COMMANDS = CommandHelp.listOf(
            describe(Command.POLICY, "[explain|check]", "list, explain and check network policies")
                    .text("""
                            Shows the effect of Kubernetes network policies. Without a subcommand, it lists the pods of
                            this node that policies isolate, each with its policies. Run it in fastdp's pod on that
                            node. The command changes nothing.""")
                    .subcommand("explain", "Show whether the policies allow a connection, and why.")
                    .subcommand("check", """
                            Show which connections on this node would be blocked if you applied the policies in a
                            file.""")
                    .subcommand("suggest", """
                            Print NetworkPolicy objects that allow a namespace's recorded connections and nothing else.""")
                    .text(
                            "If the agents run with `--flows`, `check` also judges the history of all nodes, which `suggest` needs.")
                    .argument(
                            "SOURCE, DESTINATION",
                            "A pod as `NAMESPACE/NAME` or `NAME`, or an IP address. If the source has rules by name, the destination can be a domain name that it has looked up.")
                    .argument("PORT", """
                            A port such as `80` or `53/udp`, the name of a port of the destination pod, or `icmp`.""")
                    .argument("FILE", "A manifest in YAML or JSON, or `-` for standard input.")
                    .exit(0, "The list was shown, or the connections are allowed.")
                    .exit(1, "A connection is blocked, or would be.")
                    .exit(2, "The answer is unknown, or the command failed.")
                    .example("fastdp policy explain shop/web-0 shop/db-0 5432")
                    .example("fastdp policy check deny-all.yaml -n shop")
                    .example("fastdp policy suggest shop"),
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
