package io.fastdp.agent.cli.help;

import static io.fastdp.feature.cli.CommandHelp.describe;

import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.CommandHelp;
import io.fastdp.feature.cli.Option;
import java.util.List;

/** The help texts of the {@code fastdp} commands that manage addresses. */
public final class AddressHelp {
    public static final List<CommandHelp> COMMANDS = CommandHelp.listOf(
            describe(Command.IP, "SUBCOMMAND", "manage addresses without a container")
                    .text("""
                            Reserves and releases addresses of the address range without touching any interface. Use it
                            for virtual machines, or for other interfaces that you configure yourself.""")
                    .subcommand("allocate", """
                            Reserve a free address for ID, and print it. If ID already has an address in the subnet,
                            print that one.""")
                    .subcommand("claim", "Reserve exactly this address for ID.")
                    .subcommand("lookup", "Print the addresses of ID.")
                    .subcommand("free", "Release one address of ID, or all of them if you name none.")
                    .subcommand(
                            "list",
                            "List the addresses that are reserved on this node, and the fixed addresses of all pods.")
                    .subcommand("reserve", """
                            Reserve an address of the fixed range on all nodes, with NAME as its DNS name. Both outlive
                            this node, as a virtual machine that migrates does.""")
                    .subcommand("release", "End the reservations of NAME on all nodes. You can also give one address.")
                    .subcommand("gateway", """
                            Print the gateway address that every node answers itself. The first call reserves one in the
                            fixed range.""")
                    .argument("ID", "The owner of the address: a container's id, or any name that you choose.")
                    .argument("SUBNET", """
                            A subnet, such as `10.32.8.0/24`. Without it, `allocate` uses the default subnet.""")
                    .allocationExits()
                    .example("fastdp ip allocate vm1")
                    .example("fastdp ip claim vm2 10.32.0.77/12")
                    .example("fastdp ip reserve vm3 10.47.0.5"),
            describe(Command.PRIME, "[" + Option.TIMEOUT + " TIME]", "wait until addresses can be allocated")
                    .text("""
                            Makes the nodes of a new network divide the address range among themselves, and waits until
                            they have done so. A majority of the initial nodes must be connected to each other. Without
                            this command, the nodes divide the range when the first container needs an address.""")
                    .text("Run it once on a new network, before you add more nodes.")
                    .allocationExits()
                    .example("fastdp prime --timeout 5m"),
            describe(Command.RMPEER, "[" + Option.GONE + "] PEER...", "remove a lost node, and reclaim its IPs")
                    .text("""
                            Removes a node that will never come back from all members' lists, and reclaims its part of
                            the address range. Prefer `--gone`, which is the safe way.""")
                    .text("""
                            Without `--gone`, this node takes the addresses over at once. Do that on one node only. If
                            the lost node is still running, or if two nodes take its addresses, containers can get
                            duplicate addresses.""")
                    .argument("PEER", """
                            The host name or peer name of the lost node. If several members have that host name, the
                            command refuses, and lists their peer names.""")
                    .allocationExits()
                    .example("fastdp rmpeer --gone node-c"));

    private AddressHelp() {}
}
