package io.fastdp.agent.cli.help;

/** The help texts of the {@code fastdp} commands that manage addresses and DNS names. */
public final class AddressHelp {
    public static final CommandHelp IP = CommandHelp.of("ip SUBCOMMAND", "allocate, claim, lookup, free or list IPs")
            .form("ip allocate ID [SUBNET] [--timeout TIME]")
            .form("ip claim ID ADDRESS/LENGTH [--later] [--timeout TIME]")
            .form("ip lookup ID [SUBNET]")
            .form("ip free ID [ADDRESS]")
            .form("ip list [--json]")
            .text("Reserves and releases addresses of the address range without touching any interface. Use"
                    + " it for virtual machines, or for other interfaces that you configure yourself.")
            .subcommand(
                    "allocate",
                    "Reserve a free address for ID, and print it. If ID already has an address in the subnet,"
                            + " print that one.")
            .subcommand("claim", "Reserve exactly this address for ID.")
            .subcommand("lookup", "Print the addresses of ID.")
            .subcommand("free", "Release one address of ID, or all of them if you name none.")
            .subcommand("list", "List all addresses that are reserved on this node.")
            .argument("ID", "The owner of the address: a container's id, or any name that you choose.")
            .argument("SUBNET", "A subnet, such as `10.32.8.0/24`. Without it, `allocate` uses the default subnet.")
            .option(
                    "--later",
                    "Succeed at once, even if the node that manages the address cannot be asked yet. The"
                            + " agent completes the claim later.")
            .option(SharedHelp.TIMEOUT)
            .option(SharedHelp.JSON)
            .allocationExits()
            .example("fastdp ip allocate vm1")
            .example("fastdp ip claim vm2 10.32.0.77/12")
            .build();

    public static final CommandHelp PRIME = CommandHelp.of(
                    "prime [--timeout TIME]", "wait until addresses can be allocated")
            .text("Makes the nodes of a new network divide the address range among themselves, and waits"
                    + " until they have done so. A majority of the initial nodes must be connected to each"
                    + " other."
                    + " Without this command, the nodes divide the range when the first container needs an"
                    + " address.")
            .text("Run it once on a new network, before you add more nodes.")
            .option(SharedHelp.TIMEOUT)
            .allocationExits()
            .example("fastdp prime --timeout 5m")
            .build();

    public static final CommandHelp RMPEER = CommandHelp.of(
                    "rmpeer [--gone] PEER...", "reclaim the addresses of a lost node")
            .form("rmpeer [--gone] PEER ...")
            .text("Reclaims the part of the address range that belongs to a node that will never come back."
                    + " Prefer `--gone`, which is the safe way.")
            .text("Without `--gone`, this node takes the addresses over at once. Do that on one node only."
                    + " If the lost node is still running, or if two nodes take its addresses, containers can"
                    + " get duplicate addresses.")
            .argument("PEER", "The peer name or nickname of the lost node, as `fastdp status ipam` shows them.")
            .option(
                    "--gone",
                    "Let the nodes reclaim the addresses as soon as they agree that the lost node is"
                            + " unreachable. All other nodes must be reachable for that. If the lost node is still"
                            + " connected, it keeps its addresses.")
            .allocationExits()
            .example("fastdp rmpeer --gone node-c")
            .build();

    public static final CommandHelp DNS_ADD = CommandHelp.of("dns-add CONTAINER -h NAME", "add a DNS name")
            .form("dns-add [ADDRESS ...] [CONTAINER] -h NAME")
            .text("Adds a name to fastdp's DNS, so that containers on all nodes can resolve it. Give a"
                    + " container, addresses, or both.")
            .text("A name that you add for a container does not come back when the container restarts. For a"
                    + " lasting name, create the container with Docker's `--network-alias` or `--hostname`. Or"
                    + " give it a fixed address, and add the name for that address without naming the container.")
            .text("Related commands are `fastdp dns-remove`, `fastdp dns-lookup` and `fastdp dns-args`.")
            .argument(
                    "ADDRESS",
                    "An IPv4 address that the name resolves to. Default: the addresses that the container"
                            + " already has in DNS.")
            .argument(
                    "CONTAINER",
                    "The name or id of a Docker container. The DNS name is removed when that container stops.")
            .option(
                    "-h NAME",
                    "The DNS name. A name without a dot gets the agent's domain, which is `weave.local` by"
                            + " default.")
            .example("fastdp dns-add web -h shop")
            .example("fastdp dns-add 192.0.2.50 -h db.weave.local")
            .build();

    public static final CommandHelp DNS_REMOVE = CommandHelp.of("dns-remove CONTAINER [-h NAME]", "remove DNS names")
            .form("dns-remove [ADDRESS ...] [CONTAINER] [-h NAME]")
            .text("Removes names from fastdp's DNS. Run it on the node where the names were added, and give"
                    + " the same container or addresses as you gave to `fastdp dns-add`.")
            .argument(
                    "ADDRESS",
                    "An IPv4 address whose names are removed. Default: all addresses that the container has"
                            + " in DNS.")
            .argument("CONTAINER", "The name or id of a Docker container.")
            .option("-h NAME", "Remove only this name. Default: all names of the addresses.")
            .example("fastdp dns-remove web -h shop")
            .build();

    public static final CommandHelp DNS_LOOKUP = CommandHelp.of("dns-lookup NAME", "print the addresses of a DNS name")
            .text("Prints the addresses that a name has in fastdp's DNS, one on each line.")
            .argument("NAME", "The DNS name, with or without the agent's domain.")
            .example("fastdp dns-lookup web")
            .build();

    public static final CommandHelp DNS_ARGS = CommandHelp.of("dns-args", "print the DNS options for docker run")
            .text("Prints the options `--dns` and `--dns-search` that make a Docker container use fastdp's"
                    + " DNS server.")
            .example("docker run $(fastdp dns-args) alpine nslookup web")
            .build();

    private AddressHelp() {}
}
