package io.fastdp.feature.flag;

import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.config.UnavailableFeatureMessages;
import io.fastdp.mesh.MeshConfig;

/**
 * The flags of {@code fastdp launch} that no feature module owns, in the order of the help.
 * Names and most defaults are Weave Net's, so that its manifests and scripts work unchanged;
 * fastdp adds a few, such as {@code --password-file} and {@code --host-rules}.
 */
public enum LaunchFlag implements Flag {
    HOST(Group.CONNECTIONS, Kind.TEXT, "ADDRESS", "", """
            The address of this host on which the agent listens, and from which it connects. Default: all
            addresses."""),
    PORT(Group.CONNECTIONS, Kind.NUMBER, "PORT", String.valueOf(MeshConfig.DEFAULT_PORT), """
            The TCP port for connections between nodes, and the UDP port of sleeve. VXLAN uses the next higher UDP
            port. Use the same port on all nodes, because it is also the default port of peers.
            The control API stays at `--http-addr`."""),
    NAME(Group.CONNECTIONS, Kind.TEXT, "NAME", "", """
            This node's unique peer name, in the form of a MAC address. Default: the MAC address of an existing bridge,
            or else a name derived from the machine id and the product UUID. A second machine with the name of a
            running node cannot join."""),
    NICKNAME(Group.CONNECTIONS, Kind.TEXT, "NAME", "", """
            The name under which this node is shown. Default: the host name."""),
    CONN_LIMIT(Group.CONNECTIONS, Kind.NUMBER, "NUMBER", "0", """
            The maximum number of connections to other nodes; 0 means no limit. The agent exceeds the limit for a node
            that would otherwise be unreachable."""),
    ADMIT(Group.CONNECTIONS, Kind.TEXT, "CIDR,...", "", """
            Networks or addresses from which any host may join without a password. Otherwise, an agent without a
            password admits only known members, the peers that you name, and the Nodes of Kubernetes. Even with a
            password, a new node on a guest of this host, or one that this host routes for, needs this flag here."""),
    NO_DISCOVERY(Group.CONNECTIONS, "Do not connect to nodes that this agent only learns about from other nodes."),
    RESUME(Group.CONNECTIONS, """
            Connect to the peers that the previous run saved under the same `--db-prefix`. You cannot also give peers
            as arguments."""),
    MIN_PROTOCOL_VERSION(Group.CONNECTIONS, Kind.NUMBER, "NUMBER", "2", """
            The lowest version of the mesh protocol to accept from other nodes: 1 or 2. The handshake of version 1 shows
            the nodes' names in cleartext, and an attacker on the path can force it."""),

    PASSWORD_FILE(Group.ENCRYPTION, Kind.TEXT, "FILE", "", """
            Encrypt the traffic between nodes with the password in the first line of this file. All nodes need the same
            password; `fastdp new-password` prints a strong one. Without a password, hosts are admitted by their
            addresses."""),
    NEXT_PASSWORD_FILE(Group.ENCRYPTION, Kind.TEXT, "FILE", "", """
            While this file exists, accept its password too, and move the connections to it. The default is the name of
            the password file followed by `.next`. The agent rereads both files every second."""),
    PASSWORD(Group.ENCRYPTION, Kind.SECRET, "PASSWORD", "", """
            The password itself. Prefer `--password-file`, because other users can see this value in the process list
            while the agent starts."""),
    DROP_PASSWORD(Group.ENCRYPTION, """
            Start without a password although this node has had one. Otherwise the agent refuses that. It is needed for
            one start only."""),
    TRUSTED_SUBNETS(Group.ENCRYPTION, Kind.TEXT, "CIDR,...", "", """
            Subnets in which the containers' traffic between nodes needs no encryption. Each of two nodes must list the
            other's subnet."""),
    REKEY_AFTER(Group.ENCRYPTION, Kind.DURATION, "TIME", "8h", """
            Replace the keys that encrypt VXLAN traffic when they reach this age. The minimum is `1s`. Keys are not
            renewed on connections to Weave Net."""),
    ESP_OFFLOAD(Group.ENCRYPTION, """
            Load the kernel modules `esp4_offload` and `esp6_offload`, which make encrypted TCP faster. They serve all
            IPsec of the host, whose firewall then sees no incoming ESP packets."""),

    IPALLOC_RANGE(Group.ADDRESSES, Kind.TEXT, "CIDR", "10.32.0.0/12", """
            The address range from which containers get their addresses. It must be the same on all nodes. With an
            empty value, this agent allocates no addresses."""),
    FORMER_RANGE(Group.ADDRESSES, Kind.TEXT, "CIDR", "", """
            Discard the addresses that were saved for this range. Otherwise the agent refuses to leave a range in which
            containers hold addresses, or which Weave Net has used. It is needed for one start only."""),
    IPALLOC_DEFAULT_SUBNET(Group.ADDRESSES, Kind.TEXT, "CIDR", "", """
            The subnet for containers that do not ask for a particular one. Default: the whole address range."""),
    IPALLOC_INIT(Group.ADDRESSES, Kind.TEXT, "MODE", "", """
            How a new network first divides the address range. With `consensus=N`, a majority of N initial nodes must
            agree. With `seed=NAME,...`, the nodes with these peer names share the range. With `observer`, this node
            takes no part, and asks others for addresses later. Default: consensus among this node and the given
            peers."""),
    IPALLOC_RANGE6(Group.ADDRESSES, Kind.TEXT, "PREFIX", "", """
            Also give each container an IPv6 address from this prefix, which must be /96 or shorter."""),
    IPV6_ONLY(Group.ADDRESSES, "Give containers only their IPv6 address. This needs `--ipalloc-range6`."),

    MTU(Group.FORWARDING, Kind.NUMBER, "BYTES", "0", """
            The MTU of the containers' interfaces, from 576 to 65535. With 0, the agent chooses the largest that all
            paths between nodes carry."""),
    SECONDARY(
            Group.FORWARDING,
            "Be an additional network beside another CNI plugin. The host has no address in this network, and neither"
                    + " accepts nor routes its packets. The default address range becomes "
                    + NetworkRole.SECONDARY_RANGE + ". All nodes need this flag."),
    ISOLATE_SUBNETS(Group.FORWARDING, """
            Make each subnet of the range, except the default one, a network that no other container and no host can
            reach. All nodes need the same value. Running containers join their networks when they are recreated. At its
            first start with --plugin, an agent takes the value from its peers, and turns the flag on if none answers."""),
    WEAVE_BRIDGE(Group.FORWARDING, Kind.TEXT, "NAME", HostResourceNames.DEFAULT_BRIDGE, """
            The name of the bridge to which containers are attached."""),
    DATAPATH(Group.FORWARDING, Kind.TEXT, "NAME", "", """
            The name of the openvswitch datapath, the switch in the kernel that forwards traffic between nodes.
            Default: `datapath`."""),
    NO_OPENVSWITCH(Group.FORWARDING, "Forward with VXLAN devices even if the kernel has openvswitch."),
    NO_FASTDP(Group.FORWARDING, """
            Send all traffic between nodes through the agent (sleeve) instead of forwarding it in the kernel. This is
            slower."""),
    NO_BRIDGED_FASTDP(Group.FORWARDING, """
            Attach containers directly to the openvswitch datapath, without a Linux bridge. Network policies do not
            work in this mode."""),

    HOST_RULES(Group.FIREWALL, Kind.TEXT, "BACKEND", "auto", """
            Where the agent puts its firewall rules. The values `legacy` and `nft` choose a variant of iptables,
            `nftables` is a table of fastdp's own, and `off` installs no rules. With `auto`, the agent uses what the
            host already uses."""),
    ADMIT_ROUTED(Group.FIREWALL, Kind.TEXT, "CIDR,...", "", """
            Networks or addresses of outside hosts that may open connections to containers by routing through this
            node, such as an API server that calls webhooks."""),
    NO_MASQ_LOCAL(Group.FIREWALL, """
            Do not masquerade traffic to containers of this node, so that they see the addresses of their clients. The
            rules for this stay in place while the agent restarts."""),
    NO_MASQ6(Group.FIREWALL, """
            Do not masquerade IPv6 traffic that leaves the container network. Use it when your routers send the
            container prefix to the nodes."""),
    DOCKER_BRIDGE(Group.FIREWALL, Kind.TEXT, "NAME", "", """
            The name of Docker's own bridge. Firewall rules block traffic from the containers on that bridge to the
            fastdp network and to the agent's ports for peers."""),
    EXPECT_NPC(Group.FIREWALL, """
            Install the firewall rules for a separate network policy controller, such as Weave Net's `weave-npc`. No
            traffic reaches a container until that controller allows it."""),

    PLUGIN(Group.RUNTIMES, """
            Serve as Docker's network plugin, and turn Docker support on. With Docker support, the agent watches
            containers start and stop, and runs a DNS server for their names."""),
    DOCKER_API(Group.RUNTIMES, Kind.TEXT, "SOCKET", "unix:///var/run/docker.sock", """
            Docker's socket, which must be on this host. Giving this flag turns Docker support on, and an empty value
            turns it off."""),
    PROXY(Group.RUNTIMES, """
            Turn Docker support on, so that containers with the variable `WEAVE_CIDR` are attached. The name comes from
            Weave Net; fastdp runs no proxy."""),
    NO_MULTICAST_ROUTE(Group.RUNTIMES, """
            Do not add the route that sends a Docker container's multicast traffic (`224.0.0.0/4`) to the fastdp
            network."""),
    NO_DEFAULT_IPALLOC(Group.RUNTIMES, """
            Accepted for compatibility; changes nothing. A Docker container outside a fastdp network gets an address
            only if it sets `WEAVE_CIDR`."""),
    CNI_SOCKET(Group.RUNTIMES, Kind.TEXT, "PATH", "", """
            The absolute path of the Unix socket on which the agent answers its CNI plugin. Default: none."""),

    NO_DNS(Group.DNS, """
            Do not run the DNS server for container names. Without this flag, the server runs if Docker support is on,
            or if you give a flag that starts with `--dns-`."""),
    DNS_DOMAIN(Group.DNS, Kind.TEXT, "DOMAIN", "weave.local.", "The domain of the containers' names."),
    DNS_LISTEN_ADDRESS(Group.DNS, Kind.TEXT, "HOST:PORT", "0.0.0.0:53", """
            The address of the DNS server. With Docker support, the default is port 53 on the address of Docker's
            bridge. A server on all addresses answers only local clients and those with private addresses."""),
    DNS_TTL(Group.DNS, Kind.NUMBER, "SECONDS", "1", "How long clients may cache the address of a container."),
    DNS_FALLBACK_TIMEOUT(Group.DNS, Kind.DURATION, "TIME", "5s", """
            How long to wait for an upstream DNS server, which resolves the names outside the domain. After 1 s, the
            agent also asks the next server."""),
    RESOLV_CONF(Group.DNS, Kind.TEXT, "FILE", "", """
            The file that lists the upstream DNS servers. Default: `/etc/resolv.conf`."""),

    HTTP_ADDR(Group.INTERFACES, Kind.TEXT, "ADDRESS", "127.0.0.1:6784", """
            Where the control API listens, as `HOST:PORT` or as the absolute path of a Unix socket. The other commands
            use this API. It has no password, so do not let other hosts reach it. An empty value turns it off."""),
    HTTP_ALLOWED_HOSTS(Group.INTERFACES, Kind.TEXT, "NAMES", "", """
            The host names, separated by commas, by which a browser may call the agent through a proxy on this node.
            IP addresses and `localhost` are always allowed, and scripts may use any name."""),
    RESTRICT_API(Group.INTERFACES, Kind.SWITCH, "", "true", """
            Accept changes and requests for support bundles on the control API only from root on this node. Other users
            can still read the status. With `--restrict-api=false`, only packet captures and `drops` need root."""),
    STATUS_ADDR(Group.INTERFACES, Kind.TEXT, "ADDRESS", "", """
            An additional address that serves only the read-only status pages and the metrics. Default: none."""),
    METRICS_ADDR(Group.INTERFACES, Kind.TEXT, "ADDRESS", "", """
            An additional address that serves only the metrics for Prometheus. Default: none."""),
    DB_PREFIX(Group.INTERFACES, Kind.TEXT, "PREFIX", HostResourceNames.DEFAULT_DB_PREFIX, """
            The path prefix of the agent's state files."""),
    HOST_ROOT(Group.INTERFACES, Kind.TEXT, "DIRECTORY", "", """
            Where the host's root directory is mounted, if the agent runs in a container. The agent reads the machine
            id there."""),
    LOG_LEVEL(Group.INTERFACES, Kind.TEXT, "LEVEL", "info", """
            The least severe messages to log: `debug`, `info`, `warning`, `error`, `fatal` or `panic`."""),

    CHECK(Group.QUERIES, """
            Check the flags, the password file and the form of the peers' addresses. Nothing is changed."""),
    PRINT_PEER_NAME(Group.QUERIES, "Print this node's peer name."),
    VERSION(Group.QUERIES, "Print the version."),
    HELP(Group.QUERIES, "Print this help."),

    // The flags without effect, which their groups describe.
    ADVERTISE_ADDRESS(Group.CLOUD, Kind.TEXT, "ADDRESSES", "", ""),
    AWSVPC(Group.AWS, ""),
    BRIDGE_PORT_NAME(Group.POLICY_SETS, Kind.TEXT, "NAME", "vethwe-bridge", ""),
    BUFSZ(Group.CAPTURE, Kind.NUMBER, "MEGABYTES", "8", ""),
    H(Group.PROXY, Kind.LIST, "ADDRESS", "", ""),
    HOSTNAME_FROM_LABEL(Group.PROXY, Kind.TEXT, "LABEL", "", ""),
    HOSTNAME_MATCH(Group.PROXY, Kind.TEXT, "PATTERN", "(.*)", ""),
    HOSTNAME_REPLACEMENT(Group.PROXY, Kind.TEXT, "TEXT", "$1", ""),
    MAX_LIST_SIZE(Group.POLICY_SETS, Kind.NUMBER, "NUMBER", "1024", ""),
    NO_REWRITE_HOSTS(Group.PROXY, ""),
    PEER_DISCOVERY_URL(Group.CLOUD, Kind.TEXT, "URL", "https://cloud.weave.works/api/net", ""),
    PKT_DEBUG(Group.DIAGNOSTICS, ""),
    PLUGIN_MESH_SOCKET(Group.PLUGIN, Kind.TEXT, "PATH", "/run/docker/plugins/weavemesh.sock", ""),
    PLUGIN_SOCKET(Group.PLUGIN, Kind.TEXT, "PATH", "/run/docker/plugins/weave.sock", ""),
    PLUGIN_V2(Group.PLUGIN, ""),
    PLUGIN_V2_MULTICAST(Group.PLUGIN, ""),
    PROC_PATH(Group.PROCESSES, Kind.TEXT, "DIRECTORY", "/proc", ""),
    PROFILE(Group.DIAGNOSTICS, Kind.TEXT, "DIRECTORY", "", ""),
    REWRITE_INSPECT(Group.PROXY, ""),
    TLS(Group.PROXY, ""),
    TLSCACERT(Group.PROXY, Kind.TEXT, "FILE", "", ""),
    TLSCERT(Group.PROXY, Kind.TEXT, "FILE", "", ""),
    TLSKEY(Group.PROXY, Kind.TEXT, "FILE", "", ""),
    TLSVERIFY(Group.PROXY, ""),
    TOKEN(Group.CLOUD, Kind.SECRET, "TOKEN", "", ""),
    WITHOUT_DNS(Group.PROXY, "");

    private final Kind kind;
    private final String defaultValue;
    private final Group group;
    private final String placeholder;
    private final String help;

    /** A switch that is off by default. */
    LaunchFlag(Group group, String help) {
        this(group, Kind.SWITCH, "", "false", help);
    }

    LaunchFlag(Group group, Kind kind, String placeholder, String defaultValue, String help) {

        this.group = group;
        this.kind = kind;
        this.placeholder = placeholder;
        this.defaultValue = defaultValue;
        this.help = help;
    }

    /** A section of the help, or a feature of Weave Net that fastdp lacks. */
    public enum Group {
        CONNECTIONS("Connections to other nodes", ""),
        ENCRYPTION("Encryption", ""),
        ADDRESSES("Container addresses", ""),
        FORWARDING("Forwarding", ""),
        FIREWALL("Firewall and network policies", ""),
        RUNTIMES("Docker and CNI", ""),
        DNS("DNS", ""),
        INTERFACES("HTTP, files and logging", ""),
        QUERIES("Flags that do not start the agent", ""),
        AWS("AWS VPC route tables", "--direct-routing takes the place of the AWS mode"),
        CAPTURE("Packet capture", "frames are captured without the pcap library's buffer"),
        CLOUD("Peer discovery through Weave Cloud", "the discovery service no longer exists"),
        DIAGNOSTICS("Packet logging and profiling", "use 'fastdp datapath monitor' and --log-level=debug"),
        PLUGIN("Docker plugins", "fastdp-docker owns the plugin's sockets, and there is no Swarm plugin"),
        POLICY_SETS("Policy controller", "network policies need neither fixed-size ipsets nor a port name"),
        PROCESSES("Location of the proc file system", "processes are looked up in /proc"),
        PROXY("Docker API proxy", UnavailableFeatureMessages.PROXY);

        public final String title;
        /** Why the flags have no effect, which is logged if one is set; empty if they have one. */
        public final String reason;

        Group(String title, String reason) {
            this.title = title;
            this.reason = reason;
        }
    }

    @Override
    public Kind kind() {
        return kind;
    }

    @Override
    public String defaultValue() {
        return defaultValue;
    }

    @Override
    public Group group() {
        return group;
    }

    @Override
    public LaunchFlag position() {
        return this;
    }

    @Override
    public String placeholder() {
        return placeholder;
    }

    @Override
    public String help() {
        return help;
    }
}
