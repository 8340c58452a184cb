package io.fastdp.agent.cli.help;

import static io.fastdp.feature.cli.CommandHelp.describe;

import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.CommandHelp;
import io.fastdp.feature.cli.Option;
import java.util.List;

/** The help texts of the {@code fastdp} commands that manage addresses and DNS names. */
public final class AddressHelp {
    public static final List<CommandHelp> COMMANDS = CommandHelp.listOf(
            describe(Command.IP, "SUBCOMMAND", "allocate, claim, lookup, free or list IPs")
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
            describe(Command.RMPEER, "[" + Option.GONE + "] PEER...", "reclaim the addresses of a lost node")
                    .text("""
                            Reclaims the part of the address range that belongs to a node that will never come back.
                            Prefer `--gone`, which is the safe way.""")
                    .text("""
                            Without `--gone`, this node takes the addresses over at once. Do that on one node only. If
                            the lost node is still running, or if two nodes take its addresses, containers can get
                            duplicate addresses.""")
                    .argument("PEER", """
                            The peer name or nickname of the lost node, as `fastdp status ipam` shows them.""")
                    .allocationExits()
                    .example("fastdp rmpeer --gone node-c"),
            describe(Command.DNS_ADD, "CONTAINER " + Option.DNS_NAME + " NAME", "add a DNS name")
                    .text("""
                            Adds a name to fastdp's DNS, so that containers on all nodes can resolve it. Give a
                            container, addresses, or both.""")
                    .text("""
                            A name that you add for a container does not come back when the container restarts. For a
                            lasting name, create the container with Docker's `--network-alias` or `--hostname`. Or give
                            it a fixed address, and add the name for that address without naming the container.""")
                    .text("Related commands are `fastdp dns-remove`, `fastdp dns-lookup` and `fastdp dns-args`.")
                    .argument("ADDRESS", """
                            An IPv4 address that the name resolves to. Default: the addresses that the container
                            already has in DNS.""")
                    .argument("CONTAINER", """
                            The name or id of a Docker container. The DNS name is removed when that container
                            stops.""")
                    .example("fastdp dns-add web -h shop")
                    .example("fastdp dns-add 192.0.2.50 -h db.weave.local"),
            describe(Command.DNS_REMOVE, "CONTAINER [" + Option.DNS_NAME + " NAME]", "remove DNS names")
                    .text("""
                            Removes names from fastdp's DNS. Run it on the node where the names were added, and give
                            the same container or addresses as you gave to `fastdp dns-add`. Without `-h`, all names of
                            the addresses are removed.""")
                    .argument("ADDRESS", """
                            An IPv4 address whose names are removed. Default: all addresses that the container has in
                            DNS.""")
                    .argument("CONTAINER", "The name or id of a Docker container.")
                    .example("fastdp dns-remove web -h shop"),
            describe(Command.DNS_LOOKUP, "NAME", "print the addresses of a DNS name")
                    .text("Prints the addresses that a name has in fastdp's DNS, one on each line.")
                    .argument("NAME", "The DNS name, with or without the agent's domain.")
                    .example("fastdp dns-lookup web"),
            describe(Command.DNS_ARGS, "", "print the DNS options for docker run")
                    .text("""
                            Prints the options `--dns` and `--dns-search` that make a Docker container use fastdp's DNS
                            server.""")
                    .example("docker run $(fastdp dns-args) alpine nslookup web"));

    private AddressHelp() {}
}
