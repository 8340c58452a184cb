package io.fastdp.agent.cli.launch;

import io.fastdp.agent.cli.help.CommandHelp;
import io.fastdp.agent.cli.help.HelpFormatter;
import io.fastdp.controller.config.NetworkRole;

/** The help text of {@code fastdp launch} and its flags. A test checks that every {@link LaunchFlag} is described. */
public final class LaunchUsage {
    static final String WITHOUT_EFFECT = "Flags of Weave Net that are accepted but have no effect";

    private LaunchUsage() {}

    /** The text of {@code fastdp launch --help}, which starts with a capital letter as Weave Net's does. */
    public static String text() {
        return HelpFormatter.help(help()).replaceFirst("^usage", "Usage");
    }

    public static CommandHelp help() {
        CommandHelp.Builder help = CommandHelp.of("launch [FLAG...] [PEER...]", "run the agent in the foreground")
                .form("launch [FLAG ...] [PEER[:PORT] ...]")
                .text("Runs the agent, the process that connects this node to the others, in the foreground."
                        + " Run it as root, and stop it with Ctrl-C or SIGTERM. To run the agent as a systemd"
                        + " service instead, use the installer `bootstrap-node`.")
                .text("Write flags as `--flag=value` or `--flag value`. A value in parentheses after a flag is"
                        + " its default. A flag that takes no value is a switch, which is off unless its"
                        + " description says otherwise. A flag overrides its environment variable.")
                .argument(
                        "PEER[:PORT]",
                        "The host name or IP address of another node to connect to. One peer is enough, because"
                                + " the agent learns about the rest from it. The default port is the value of `--port`.");
        connections(help);
        encryption(help);
        addresses(help);
        forwarding(help);
        firewall(help);
        runtimes(help);
        dns(help);
        interfaces(help);
        queries(help);
        withoutEffect(help);
        dockerProxy(help);
        for (LaunchVariable variable : LaunchVariable.values()) {
            help.variable(
                    variable.name(),
                    "Sets `" + variable.flag().dashed() + "`"
                            + (variable.isOnWheneverSet() ? " if it is not empty." : "."));
        }
        return help.exit(0, "The agent was stopped, or a flag that does not start the agent succeeded.")
                .exit(1, "The settings are invalid, or the agent failed.")
                .exit(125, "A flag is unknown, or its value has the wrong form.")
                .example("fastdp launch --password-file=/etc/fastdp/password 192.0.2.11")
                .build();
    }

    private static void connections(CommandHelp.Builder help) {
        new Section(help, "Connections to other nodes")
                .flag(
                        LaunchFlag.HOST,
                        "ADDRESS",
                        "The address of this host on which the agent listens, and from which it connects."
                                + " Default: all addresses.")
                .flag(
                        LaunchFlag.PORT,
                        "PORT",
                        "The TCP and UDP port for connections between nodes. VXLAN uses the next higher UDP port.")
                .flag(
                        LaunchFlag.NAME,
                        "NAME",
                        "This node's unique peer name, in the form of a MAC address. Default: the MAC address of"
                                + " an existing bridge, or else a name derived from the machine id.")
                .flag(LaunchFlag.NICKNAME, "NAME", "The name under which this node is shown. Default: the host name.")
                .flag(
                        LaunchFlag.CONN_LIMIT,
                        "NUMBER",
                        "The maximum number of connections to other nodes; 0 means no limit.")
                .flag(
                        LaunchFlag.NO_DISCOVERY,
                        "Do not connect to nodes that this agent only learns about from other nodes.")
                .flag(
                        LaunchFlag.RESUME,
                        "Connect to the peers of the previous run. You cannot also give peers as arguments.")
                .flag(
                        LaunchFlag.MIN_PROTOCOL_VERSION,
                        "NUMBER",
                        "The lowest version of the mesh protocol to accept from other nodes: 1 or 2.");
    }

    private static void encryption(CommandHelp.Builder help) {
        new Section(help, "Encryption")
                .flag(
                        LaunchFlag.PASSWORD_FILE,
                        "FILE",
                        "Encrypt the traffic between nodes with the password in the first line of this file. All"
                                + " nodes need the same password; `fastdp new-password` prints a strong one. Without a"
                                + " password, any host that reaches this node can join the network.")
                .flag(
                        LaunchFlag.PASSWORD,
                        "PASSWORD",
                        "The password itself. Prefer `--password-file`, because other users can see this value"
                                + " in the process list while the agent starts.")
                .flag(
                        LaunchFlag.TRUSTED_SUBNETS,
                        "CIDR,...",
                        "Subnets in which the containers' traffic between nodes needs no encryption.")
                .flag(
                        LaunchFlag.REKEY_AFTER,
                        "TIME",
                        "Replace the keys that encrypt VXLAN traffic when they reach this age.");
    }

    private static void addresses(CommandHelp.Builder help) {
        new Section(help, "Container addresses")
                .flag(
                        LaunchFlag.IPALLOC_RANGE,
                        "CIDR",
                        "The address range from which containers get their addresses. It must be the same on all"
                                + " nodes. With an empty value, this agent allocates no addresses.")
                .flag(
                        LaunchFlag.IPALLOC_DEFAULT_SUBNET,
                        "CIDR",
                        "The subnet for containers that do not ask for a particular one. Default: the whole"
                                + " address range.")
                .flag(
                        LaunchFlag.IPALLOC_INIT,
                        "MODE",
                        "How a new network first divides the address range. With `consensus=N`, a majority of N"
                                + " initial nodes must agree. With `seed=NAME,...`, the nodes with these peer names share"
                                + " the range. With `observer`, this node takes no part, and asks others for addresses"
                                + " later. Default: consensus among this node and the given peers.")
                .flag(
                        LaunchFlag.IPALLOC_RANGE6,
                        "PREFIX",
                        "Also give each container an IPv6 address from this prefix, which must be /96 or shorter.")
                .flag(LaunchFlag.IPV6_ONLY, "Give containers only their IPv6 address. This needs `--ipalloc-range6`.");
    }

    private static void forwarding(CommandHelp.Builder help) {
        new Section(help, "Forwarding")
                .flag(
                        LaunchFlag.MTU,
                        "BYTES",
                        "The MTU of the containers' interfaces. With 0, the agent chooses the largest that all"
                                + " paths between nodes carry.")
                .flag(
                        LaunchFlag.DIRECT_ROUTING,
                        "Route the containers' packets without a tunnel to nodes on the same Ethernet segment, for as"
                                + " long as probes prove that the path works. Both nodes need this flag.")
                .flag(
                        LaunchFlag.MULTICAST_SNOOPING,
                        "Send a multicast group's frames only to nodes whose containers have joined the group. Nodes"
                                + " without this flag are sent all groups.")
                .flag(
                        LaunchFlag.SECONDARY,
                        "Be an additional network beside another CNI plugin. The host has no address in this network,"
                                + " and neither accepts nor routes its packets. The default address range becomes "
                                + NetworkRole.SECONDARY_RANGE + ". All nodes need this flag.")
                .flag(
                        LaunchFlag.SOURCE_GUARD,
                        "Keep this node's containers from claiming the IP and MAC addresses of other containers and"
                                + " of the nodes' bridges. Turn it off with `--source-guard=false`.")
                .flag(LaunchFlag.WEAVE_BRIDGE, "NAME", "The name of the bridge to which containers are attached.")
                .flag(
                        LaunchFlag.DATAPATH,
                        "NAME",
                        "The name of the openvswitch datapath, the switch in the kernel that forwards traffic"
                                + " between nodes. Default: `datapath`.")
                .flag(LaunchFlag.NO_OPENVSWITCH, "Forward with VXLAN devices even if the kernel has openvswitch.")
                .flag(
                        LaunchFlag.NO_FASTDP,
                        "Send all traffic between nodes through the agent (sleeve) instead of forwarding it in"
                                + " the kernel. This is slower.")
                .flag(
                        LaunchFlag.NO_BRIDGED_FASTDP,
                        "Attach containers directly to the openvswitch datapath, without a Linux bridge. Network"
                                + " policies do not work in this mode.");
    }

    private static void firewall(CommandHelp.Builder help) {
        new Section(help, "Firewall and network policies")
                .flag(
                        LaunchFlag.HOST_RULES,
                        "BACKEND",
                        "Where the agent puts its firewall rules. The values `legacy` and `nft` choose a variant"
                                + " of iptables, `nftables` is a table of fastdp's own, and `off` installs no rules. With"
                                + " `auto`, the agent uses what the host already uses.")
                .flag(
                        LaunchFlag.NO_MASQ_LOCAL,
                        "Do not masquerade traffic to containers of this node, so that they see the addresses of"
                                + " their clients.")
                .flag(
                        LaunchFlag.NO_MASQ6,
                        "Do not masquerade IPv6 traffic that leaves the container network. Use it when your"
                                + " routers send the container prefix to the nodes.")
                .flag(
                        LaunchFlag.DOCKER_BRIDGE,
                        "NAME",
                        "The name of Docker's own bridge. Firewall rules block traffic from the"
                                + " containers on that bridge to the fastdp network.")
                .flag(
                        LaunchFlag.EXPECT_NPC,
                        "Install the firewall rules for a separate network policy controller, such as Weave Net's"
                                + " `weave-npc`. No traffic reaches a container until that controller allows it.")
                .flag(
                        LaunchFlag.ALLOW_MCAST,
                        "Exempt multicast and broadcast traffic from network policies. This is on by default."
                                + " With `--allow-mcast=false`, pods cannot send such traffic.")
                .flag(
                        LaunchFlag.STRICT_POLICIES,
                        "When a network policy changes, also close the existing connections that it no longer"
                                + " allows.");
    }

    private static void runtimes(CommandHelp.Builder help) {
        new Section(help, "Docker and CNI")
                .flag(
                        LaunchFlag.PLUGIN,
                        "Serve as Docker's network plugin, and turn Docker support on. With Docker support, the"
                                + " agent watches containers start and stop, and runs a DNS server for their names.")
                .flag(
                        LaunchFlag.DOCKER_API,
                        "SOCKET",
                        "Docker's socket. Giving this flag turns Docker support on, and an empty value turns it"
                                + " off.")
                .flag(
                        LaunchFlag.PROXY,
                        "Turn Docker support on, so that containers with the variable `WEAVE_CIDR` are attached."
                                + " The name comes from Weave Net; fastdp runs no proxy.")
                .flag(
                        LaunchFlag.NO_MULTICAST_ROUTE,
                        "Do not add the route that sends a Docker container's multicast traffic to the fastdp"
                                + " network.")
                .flag(
                        LaunchFlag.NO_DEFAULT_IPALLOC,
                        "Accepted for compatibility; changes nothing. A Docker container outside a fastdp network"
                                + " gets an address only if it sets `WEAVE_CIDR`.")
                .flag(
                        LaunchFlag.CNI_SOCKET,
                        "PATH",
                        "The Unix socket on which the agent answers its CNI plugin. Default: none.");
    }

    private static void dns(CommandHelp.Builder help) {
        new Section(help, "DNS")
                .flag(
                        LaunchFlag.NO_DNS,
                        "Do not run the DNS server for container names. Without this flag, the server runs if"
                                + " Docker support is on, or if you give a flag that starts with `--dns-`.")
                .flag(LaunchFlag.DNS_DOMAIN, "DOMAIN", "The domain of the containers' names.")
                .flag(
                        LaunchFlag.DNS_LISTEN_ADDRESS,
                        "HOST:PORT",
                        "The address of the DNS server. With Docker support, the default is port 53 on the"
                                + " address of Docker's bridge.")
                .flag(LaunchFlag.DNS_TTL, "SECONDS", "How long clients may cache the address of a container.")
                .flag(
                        LaunchFlag.DNS_FALLBACK_TIMEOUT,
                        "TIME",
                        "How long to wait for an upstream DNS server, which resolves the names outside the"
                                + " domain.")
                .flag(
                        LaunchFlag.RESOLV_CONF,
                        "FILE",
                        "The file that lists the upstream DNS servers. Default: `/etc/resolv.conf`.");
    }

    private static void interfaces(CommandHelp.Builder help) {
        new Section(help, "HTTP, files and logging")
                .flag(
                        LaunchFlag.HTTP_ADDR,
                        "ADDRESS",
                        "Where the control API listens, as `HOST:PORT` or as the absolute path of a Unix socket."
                                + " The other commands use this API. It has no password, so do not let other hosts reach it."
                                + " An empty value turns it off.")
                .flag(
                        LaunchFlag.STATUS_ADDR,
                        "ADDRESS",
                        "An additional address that serves only the read-only status pages and the metrics."
                                + " Default: none.")
                .flag(
                        LaunchFlag.METRICS_ADDR,
                        "ADDRESS",
                        "An additional address that serves only the metrics for Prometheus. Default: none.")
                .flag(LaunchFlag.DB_PREFIX, "PREFIX", "The path prefix of the agent's state files.")
                .flag(
                        LaunchFlag.HOST_ROOT,
                        "DIRECTORY",
                        "Where the host's root directory is mounted, if the agent runs in a container. The agent"
                                + " reads the machine id there.")
                .flag(
                        LaunchFlag.LOG_LEVEL,
                        "LEVEL",
                        "The least severe messages to log: `debug`, `info`, `warning`, `error`, `fatal` or `panic`.");
    }

    private static void queries(CommandHelp.Builder help) {
        new Section(help, "Flags that do not start the agent")
                .flag(
                        LaunchFlag.CHECK,
                        "Check the flags, the password file and the form of the peers' addresses. Nothing is"
                                + " changed.")
                .flag(LaunchFlag.PRINT_PEER_NAME, "Print this node's peer name.")
                .flag(LaunchFlag.VERSION, "Print the version.")
                .flag(LaunchFlag.HELP, "Print this help.");
    }

    private static void withoutEffect(CommandHelp.Builder help) {
        new Section(help, WITHOUT_EFFECT)
                .flag(
                        LaunchFlag.ADVERTISE_ADDRESS,
                        "ADDRESSES",
                        "In Weave Net, it set the addresses that were sent to a discovery service.")
                .flag(
                        LaunchFlag.PEER_DISCOVERY_URL,
                        "URL",
                        "In Weave Net, it set the address of that discovery service.")
                .flag(LaunchFlag.TOKEN, "TOKEN", "In Weave Net, it set the token for that discovery service.")
                .flag(
                        LaunchFlag.AWSVPC,
                        "In Weave Net, it used the route tables of an AWS VPC instead of an overlay."
                                + " `--direct-routing` takes the place of that mode.")
                .flag(LaunchFlag.BUFSZ, "MEGABYTES", "In Weave Net, it set the size of the packet capture buffer.")
                .flag(LaunchFlag.PKT_DEBUG, "In Weave Net, it logged every packet.")
                .flag(LaunchFlag.PROFILE, "DIRECTORY", "In Weave Net, it wrote a CPU profile.")
                .flag(
                        LaunchFlag.PROC_PATH,
                        "DIRECTORY",
                        "In Weave Net, it set where the host's proc file system was mounted.")
                .flag(
                        LaunchFlag.BRIDGE_PORT_NAME,
                        "NAME",
                        "In Weave Net, it named the bridge port to other nodes for the policy controller.")
                .flag(
                        LaunchFlag.MAX_LIST_SIZE,
                        "NUMBER",
                        "In Weave Net, it limited the size of the policy controller's ipsets.")
                .flag(LaunchFlag.PLUGIN_SOCKET, "PATH", "In Weave Net, it set the socket of the Docker plugin.")
                .flag(
                        LaunchFlag.PLUGIN_MESH_SOCKET,
                        "PATH",
                        "In Weave Net, it set the socket of the Docker plugin `weavemesh`.")
                .flag(LaunchFlag.PLUGIN_V2, "In Weave Net, it ran the plugin for Docker Swarm.")
                .flag(
                        LaunchFlag.PLUGIN_V2_MULTICAST,
                        "In Weave Net, it enabled multicast in the plugin for Docker Swarm.");
    }

    private static void dockerProxy(CommandHelp.Builder help) {
        new Section(help, WITHOUT_EFFECT)
                .flag(LaunchFlag.H, "ADDRESS", "In Weave Net, it set an address on which the Docker proxy listened.")
                .flag(
                        LaunchFlag.HOSTNAME_FROM_LABEL,
                        "LABEL",
                        "In Weave Net, it made the Docker proxy name containers after this label.")
                .flag(
                        LaunchFlag.HOSTNAME_MATCH,
                        "PATTERN",
                        "In Weave Net, it set a pattern that the Docker proxy applied to container names.")
                .flag(LaunchFlag.HOSTNAME_REPLACEMENT, "TEXT", "In Weave Net, it set the replacement for that pattern.")
                .flag(
                        LaunchFlag.NO_REWRITE_HOSTS,
                        "In Weave Net, it kept the Docker proxy from changing a container's `/etc/hosts`.")
                .flag(
                        LaunchFlag.REWRITE_INSPECT,
                        "In Weave Net, it made the Docker proxy show a container's overlay address in `docker"
                                + " inspect`.")
                .flag(
                        LaunchFlag.WITHOUT_DNS,
                        "In Weave Net, it kept the Docker proxy from setting a container's DNS server.")
                .flag(LaunchFlag.TLS, "In Weave Net, it made the Docker proxy use TLS.")
                .flag(
                        LaunchFlag.TLSCACERT,
                        "FILE",
                        "In Weave Net, it set the certificate authority of the Docker proxy.")
                .flag(LaunchFlag.TLSCERT, "FILE", "In Weave Net, it set the certificate of the Docker proxy.")
                .flag(LaunchFlag.TLSKEY, "FILE", "In Weave Net, it set the private key of the Docker proxy.")
                .flag(LaunchFlag.TLSVERIFY, "In Weave Net, it made the Docker proxy verify its clients' certificates.");
    }

    /** Adds flags to one section of the help. */
    private static final class Section {
        private final CommandHelp.Builder help;
        private final String title;

        Section(CommandHelp.Builder help, String title) {
            this.help = help;
            this.title = title;
        }

        Section flag(LaunchFlag flag, String text) {
            help.entry(title, flag.dashed(), text);
            return this;
        }

        Section flag(LaunchFlag flag, String value, String text) {
            String shown = flag.defaultValue().isEmpty() ? "" : " (" + flag.defaultValue() + ")";
            help.entry(title, flag.dashed() + " " + value + shown, text);
            return this;
        }
    }
}
