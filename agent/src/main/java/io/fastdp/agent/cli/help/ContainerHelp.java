package io.fastdp.agent.cli.help;

import static io.fastdp.feature.cli.CommandHelp.describe;

import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.CommandHelp;
import io.fastdp.feature.cli.Option;
import java.util.List;

/** The help texts of the {@code fastdp} commands that connect containers, the host and other bridges to the network. */
public final class ContainerHelp {
    static final String CONTAINER =
            "The name or id of a Docker container, a pod as `NAMESPACE/NAME` or `NAME`, the DNS name"
                    + " of a container, or a network namespace. A network namespace is given by a process id, a"
                    + " path, or a name from `ip netns list`.";
    private static final String NEW_ADDRESS =
            "Either an exact address with its prefix length, such as `10.32.0.9/12`, or `net:SUBNET`"
                    + " for any free address in that subnet, such as `net:10.32.8.0/24`. Default: a free address"
                    + " in the default subnet.";
    private static final String OLD_ADDRESS =
            "Either an address with its prefix length, such as `10.32.0.9/12`, or `net:SUBNET` for"
                    + " all addresses in that subnet.";
    private static final String OTHER_BRIDGE =
            "The name of the bridge. Default: the value of the variable `DOCKER_BRIDGE`, or else `docker0`.";

    public static final List<CommandHelp> COMMANDS = CommandHelp.listOf(
            describe(Command.ATTACH, "CONTAINER [" + Option.IFNAME + " NAME]", "connect a container to the network")
                    .text("""
                            Gives a running container of this node an interface on the fastdp network, and prints its
                            addresses. If the command fails or is interrupted, it changes nothing.""")
                    .argument("ADDRESS", NEW_ADDRESS)
                    .argument("CONTAINER", CONTAINER)
                    .allocationExits()
                    .example("fastdp attach web")
                    .example("fastdp attach 10.32.0.9/12 db"),
            describe(Command.DETACH, "CONTAINER", "disconnect a container from the network")
                    .text("""
                            Removes addresses from a container of this node, releases them for reuse, and prints them.
                            The container's interface is removed together with its last address.""")
                    .argument("ADDRESS", OLD_ADDRESS + " Default: all addresses that `fastdp attach` allocated.")
                    .argument("CONTAINER", """
                            The container, written as it was given to `fastdp attach`. If you gave `--id` there, give
                            it here too.""")
                    .allocationExits()
                    .example("fastdp detach web"),
            describe(Command.PS, "[CONTAINER...]", "list this node's containers and addresses")
                    .text("""
                            Lists the containers of this node that have a fastdp address. Each line has an identifier,
                            a MAC address and the IP addresses. A dash in place of the MAC address means that the
                            addresses are allocated, but no interface has them.""")
                    .argument("CONTAINER", """
                            List only this container. Give the name of a Docker container, the start of an id, a pod as
                            `NAMESPACE/NAME` or `NAME`, a DNS name, an address, or a network namespace.""")
                    .allocationExits(),
            describe(Command.EXPOSE, "[ADDRESS...]", "give this host an address in the network")
                    .text("""
                            Gives this host an address on the fastdp network, and prints that address. The host and the
                            containers of all nodes can then reach each other. The host also routes between the
                            containers and other networks.""")
                    .argument("ADDRESS", NEW_ADDRESS)
                    .allocationExits(),
            describe(Command.HIDE, "[ADDRESS...]", "remove an address that expose added")
                    .text("""
                            Undoes `fastdp expose`: removes addresses of this host from the fastdp network, and prints
                            them.""")
                    .argument("ADDRESS", OLD_ADDRESS + " Default: all addresses that `fastdp expose` added.")
                    .allocationExits(),
            describe(Command.ATTACH_BRIDGE, "[BRIDGE]", "connect another bridge to the network")
                    .text("""
                            Connects another Linux bridge of this host to the fastdp network, with everything that is
                            plugged into that bridge. The connection lasts until the host restarts.""")
                    .text("""
                            If the bridge leads to other hosts, attach it on only one of them. Otherwise you create a
                            forwarding loop.""")
                    .argument("BRIDGE", OTHER_BRIDGE),
            describe(Command.DETACH_BRIDGE, "[BRIDGE]", "disconnect a bridge from the network")
                    .text("Disconnects a Linux bridge that `fastdp attach-bridge` connected to the fastdp network.")
                    .argument("BRIDGE", OTHER_BRIDGE),
            describe(Command.BRIDGE_TYPE, "", "print which data path this node uses")
                    .text("""
                            Prints one word that says how this node forwards the containers' traffic. The command needs
                            no agent.""")
                    .text("""
                            `bridged_fastdp` means an openvswitch datapath behind a Linux bridge, which is the default.
                            `fastdp` means an openvswitch datapath without a Linux bridge. `vxlan` means VXLAN devices.
                            `bridge` means that all traffic between nodes passes through the agent (sleeve). `none`
                            means that this host has none of these devices.""")
                    .text("""
                            The names `bridged_fastdp` and `fastdp` come from Weave Net, which calls openvswitch its
                            fast datapath. In `fastdp status connections`, the word `fastdp` has a wider meaning: it
                            marks every connection over VXLAN."""),
            describe(Command.DOCKER_BRIDGE_IP, "", "print the address of Docker's bridge")
                    .text("""
                            Prints this host's IPv4 address on Docker's own bridge. On a Docker host, fastdp's DNS
                            server listens on that address by default. The command needs no agent.""")
                    .variable("DOCKER_BRIDGE", "The name of Docker's bridge. Default: `docker0`."));

    private ContainerHelp() {}
}
