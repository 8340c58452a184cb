package io.fastdp.agent.cli.help;

import static io.fastdp.feature.cli.CommandHelp.describe;

import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.CommandHelp;
import io.fastdp.feature.cli.Option;
import java.util.List;

/** The help texts of the {@code fastdp} commands that set up, stop and remove the agent of a node. */
public final class NodeHelp {
    public static final List<CommandHelp> COMMANDS = CommandHelp.listOf(
            describe(Command.START, "", "start the agent's systemd service").text("""
                            Starts the systemd service `fastdp`, which runs the agent. The installer `bootstrap-node`
                            creates that service. Run this command as root. `fastdp stop` stops the service again."""),
            describe(Command.STOP, "", "stop the agent's systemd service")
                    .text("""
                            Stops the systemd service `fastdp`, which runs the agent. Run this command as root. `fastdp
                            start` starts the service again.""")
                    .text("""
                            The containers stay attached, and the kernel keeps forwarding their traffic. Other nodes
                            keep sending to this node for five minutes. Traffic over sleeve, the fallback that passes
                            through the agent, stops at once."""),
            describe(Command.INVITE, "", "print an invitation for another host")
                    .text("""
                            Prints one line for `bootstrap-node --join`. It holds addresses of this node and of its
                            neighbours, the password, and the settings that the nodes share. Run it as root on any member.""")
                    .text("""
                            The invitation is as secret as the password. It admits any number of hosts until the
                            password changes.""")
                    .argument("ADDRESS[:PORT]", """
                            A host name or IP address at which the new host reaches a member, in place of those that
                            this node knows. A node behind a cloud's NAT does not know its public address.""")
                    .variable("FASTDP_ENVIRONMENT_FILE", "The agent's settings. Default: `/etc/fastdp/fastdp.env`.")
                    .example("ssh root@host1 fastdp invite | /opt/fastdp/bootstrap-node --docker --join -"),
            describe(Command.NEW_PASSWORD, "", "print a strong random password")
                    .text("""
                            Prints a random password of 32 letters and digits. Give the same password to every node.
                            The nodes then encrypt their traffic, and a host without the password cannot join.""")
                    .text("""
                            The command only prints the password. It changes nothing, and needs neither an agent nor
                            root.""")
                    .example("(umask 077; fastdp new-password > password)")
                    .example("sudo /opt/fastdp/bootstrap-node --password-file password 192.0.2.11"),
            describe(Command.RESET, "[" + Option.FORCE + "]", "leave the network and remove all devices")
                    .text("""
                            Takes this node out of the network permanently. The agent hands its part of the address
                            range to another node and exits. The command then removes fastdp's network devices,
                            firewall rules and state files, so the containers of this node lose their fastdp
                            interfaces. Run it as root.""")
                    .text("The other members stop dialling and admitting this host, even if their settings name it."),
            describe(Command.HAND_BACK, "", "return this node to Weave Net").text("""
                            Stops the agent and prepares this node for Weave Net, the product that fastdp succeeds. The
                            command writes this node's addresses to Weave Net's file `data.db`, and removes fastdp's
                            firewall rules and IPsec state. The bridge, the openvswitch datapath and the containers'
                            interfaces stay. Run it as root, and start Weave Net afterwards."""));

    public static final List<CommandHelp> PROGRAM = CommandHelp.listOf(
            describe(Command.VERSION, "", "print the version of program and agent")
                    .text("""
                            Prints the version of this program. If an agent is running, a second line gives the version
                            of that agent. A version names its commit after the letter `g`, as in
                            `0.7.0+ga2795e58`."""),
            describe(Command.COMPLETION, "", "print the completion script for bash")
                    .text("""
                            Prints a script with which bash completes fastdp's commands and options when you press Tab.
                            The Debian package installs this script for all users. The example loads it into the
                            current shell.""")
                    .example("source <(fastdp completion)"),
            describe(Command.HELP, "[COMMAND]", "list the commands, or explain one")
                    .text("""
                            Lists the commands. With the name of a command, it prints the same as `fastdp COMMAND
                            --help`."""));

    private NodeHelp() {}
}
