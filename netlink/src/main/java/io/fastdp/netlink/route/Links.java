package io.fastdp.netlink.route;

import static io.fastdp.netlink.route.Rtnetlink.RTM_DELLINK;
import static io.fastdp.netlink.route.Rtnetlink.RTM_GETLINK;
import static io.fastdp.netlink.route.Rtnetlink.RTM_NEWLINK;
import static io.fastdp.netlink.route.Rtnetlink.RTM_SETLINK;

import io.fastdp.netlink.AttributeReader;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.TableSocket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Lists, creates, changes and deletes the network interfaces of a namespace, like {@code ip link}. Thread-safe; see
 * {@link RouteNetlink}.
 */
public final class Links {
    private final TableSocket socket;
    private final Optional<LinkMirror> mirror;

    Links(TableSocket socket, Optional<LinkMirror> mirror) {
        this.socket = socket;
        this.mirror = mirror;
    }

    public List<Link> list() throws NetlinkException {
        return list(Optional.empty(), () -> socket.dump(query("list links"), LinkWriter.list()));
    }

    private List<Link> list(Optional<String> kind, NetlinkCalls.Call<List<Link>> dump) throws NetlinkException {
        return mirror.isPresent() ? mirror.get().list(kind, this, dump) : dump.run();
    }

    /** All links, each with its counts of lost incoming frames. */
    public List<ReceiveDrops> receiveDrops() throws NetlinkException {
        return socket.dump(
                new TableSocket.Query<>("list statistics of links", RTM_GETLINK, RTM_NEWLINK, ReceiveDrops::read),
                LinkWriter.listWithStatistics());
    }

    /** The links of one kind, such as {@code veth}. This is cheaper than {@link #list} if there are many others. */
    public List<Link> ofKind(String kind) throws NetlinkException {
        // The kernel ignores the filter before Linux 4.6, and if the kind's module is not loaded.
        return list(
                Optional.of(kind),
                () -> socket.dump(query("list links of kind " + kind), LinkWriter.listOfKind(kind)).stream()
                        .filter(link -> link.isOfKind(kind))
                        .toList());
    }

    /** The ports of a bridge, or of a datapath. */
    public List<Link> portsOf(LinkIndex master) throws NetlinkException {
        // Kernels before 4.20 ignore the filter.
        return socket.dump(query("list ports of link " + master), LinkWriter.listOfMaster(master)).stream()
                .filter(link -> link.master().filter(master::equals).isPresent())
                .toList();
    }

    private static TableSocket.Query<Link> query(String operation) {
        return new TableSocket.Query<>(
                operation, RTM_GETLINK, RTM_NEWLINK, payload -> Optional.of(LinkReader.read(payload)));
    }

    /** Empty if there is no link of that name. */
    public Optional<Link> get(String name) throws NetlinkException {
        if (!LinkSpec.isValidName(name)) {
            return Optional.empty();
        }
        return socket.get(query("get link " + name), LinkWriter.byName(name), Errno.ENODEV);
    }

    /** Empty if there is no link with that index. */
    public Optional<Link> get(LinkIndex index) throws NetlinkException {
        return socket.get(query("get link " + index), LinkWriter.byIndex(index), Errno.ENODEV);
    }

    /**
     * Returns a link of another network namespace; empty if either is gone. Kernels before 4.15 ignore the namespace.
     *
     * @param namespaceId as in {@link LinkDetails#peerNamespaceId}
     */
    public Optional<Link> inNamespace(int namespaceId, LinkIndex index) throws NetlinkException {
        var query = query("get link " + index + " in network namespace " + namespaceId);
        return socket.get(query, LinkWriter.byIndexIn(namespaceId, index), Errno.ENODEV, Errno.EINVAL);
    }

    /** Reads a property of one link; empty if the link does not exist. */
    private <T> Optional<T> get(String operation, LinkIndex link, Function<ByteBuffer, Optional<T>> decoder)
            throws NetlinkException {
        var query = new TableSocket.Query<>(operation, RTM_GETLINK, RTM_NEWLINK, decoder);
        return socket.get(query, LinkWriter.byIndex(link), Errno.ENODEV);
    }

    /**
     * Creates a link with all its properties in one step.
     *
     * @throws NetlinkException EEXIST if the name is taken, EOPNOTSUPP if the kernel lacks the kind
     */
    public void create(LinkSpec spec) throws NetlinkException {
        String operation = "create " + spec.kind().kernelName() + " " + spec.name();
        socket.create(operation, RTM_NEWLINK, LinkWriter.create(spec));
    }

    public void setUp(LinkIndex link) throws NetlinkException {
        socket.execute("set link " + link + " up", RTM_SETLINK, 0, LinkWriter.flags(link, true));
    }

    public void setDown(LinkIndex link) throws NetlinkException {
        socket.execute("set link " + link + " down", RTM_SETLINK, 0, LinkWriter.flags(link, false));
    }

    /** In bytes; the kernel refuses sizes that the kind of link does not support. */
    public void setMtu(LinkIndex link, int mtu) throws NetlinkException {
        socket.execute("set MTU of link " + link + " to " + mtu, RTM_SETLINK, 0, LinkWriter.mtu(link, mtu));
    }

    /** Setting the MAC that a link has already makes its namespace send gratuitous ARPs where {@code arp_notify} is on. */
    public void setMac(LinkIndex link, MacAddress mac) throws NetlinkException {
        socket.execute("set MAC of link " + link + " to " + mac, RTM_SETLINK, 0, LinkWriter.mac(link, mac));
    }

    /** Makes a link a port of a bridge; {@link LinkIndex#NONE} releases it. */
    public void setMaster(LinkIndex link, LinkIndex master) throws NetlinkException {
        String operation = "make link " + link + " a port of " + master;
        socket.execute(operation, RTM_SETLINK, 0, LinkWriter.master(link, master));
    }

    /**
     * Sets a text for a link, which programs see when they list it.
     *
     * @param alias at most {@link Link#MAX_ALIAS} octets
     */
    public void setAlias(LinkIndex link, String alias) throws NetlinkException {
        socket.execute("set alias of link " + link + " to " + alias, RTM_SETLINK, 0, LinkWriter.alias(link, alias));
    }

    /**
     * Moves a link to another namespace and renames it. It is then down, without addresses, and may have another index.
     */
    public void move(LinkIndex link, NetworkNamespace target, String name) throws NetlinkException {
        String operation = "move link " + link + " to network namespace " + target + " as " + name;
        socket.execute(operation, RTM_SETLINK, 0, LinkWriter.move(link, target, name));
    }

    /** Changes a port of a Linux bridge; options that are not named keep their value. */
    public void setPortOptions(LinkIndex port, Map<BridgePortOption, Boolean> options) throws NetlinkException {
        String operation = "set " + options + " on bridge port " + port;
        socket.execute(operation, RTM_SETLINK, 0, LinkWriter.port(port, options));
    }

    /** The options of a Linux bridge that the running kernel has; none for other links, and for one that does not exist. */
    public Map<BridgeOption, Boolean> bridgeOptions(LinkIndex bridge) throws NetlinkException {
        return get("get options of bridge " + bridge, bridge, payload -> Optional.of(BridgeOption.read(payload)))
                .orElse(Map.of());
    }

    /** Whether a link has any traffic control filter for the frames that it receives. */
    public boolean hasIngressFilter(LinkIndex link) throws NetlinkException {
        return TrafficControl.hasIngressFilter(socket, "list the filters of link " + link, link);
    }

    /** The mode of a bond, {@code BOND_MODE_*} of {@code linux/if_bonding.h}; empty for other links. */
    public Optional<Integer> bondMode(LinkIndex bond) throws NetlinkException {
        return get(
                "get mode of bond " + bond,
                bond,
                payload -> LinkReader.kindData(payload, "bond")
                        .filter(data -> data.seek(Rtnetlink.IFLA_BOND_MODE))
                        .map(AttributeReader::u8));
    }

    /** Changes a Linux bridge; options that are not named keep their value. */
    public void setBridgeOptions(LinkIndex bridge, Map<BridgeOption, Boolean> options) throws NetlinkException {
        socket.execute("set " + options + " on bridge " + bridge, RTM_NEWLINK, 0, BridgeOption.write(bridge, options));
    }

    /**
     * Keeps a bridge from learning the sources of frames to the reserved addresses 01:80:c2:00:00:0x ({@code
     * no_linklocal_learn}). It changes nothing if that is so already, or if the kernel is older than Linux 5.0.
     */
    public void disableLinkLocalLearning(LinkIndex bridge) throws NetlinkException {
        if (get("get no_linklocal_learn of bridge " + bridge, bridge, BridgeOption::readLinkLocalLearning)
                .orElse(false)) {
            String operation = "set no_linklocal_learn on bridge " + bridge;
            socket.execute(operation, RTM_NEWLINK, 0, BridgeOption.writeNoLinkLocalLearning(bridge));
        }
    }

    /** Makes a Linux bridge forget the addresses that it has learnt on a port; static ones stay. */
    public void forgetLearnt(LinkIndex port) throws NetlinkException {
        socket.execute("forget addresses of bridge port " + port, RTM_SETLINK, 0, LinkWriter.flush(port));
    }

    /** As {@link #delete(LinkIndex)}, by name. */
    public boolean delete(String name) throws NetlinkException {
        return socket.delete("delete link " + name, RTM_DELLINK, LinkWriter.byName(name), Errno.ENODEV);
    }

    /**
     * Deletes a link; a veth's other end goes with it.
     *
     * @return whether it was there
     * @throws NetlinkException EOPNOTSUPP for links of the openvswitch module
     */
    public boolean delete(LinkIndex link) throws NetlinkException {
        return socket.delete("delete link " + link, RTM_DELLINK, LinkWriter.byIndex(link), Errno.ENODEV);
    }

    /** The tc filters that drop packets on a link's ingress or egress. */
    public List<TrafficFilter> droppingFilters(LinkIndex link, boolean ingress) throws NetlinkException {
        int parent = ingress ? TrafficControl.INGRESS : TrafficControl.EGRESS;
        return TrafficControl.filters(
                socket, "list traffic filters of link " + link, link, parent, TrafficFilter::read);
    }

    /** The link by which a route leaves; empty if the kernel has refused the packet. */
    public Optional<Link> of(RouteAnswer route) throws NetlinkException {
        return route.refusal().isPresent() ? Optional.empty() : get(route.link());
    }
}
