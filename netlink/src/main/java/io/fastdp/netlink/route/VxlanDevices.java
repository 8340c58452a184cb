package io.fastdp.netlink.route;

import static io.fastdp.netlink.MessageFlags.NLM_F_APPEND;
import static io.fastdp.netlink.MessageFlags.NLM_F_CREATE;
import static io.fastdp.netlink.route.Rtnetlink.RTM_DELNEIGH;
import static io.fastdp.netlink.route.Rtnetlink.RTM_GETLINK;
import static io.fastdp.netlink.route.Rtnetlink.RTM_GETNEIGH;
import static io.fastdp.netlink.route.Rtnetlink.RTM_NEWLINK;
import static io.fastdp.netlink.route.Rtnetlink.RTM_NEWNEIGH;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.TableSocket;
import io.fastdp.netlink.route.VxlanDevice.Remote;
import java.net.InetAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Creates and lists VXLAN devices, and manages their remotes (the remote tunnel endpoints). Each device receives one
 * VNI, and sends a copy of every frame without a {@link VxlanEntry} to each of its remotes, unless it is an
 * {@link ExternalVxlanDevice}. Thread-safe; see {@link RouteNetlink}.
 */
public final class VxlanDevices {
    private final TableSocket socket;

    VxlanDevices(TableSocket socket) {
        this.socket = socket;
    }

    /**
     * Creates a device that is down, has no remote and does not learn. Its packets have a TTL of 64. Over IPv4 they
     * have no UDP checksum and, from Linux 5.0 on, the don't-fragment bit; over IPv6 they have a checksum.
     *
     * @param parent the kernel removes the device with this link; packets are routed without regard to it. Its MTU less
     *     50 (IPv6: 70) is that of the device
     * @throws NetlinkException EOPNOTSUPP if the kernel has no VXLAN; EEXIST if the name is taken, or the identifier on
     *     this port
     */
    public void create(String name, int vni, InetAddress local, int udpPort, LinkIndex parent) throws NetlinkException {
        socket.create("create vxlan " + name, RTM_NEWLINK, VxlanCodec.create(name, vni, local, udpPort, parent));
    }

    /**
     * Creates an {@link ExternalVxlanDevice} that is down.
     *
     * @param parent the kernel removes the device with this link; may be {@link LinkIndex#NONE}
     * @throws NetlinkException EOPNOTSUPP if the kernel has no VXLAN; EEXIST if the name is taken, or another such device
     *     has this port
     */
    public void createExternal(String name, int udpPort, LinkIndex parent) throws NetlinkException {
        socket.create("create vxlan " + name, RTM_NEWLINK, VxlanCodec.createExternal(name, udpPort, parent));
    }

    /** The external device with this name; empty if there is no such link, or if it is of another kind. */
    public Optional<ExternalVxlanDevice> external(String name) throws NetlinkException {
        var query = new TableSocket.Query<>("list VXLAN devices", RTM_GETLINK, RTM_NEWLINK, VxlanCodec::readExternal);
        return socket.dump(query, VxlanCodec.list()).stream()
                .filter(device -> device.link().name().equals(name))
                .findFirst();
    }

    /** Those of all programs that have a local address. */
    public List<VxlanDevice> list() throws NetlinkException {
        return socket.dump(
                new TableSocket.Query<>("list VXLAN devices", RTM_GETLINK, RTM_NEWLINK, VxlanCodec::read),
                VxlanCodec.list());
    }

    /** The remotes of the devices that are ports of a bridge; devices without any are left out. */
    public Map<LinkIndex, Set<Remote>> remotes(LinkIndex bridge) throws NetlinkException {
        return dumpRemotes(bridge, LinkIndex.NONE);
    }

    /** The remotes of one port of a bridge. The kernel walks the bridge's forwarding table once, instead of once for each port. */
    public Set<Remote> remotes(LinkIndex bridge, LinkIndex device) throws NetlinkException {
        return dumpRemotes(bridge, device).getOrDefault(device, Set.of());
    }

    private Map<LinkIndex, Set<Remote>> dumpRemotes(LinkIndex bridge, LinkIndex port) throws NetlinkException {
        var query = new TableSocket.Query<>(
                "list VXLAN remotes of bridge " + bridge, RTM_GETNEIGH, RTM_NEWNEIGH, VxlanCodec::readRemote);
        Map<LinkIndex, Set<Remote>> remotes = new HashMap<>();
        for (Map.Entry<LinkIndex, Remote> each : socket.dump(query, NeighbourCodec.listFdb(bridge, port))) {
            remotes.computeIfAbsent(each.getKey(), link -> new HashSet<>()).add(each.getValue());
        }
        return remotes;
    }

    /** Adds a remote beside the others; each gets a copy of every frame. */
    public void add(LinkIndex device, Remote remote) throws NetlinkException {
        socket.execute(
                "add " + remote + " to link " + device,
                RTM_NEWNEIGH,
                NLM_F_CREATE | NLM_F_APPEND,
                VxlanCodec.write(device, remote));
    }

    /** Removes a remote, if the device has it. */
    public void delete(LinkIndex device, Remote remote) throws NetlinkException {
        socket.delete(
                "delete " + remote + " of link " + device,
                RTM_DELNEIGH,
                VxlanCodec.write(device, remote),
                Errno.ENOENT);
    }

    /** The entries for single MAC addresses of a device that is a port of this bridge. */
    public List<VxlanEntry> entries(LinkIndex bridge, LinkIndex device) throws NetlinkException {
        var query = new TableSocket.Query<>(
                "list VXLAN entries of link " + device, RTM_GETNEIGH, RTM_NEWNEIGH, VxlanCodec::readEntry);
        return socket.dump(query, NeighbourCodec.listFdb(bridge, device)).stream()
                .filter(entry -> entry.device().equals(device) && !entry.mac().isZero())
                .toList();
    }

    /**
     * Adds entries for unicast addresses, or replaces their remotes. All are tried.
     *
     * @throws NetlinkException the first failure, if any; the others are suppressed exceptions of it
     */
    public void putAll(Collection<VxlanEntry> entries) throws NetlinkException {
        socket.replaceAll(
                "set " + entries.size() + " VXLAN entries",
                RTM_NEWNEIGH,
                entries.stream().map(VxlanCodec::write));
    }

    /** Deletes entries; absent ones do not matter. */
    public void deleteAll(Collection<VxlanEntry> entries) throws NetlinkException {
        socket.deleteAll(
                "delete " + entries.size() + " VXLAN entries",
                RTM_DELNEIGH,
                entries.stream().map(VxlanCodec::write),
                Errno.ENOENT,
                Errno.ENODEV);
    }
}
