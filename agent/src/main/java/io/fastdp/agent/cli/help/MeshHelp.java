package io.fastdp.agent.cli.help;

import static io.fastdp.feature.cli.CommandHelp.describe;

import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.CommandHelp;
import io.fastdp.feature.cli.Option;
import java.util.List;

/**
 * The help texts of the {@code fastdp} commands that show the agent's state and change its connections to other nodes.
 */
public final class MeshHelp {
    public static final List<CommandHelp> COMMANDS = CommandHelp.listOf(
            describe(Command.STATUS, "[TOPIC]", "show the state of the agent")
                    .text("""
                            Shows an overview of this node's agent. Problems come first, in lines that start with
                            `NotReady:` or `Problem:`. A subcommand shows the details of one topic instead.""")
                    .subcommand("connections", """
                            List this node's connections to other nodes. The type `fastdp` means that the kernel
                            carries the traffic, and `sleeve` means that the agent does, which is slower.""")
                    .subcommand("peers", "List all nodes of the network, each with its own connections.")
                    .subcommand("targets", "List the addresses that this agent is configured to dial.")
                    .subcommand("ipam", """
                            Show how the address range is divided among the nodes. IPAM stands for IP address
                            management.""")
                    .exit(0, "The state was shown.")
                    .exit(1, "No agent answers, the agent is not ready, or the command failed for another reason.")
                    .exit(4, "The topic is `ipam`, and this agent allocates no addresses.")
                    .example("fastdp status connections"),
            describe(Command.NODES, "", "list all hosts and their health")
                    .text("""
                            Prints one line for each member of the network, including the absent ones. Any member
                            answers for all. If a problem does not fit its line, standard error gets the whole text.""")
                    .text("""
                            `STATE` is `up`, `absent` with the time since the last contact, or `unknown` for a connected
                            member that does not say how it is, such as one with Weave Net or with fastdp 0.7.0. `PATH`
                            is how this host's traffic gets there. `PROBLEM` is the worst one that the member's agent
                            reports, or a shared setting or Docker network on which it disagrees with the others.
                            `fastdp doctor` looks deeper.""")
                    .exit(0, "All members are up, and none has a problem.")
                    .exit(1, "A member needs attention, or the command failed.")
                    .example("fastdp nodes"),
            describe(Command.REPORT, "[" + Option.FORMAT + " TEMPLATE]", "print the agent's full state as JSON")
                    .text("Prints the full state of this node's agent as JSON, for scripts and bug reports.")
                    .example("fastdp report -f '{{.Router.Name}}'")
                    .example("fastdp report -f '{{json .IPAM}}'"),
            describe(Command.CONNECT, "[" + Option.REPLACE + "] PEER...", "connect this node to other nodes")
                    .text("""
                            Tells this node's agent to connect to other nodes. One node of a network is enough, because
                            the agent learns about the rest from it. The agent retries until it is connected, but the
                            command does not wait for that. Check the result with `fastdp status connections`.""")
                    .text("""
                            In a network without a password, this also admits those nodes. Once one has connected, all
                            members admit it, and remember that.""")
                    .argument("PEER[:PORT]", """
                            The host name or IP address of another node. The default port is the one that this agent
                            listens on, usually 6783.""")
                    .example("fastdp connect 192.0.2.11 192.0.2.12"),
            describe(Command.FORGET, "PEER...", "stop trying to connect to nodes")
                    .text("""
                            Stops this node's agent from dialling these addresses, until their hosts have connected again. A
                            connection that exists stays open, and the peers of the agent's settings return at its
                            next start. To remove a member from the network, use `fastdp reset` there, or
                            `fastdp rmpeer --gone`.""")
                    .argument("PEER[:PORT]", """
                            A host name or IP address from `fastdp status targets` or `fastdp nodes`. Without a port,
                            it matches every port. One that matches nothing is named on standard error.""")
                    .example("fastdp forget 192.0.2.12"));

    private MeshHelp() {}
}
