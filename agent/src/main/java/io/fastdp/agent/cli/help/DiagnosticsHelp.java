package io.fastdp.agent.cli.help;

import static io.fastdp.feature.cli.CommandHelp.describe;

import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.CommandHelp;
import io.fastdp.feature.cli.Option;
import java.util.List;

/** The help texts of the {@code fastdp} commands that diagnose and record network faults. */
public final class DiagnosticsHelp {
    public static final List<CommandHelp> COMMANDS = CommandHelp.listOf(
            describe(Command.DOCTOR, "[" + Option.FIX + "]", "find faults and say how to fix them")
                    .text("""
                            Checks all nodes for faults, and lists each fault with its fix, the most severe first.
                            Start here when something does not work. By default, the check takes at most 10 seconds.
                            Run it as root, because other users cannot read the firewall rules.""")
                    .text("If this node's agent is not running, the command checks only this node.")
                    .text("""
                            A line that starts with `note:` is advice, and does not change the exit status. You get one
                            if this node has refused a host with an unknown address, if the nodes run different
                            versions, if this node could use `--direct-routing`, `--ebpf` or `--multicast-snooping`, if
                            `--ebpf` has no effect although the kernel supports it, or if nodes are sent all multicast
                            groups despite snooping. With a password, a note may also suggest `--esp-offload`.""")
                    .exit(0, "No fault was found.")
                    .exit(1, "At least one fault was found.")
                    .exit(2, "The check could not be run."),
            describe(Command.VERIFY, "", "test the traffic between all nodes")
                    .text("""
                            Tests whether containers on every pair of nodes can reach each other. The command creates a
                            temporary test endpoint on each node, for which it needs no container image. It removes the
                            endpoints afterwards, even if you press Ctrl-C.""")
                    .text("""
                            It tests reachability, round-trip time and MTU for each pair, also over IPv6. It measures the
                            packet loss in each direction, and the throughput of a few pairs. One run tests at most 200
                            nodes.""")
                    .text("""
                            A node that is down or cut off counts as not tested until its addresses are reclaimed. With
                            direct routing, the table describes the direct paths, and a further line covers the tunnels.""")
                    .text("""
                            Containers reach other networks through their node's own address in the container network.
                            Kubernetes nodes have such an address, and other hosts get one from `fastdp expose`. On
                            those nodes, the test endpoint also connects to another node's address outside the
                            container network. On Kubernetes, it connects to the API server's Service too.""")
                    .exit(0, "All tests passed.")
                    .exit(1, "At least one test failed.")
                    .exit(2, "Some or all tests could not be run."),
            describe(Command.TRACE, "SOURCE DESTINATION", "show where a packet is lost")
                    .text("""
                            Shows each step of a packet's path from one container to another. The command sends a
                            harmless probe along that path, and reports at which steps it was seen. Run it as root on
                            the node of SOURCE.""")
                    .text("""
                            To test a NodePort or a published port, give the address of an outside client, and then the
                            name or address of this node. The probe enters as if that client had sent it, which needs
                            Linux 5.18, and the reply goes to the client.""")
                    .argument(
                            "SOURCE, DESTINATION",
                            ContainerHelp.CONTAINER
                                    + " It can also be an IP address, a workload such as `deploy/api`, or `NAME@HOST`. DESTINATION can be any name that SOURCE can look up.")
                    .argument("tcp|udp PORT", """
                            The protocol and destination port of the probe. Default: a ping, or for a group UDP port 9
                            (discard).""")
                    .exit(0, "The connection works, or the probe reached all subscribers of the group.")
                    .exit(
                            1,
                            "The connection fails at its name, its Service, the network or the port, or the group has no subscriber.")
                    .exit(2, "The result is inconclusive, or the command failed.")
                    .example("fastdp trace web db tcp 5432")
                    .example("fastdp trace 203.0.113.7 node1 tcp 30080"),
            describe(Command.DROPS, "CONTAINER", "say why a container's packets are dropped")
                    .text("""
                            Watches the real traffic of a container, and prints a line for each cause of dropped packets,
                            with a count and a remedy. It sends nothing, so reproduce the problem while it runs. Run it as
                            root on the container's node. Ctrl-C ends it early.""")
                    .text("Lines that start with `not seen:` name what the command could not watch.")
                    .argument("CONTAINER", ContainerHelp.CONTAINER + " An IP address works too.")
                    .argument("OTHER-END", """
                            Watch only the packets to and from this container or address. If the nodes have a password, also
                            watch that container and its node.""")
                    .argument("tcp|udp PORT", "Watch only the packets with this protocol and port.")
                    .exit(0, "Traffic was seen, but no drop.")
                    .exit(1, "Packets were dropped.")
                    .exit(2, "There was no traffic, a part of the path could not be watched, or the command failed.")
                    .example("fastdp drops web db --time 30s"),
            describe(Command.CAPTURE, "CONTAINER", "record a container's packets for Wireshark")
                    .text("""
                            Records the packets of a container at each network device that they pass on its node. The
                            result is a pcapng file, which Wireshark opens. Encrypted packets between nodes are left
                            out. Run the command as root.""")
                    .text("""
                            The capture ends when you press Ctrl-C, or when it reaches the limit of time, packets or
                            size.""")
                    .argument("CONTAINER", ContainerHelp.CONTAINER + " An IP address works too.")
                    .argument("OTHER-END", "Record only the packets to and from this container or address.")
                    .argument("tcp|udp PORT", "Record only the packets with this protocol and port.")
                    .example("fastdp capture web db tcp 5432 -w db.pcapng")
                    .example("ssh root@192.0.2.11 fastdp capture web -w - | wireshark -k -i -"),
            describe(Command.EVENTS, "[" + Option.FOLLOW + "]", "show what the agent did recently")
                    .text("""
                            Prints the events that this node's agent has recorded, the oldest first. The command reads
                            them from a file, so it also works if the agent hangs or has crashed.""")
                    .example("fastdp events --since 10m"),
            describe(Command.BUNDLE, "[FILE]", "collect the data for a bug report")
                    .text("""
                            Writes this node's diagnostic data to one `tar.gz` file, which you can attach to a bug
                            report. Passwords, keys, certificates and tokens are left out. The command takes at most 30
                            seconds by default, and also works if the agent hangs or is not running.""")
                    .text("In a network of more than 100 nodes, it omits the tables of peers, MAC addresses and flows.")
                    .argument("FILE", """
                            The file to write, or `-` for standard output. Default: `fastdp-bundle-TIME.tar.gz` in the
                            current directory."""),
            describe(Command.DATAPATH, "SUBCOMMAND", "show, change or monitor openvswitch")
                    .text("""
                            Inspects and changes the kernel's openvswitch datapaths, like the tool `ovs-dpctl`. A
                            datapath is a switch in the kernel. Its ports are called vports, and its forwarding rules
                            are called flows.""")
                    .text("""
                            The command is meant for debugging. It needs root, but no agent. A running agent undoes
                            changes to the flows of its own datapath.""")
                    .subcommand("list", "List the datapaths.")
                    .subcommand("show", "Show the counters and vports of one datapath, or of all.")
                    .subcommand("add", "Create a datapath.")
                    .subcommand("delete", "Delete a datapath.")
                    .subcommand("vport", "List, add or delete vports.")
                    .subcommand("flow", "List (`dump`), add or delete flows.")
                    .subcommand("monitor", "Print each frame that matches no flow, until you press Ctrl-C.")
                    .argument("DATAPATH", "The name of a datapath. The agent's own is usually called `datapath`.")
                    .argument("DEVICE", "The name of the vport's network device.")
                    .argument("MATCH, ACTIONS", """
                            The packets that a flow applies to, and what it does with them, in the syntax that `flow
                            dump` prints.""")
                    .argument("LINE-OF-DUMP", "A whole line of the output of `flow dump`, as one argument.")
                    .example("fastdp datapath flow dump datapath"));

    private DiagnosticsHelp() {}
}
