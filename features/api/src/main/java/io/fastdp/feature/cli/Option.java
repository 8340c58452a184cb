package io.fastdp.feature.cli;

import io.fastdp.controller.attach.InterfaceRequest;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.diagnostics.host.CniNetworks;
import io.fastdp.mesh.MeshConfig;

/**
 * The options of all built-in commands but {@code launch}, in the order of the help. {@link Command} says who takes which. One
 * spelling has a constant for each of its meanings.
 */
public enum Option implements CommandOption {
    // Nodes and connections
    FORCE("--force", """
            Continue even if the agent is not running, cannot hand its addresses over, or does not exit. Afterwards,
            run `fastdp rmpeer` on another node to reclaim this node's addresses. Do not run `fastdp rmpeer` after
            resetting a cloned machine, because the original still uses those addresses."""),
    PEER_NAME("--name PEER", """
            This node's peer name, if no agent is running to report it. Default: the MAC address of the bridge."""),
    WEAVE_CONF_DIR("--conf-dir DIRECTORY", "/" + CniNetworks.DIRECTORY, """
            The directory of the CNI configuration. The command adapts that configuration to Weave Net's plugin."""),
    ALL_COMMANDS("--all", "Explain every command."),
    ALL_ROWS("--all", "For `multicast`: print all rows, even if they do not fit on one screen."),
    ROWS_JSON("--json", "For `multicast`: print all rows as JSON."),
    FORMAT("-f, --format TEMPLATE", """
            Print only what this template selects. The syntax is that of Go templates, as in `docker inspect`."""),
    REPLACE("--replace", "Forget all addresses that the agent was given before, and keep only these."),

    // Containers, addresses and names
    IFNAME("--ifname NAME", InterfaceRequest.DEFAULT_INTERFACE, "The name of the interface inside the container."),
    ID("--id ID", """
            The identifier under which the addresses are recorded. Default: the container's id, or for a network
            namespace `netns:NAME` or `pid:NUMBER`."""),
    NO_MULTICAST_ROUTE("--no-multicast-route", """
            Do not add the route that sends the container's multicast traffic to the fastdp network."""),
    WITHOUT_DNS("--without-dns", Option.IGNORED),
    REWRITE_HOSTS("--rewrite-hosts", Option.IGNORED),
    ADD_HOST("--add-host NAME:ADDRESS", Option.IGNORED),
    NAMES("--names", "Show the names of containers and pods instead of their ids."),
    EXPOSED_NAME("-h NAME", "Also register this DNS name for the address."),
    HOST_ONLY("--host-only", """
            Let only this host's own programs use the address. Without this option, the host also routes into the subnet,
            for example for the containers of Docker's other networks."""),
    WITHOUT_MASQUERADE("--without-masquerade", """
            Do not masquerade traffic between the containers and other networks, so that it keeps its source
            addresses."""),
    LATER("--later", """
            Succeed at once, even if the node that manages the address cannot be asked yet. The agent completes the
            claim later."""),
    GONE("--gone", """
            Let the nodes reclaim the addresses as soon as they agree that the lost node is unreachable. All other
            nodes must be reachable for that. If the lost node is still connected, it keeps its addresses."""),

    // Troubleshooting
    LOCAL("--local", "Check only this node."),
    DOCTOR_NODE("--node NAME", "Check only the node with this nickname or peer name."),
    FIX("--fix", "Check only this node, run the safe repair commands that the findings list, and check again."),
    DOCTOR_JSON("--json", """
            Print the result as JSON. The key `findings` lists the faults, and `notSeen` what could not be checked. The
            key `notes` is present only if there are notes."""),
    DOCTOR_TIMEOUT("--timeout TIME", """
            Allow more than 10 seconds, such as `2m` on an overloaded node, and show the progress on standard error.
            Other nodes get at most 50 seconds."""),
    DOCTOR_ROOT("--host-root DIRECTORY", """
            Where the host's root directory is mounted, if the command runs in a container."""),
    GROUP("--group GROUP", """
            Test this IPv4 or IPv6 multicast group instead of a random one. While the test runs, every node receives
            the group's traffic."""),
    DROPS_TIME("--time TIME", "10s", "Watch for this time, at most one hour."),
    CAPTURE_FILE("-w FILE", """
            The file to write, or `-` for standard output. Default: a new file in the current directory."""),
    TIME("--time TIME", "60s", "Stop after this time."),
    PACKETS("--packets NUMBER", "100000", "Stop after this many packets."),
    SIZE("--size MEGABYTES", "100", "Stop when the file has this size."),
    CAPTURE_NODE("--node NODE", """
            Capture on another node. This returns only the first bytes of a few hundred packets, and works only if the
            nodes have a password."""),
    SINCE("--since TIME", "Print only the events of this recent period, such as `10m` or `2h`."),
    EVENTS_JSON("--json", "Print each event as a JSON object on a line of its own."),
    FOLLOW("-f, --follow", "Keep printing new events until you press Ctrl-C."),

    ANONYMOUS("--anonymous", """
            Replace addresses and names with aliases. The same address or name always gets the same alias within the
            file."""),
    BUNDLE_TIMEOUT("--timeout TIME", """
            Allow more than 30 seconds, such as `2m` on an overloaded node. Other nodes get 40 to 600 seconds."""),
    BUNDLE_NODE("--node NODE", """
            Collect the data of another node instead. This works only if the nodes have a password."""),
    ALL_NODES("--all", """
            Write one file for each node, under the default names. This works only if the nodes have a password."""),
    VPORT_TYPE("--type TYPE", "netdev", """
            The type of the new vport: `netdev` for an existing device, `internal` for a new one, or `vxlan` for a
            tunnel."""),
    UDP_PORT("--udp-port PORT", String.valueOf(MeshConfig.DEFAULT_PORT + 1), "The UDP port of a VXLAN vport."),
    FLOW_DETAILS("-m", "Print every detail of each flow."),
    ALL_FLOWS("--all", "Delete all flows of the datapath."),

    // Kubernetes and CNI
    PLUGIN_DIR("--plugin-dir DIRECTORY", "/opt/cni/bin", "Where to install the plugin."),
    CONF_DIR("--conf-dir DIRECTORY", "/" + CniNetworks.DIRECTORY, "Where to write the configuration."),
    CNI_VERSION("--cni-version VERSION", """
            Set the configuration's `cniVersion`, also in an existing file. Upgrades keep it. Nomad needs 0.4.0 or later.
            Default: 1.0.0 in Nomad's directory `/opt/cni/config`, and 0.3.0 for a new file elsewhere."""),
    CNI_ROOT("--host-root DIRECTORY", """
            Where the host's root directory is mounted, if the command runs in a container. The paths of `--plugin-dir`
            and `--conf-dir` are then relative to this directory."""),
    STAY("--stay", """
            Only sleep until the process is terminated. In `deploy/remove.yaml`, an init container does the removal.
            The main container then runs with `--stay`, because Kubernetes would restart a container that exits."""),

    // Shared by commands of several groups
    TIMEOUT("--timeout TIME", """
            Give up after this time, such as `30s` or `5m`. Without this option, the command waits indefinitely if it
            needs an answer from other nodes."""),
    QUIET("-q, --quiet", "Print only the host names, one on each line."),
    JSON("--json", "Print the result as JSON."),
    BRIDGE("--weave-bridge NAME", HostResourceNames.DEFAULT_BRIDGE, "The name of the containers' bridge."),
    DATAPATH_NAME("--datapath NAME", HostResourceNames.DEFAULT_DATAPATH, "The name of the openvswitch datapath."),
    DB_PREFIX("--db-prefix PREFIX", HostResourceNames.DEFAULT_DB_PREFIX, """
            The path prefix of the agent's state files, if no agent is running to report it."""),
    STOPPED_BRIDGE(BRIDGE, "The name of the containers' bridge, if no agent is running to report it."),
    STOPPED_DATAPATH(DATAPATH_NAME, "The name of the openvswitch datapath, if no agent is running to report it."),

    // What the script bootstrap-node passes to 'fastdp bootstrap plan'. The script has the help.
    INSTALL_ROOT("--root DIRECTORY", ""),
    INSTALL_RANGE("--range CIDR", ""),
    INSTALL_FLAGS("--flags FLAGS", ""),
    INSTALL_PEERS("--peers PEERS", ""),
    INSTALL_PASSWORD_FILE("--password-file FILE", ""),
    INSTALL_NO_PASSWORD("--no-password", ""),
    INSTALL_JAVA_HOME("--java-home DIRECTORY", ""),
    INSTALL_NEW("--new CONFIGURATION", ""),
    INSTALL_JOIN("--join", ""),
    INSTALL_CNI("--cni", ""),
    INSTALL_DOCKER("--docker", ""),
    INSTALL_REPLACE_WEAVE("--replace-weave", "");

    private static final String IGNORED = "Accepted for scripts that were written for Weave Net, without effect.";

    private final String term;
    private final String defaultValue;
    private final String text;

    Option(String term, String text) {
        this(term, "", text);
    }

    Option(Option sameSyntax, String text) {
        this(sameSyntax.term, sameSyntax.defaultValue, text);
    }

    Option(String term, String defaultValue, String text) {
        this.term = term;
        this.defaultValue = defaultValue;
        this.text = text;
    }

    @Override
    public String term() {
        return term;
    }

    @Override
    public String text() {
        return text;
    }

    @Override
    public String defaultValue() {
        return defaultValue;
    }

    /** The first spelling, for messages and command lines. */
    @Override
    public String toString() {
        return spellings().get(0);
    }
}
