package io.fastdp.controller.device;

import com.google.common.hash.Hashing;
import io.fastdp.controller.forwarding.routing.TunnelId;
import io.fastdp.firewall.RuleOptions;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteNetlink;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Names of the links that the agent creates. Operators know them, and the reset removes links by these names. */
public final class DeviceNames {
    /** Begins the name of every link of the agent except bridge, datapath and VXLAN ports. */
    public static final String PREFIX = "vethwe";

    /** Begins the name of every port of the bridge, including those that the Docker plugin of Weave Net made. */
    public static final String PORT_PREFIX = "vethw";
    /** The bridge's port towards the datapath, or towards the agent if there is none. */
    public static final String ROUTER_PORT = "vethwe-bridge";
    /** The other end of {@link #ROUTER_PORT}, a vport of the datapath. */
    public static final String DATAPATH_PORT = "vethwe-datapath";
    /** The vport that leads to the sleeve thread. */
    public static final String SLEEVE_PORT = "vethwe-sleeve";
    /**
     * The other end of {@link #SLEEVE_PORT}, or of {@link #ROUTER_PORT} if there is no datapath. The agent reads and
     * writes its frames by a packet socket.
     */
    public static final String CAPTURE = "vethwe-pcap";

    /**
     * Takes the place of {@link #CAPTURE} for type {@link BridgeType#VXLAN}, and is the parent of all tunnels. Every
     * other type replaces this pair, and the kernel removes the tunnels with it.
     */
    public static final String TUNNEL_PARENT = "vethwe-tunnels";

    /**
     * A device that exists for a moment, to see whether the kernel can make it. On a node whose VXLAN vports are netdev
     * vports, the release 0.7.0 leaves this as an alternative name of {@link #CAPTURE}.
     */
    public static final String PROBE = PREFIX + "-probe";

    /** A bridge that stays down. Its ports are the tunnels of relayed frames, since only ports get path-MTU replies. */
    public static final String RELAYS = "vethwe-relays";

    /** The WireGuard device of NAT traversal. */
    public static final String WIREGUARD = RuleOptions.WIREGUARD_DEVICE;

    private static final String TUNNEL_PREFIX = "vethwe-x";

    /** Host ends of containers' interfaces. */
    public static final String CONTAINER_PREFIX = "vethwepl";

    /** The other end, until Docker moves it into its container. */
    private static final String INNER_PREFIX = "vethwepg";

    /** Host ends that the Docker plugin of Weave Net made, with so many characters of the endpoint's id. */
    private static final String PLUGIN_PREFIX = "vethwl";

    private static final int PLUGIN_ID_LENGTH = 9;

    private static final String JOIN_PREFIX = "vethwebl";

    /** Begins the name of the end that is a port of a joined bridge. */
    public static final String JOINED_PREFIX = "vethwebg";
    /** Characters of a bridge's name that fit into the names of its pair. */
    private static final int BRIDGE_LENGTH = 7;

    /** Begins the name of every VXLAN port. */
    public static final String VXLAN_PREFIX = "vxlan-";

    private static final Set<String> SHARED = Set.of(ROUTER_PORT, DATAPATH_PORT, SLEEVE_PORT, CAPTURE, TUNNEL_PARENT);

    private static final int ID_LENGTH = 7;
    private static final Pattern CONTAINER_ID = Pattern.compile("[0-9a-zA-Z]{5,}");

    private DeviceNames() {}

    /** A name that contains the container's id, for operators; derived from the namespace if there is no such id. */
    public static String ofContainer(String container, NetworkNamespace namespace, String interfaceName) {
        return CONTAINER_ID.matcher(container).matches()
                ? CONTAINER_PREFIX + container.substring(0, Math.min(ID_LENGTH, container.length()))
                : uniqueOf(namespace, interfaceName);
    }

    /** A name that is unique for this interface of this namespace, and always the same. */
    public static String uniqueOf(NetworkNamespace namespace, String interfaceName) {
        NetworkNamespace.Identity identity = namespace.identity();
        String text = identity.device() + ":" + identity.inode() + ":" + interfaceName;
        String digest =
                Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString();
        return CONTAINER_PREFIX + digest.substring(0, ID_LENGTH);
    }

    /** Whether a link is the host end of a container's interface, or of a pair to another bridge; attached or not. */
    public static boolean isPort(Link link) {
        return isContainerPort(link) || isJoin(link);
    }

    /** Whether a link is the host end of a container's interface; attached or not. */
    public static boolean isContainerPort(Link link) {
        return link.name().startsWith(CONTAINER_PREFIX) || link.name().startsWith(PLUGIN_PREFIX);
    }

    /** Whether a link is one that an agent keeps, and that a reset removes. */
    public static boolean isOurs(Link link) {
        return link.name().startsWith(PREFIX) || isContainerPort(link);
    }

    /** Whether a link is an end of one of the pairs that carry the frames of all containers. */
    public static boolean isShared(Link link) {
        return SHARED.contains(link.name());
    }

    /**
     * The agent's links, other than bridge, datapath and VXLAN ports, that must be up for frames to pass. A pair that
     * Docker has not moved into a container yet, or has left behind, is not among them.
     */
    public static List<Link> inUse(List<Link> links) {
        Set<String> unused = links.stream()
                .map(Link::name)
                .filter(name -> name.startsWith(INNER_PREFIX))
                .map(name -> CONTAINER_PREFIX + name.substring(INNER_PREFIX.length()))
                .collect(Collectors.toSet());
        return links.stream()
                .filter(link -> isShared(link) || isTunnel(link) || isPort(link) || isJoined(link))
                .filter(link -> !unused.contains(link.name()))
                .toList();
    }

    /** The host end of an endpoint of Docker: as the agent names it, and as Weave Net did. */
    public static List<String> ofEndpoint(String id) {
        return List.of(
                CONTAINER_PREFIX + id.substring(0, ID_LENGTH), PLUGIN_PREFIX + id.substring(0, PLUGIN_ID_LENGTH));
    }

    /** Its other end, while that is on the host. */
    public static String innerOfEndpoint(String id) {
        return INNER_PREFIX + id.substring(0, ID_LENGTH);
    }

    /** Whether a link leads to another bridge. */
    public static boolean isJoin(Link link) {
        return link.name().startsWith(JOIN_PREFIX);
    }

    /** Whether a link is the port of another bridge that leads to the containers' bridge. */
    public static boolean isJoined(Link link) {
        return link.name().startsWith(JOINED_PREFIX);
    }

    /** Reads the other bridges of the host that are joined to the network. */
    public static List<Link> joinedBridges(RouteNetlink route) throws NetlinkException {
        List<Link> bridges = new ArrayList<>();
        for (Link end : route.links().ofKind("veth")) {
            if (isJoined(end) && end.master().isPresent()) {
                route.links().get(end.master().get()).ifPresent(bridges::add);
            }
        }
        return bridges;
    }

    /**
     * The pair that joins another bridge to the network. Its names contain the end of the bridge's name, as the names
     * of Docker's bridges begin alike.
     */
    public static VethPair join(String otherBridge) {
        String end = otherBridge.substring(Math.max(0, otherBridge.length() - BRIDGE_LENGTH));
        return new VethPair(JOIN_PREFIX + end, JOINED_PREFIX + end);
    }

    /** The VXLAN device that receives a tunnel id. */
    public static String tunnel(TunnelId id) {
        return TUNNEL_PREFIX + HexFormat.of().toHexDigits(id.value(), 6);
    }

    /** Whether a link is such a device. */
    public static boolean isTunnel(Link link) {
        return isTunnel(link.name());
    }

    /** Whether a name is that of such a device. */
    public static boolean isTunnel(String name) {
        return name.startsWith(TUNNEL_PREFIX);
    }

    /** Whether a name is that of a VXLAN device that sends to several peers. Both halves of its id are the same. */
    public static boolean isSharedTunnel(String name) {
        int half = TUNNEL_PREFIX.length() + 3;
        return isTunnel(name) && name.length() == half + 3 && name.regionMatches(TUNNEL_PREFIX.length(), name, half, 3);
    }

    /** Whether a device is called like a VXLAN vport. */
    public static boolean isVxlan(String name) {
        return name.startsWith(VXLAN_PREFIX);
    }

    /** The VXLAN vport for a UDP port. */
    public static String vxlan(int udpPort) {
        return VXLAN_PREFIX + udpPort;
    }
}
