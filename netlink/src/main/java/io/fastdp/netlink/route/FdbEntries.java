package io.fastdp.netlink.route;

import static io.fastdp.netlink.route.Rtnetlink.RTM_DELNEIGH;
import static io.fastdp.netlink.route.Rtnetlink.RTM_GETNEIGH;
import static io.fastdp.netlink.route.Rtnetlink.RTM_NEWNEIGH;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.TableSocket;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads and changes the forwarding databases (FDB) of Linux bridges, which map MAC addresses to ports. Thread-safe; see
 * {@link RouteNetlink}.
 */
public final class FdbEntries {
    private final TableSocket socket;

    FdbEntries(TableSocket socket) {
        this.socket = socket;
    }

    /** All entries of a bridge, those of single VLANs and the ports' own addresses too. */
    public List<FdbEntry> of(LinkIndex bridge) throws NetlinkException {
        return socket
                .dump(query("list forwarding entries of bridge " + bridge), NeighbourCodec.listFdb(bridge))
                .stream()
                .filter(entry -> entry.master().filter(bridge::equals).isPresent())
                .toList();
    }

    /** Like {@link #of}, without holding all entries in memory. {@code entries} must not use this socket. */
    public void forEach(LinkIndex bridge, Consumer<FdbEntry> entries) throws NetlinkException {
        socket.forEach(query("list forwarding entries of bridge " + bridge), NeighbourCodec.listFdb(bridge), entry -> {
            if (entry.master().filter(bridge::equals).isPresent()) {
                entries.accept(entry);
            }
        });
    }

    /** The entries of one port. From Linux 4.20 on, the kernel walks the table once, instead of once for each port. */
    public List<FdbEntry> ofPort(LinkIndex bridge, LinkIndex port) throws NetlinkException {
        return socket
                .dump(query("list forwarding entries of port " + port), NeighbourCodec.listFdb(bridge, port))
                .stream()
                .filter(entry -> entry.port().equals(port)
                        && entry.master().filter(bridge::equals).isPresent())
                .toList();
    }

    /** The entry of one address without a VLAN. From Linux 5.0 on this needs no dump of the table. */
    public Optional<FdbEntry> get(LinkIndex bridge, MacAddress mac) throws NetlinkException {
        String operation = "get forwarding entry " + mac + " of bridge " + bridge;
        try {
            return socket.get(query(operation), NeighbourCodec.of(bridge, mac), Errno.ENOENT);
        } catch (NetlinkException e) {
            if (e.is(Errno.EOPNOTSUPP)) {
                return of(bridge).stream()
                        .filter(entry -> entry.mac().equals(mac) && entry.vlan().isEmpty())
                        .findFirst();
            }
            throw e;
        }
    }

    private static TableSocket.Query<FdbEntry> query(String operation) {
        return new TableSocket.Query<>(operation, RTM_GETNEIGH, RTM_NEWNEIGH, NeighbourCodec::readFdb);
    }

    /**
     * Adds or moves many entries, far faster than one by one. All are tried.
     *
     * @throws NetlinkException the first failure, if any; the others are suppressed exceptions of it
     */
    public void putAll(Collection<FdbEntry> entries) throws NetlinkException {
        socket.replaceAll(
                "set " + entries.size() + " forwarding entries",
                RTM_NEWNEIGH,
                entries.stream().map(NeighbourCodec::write));
    }

    /** Deletes many entries; absent ones do not matter. */
    public void deleteAll(Collection<FdbEntry> entries) throws NetlinkException {
        socket.deleteAll(
                "delete " + entries.size() + " forwarding entries",
                RTM_DELNEIGH,
                entries.stream().map(NeighbourCodec::write),
                Errno.ENOENT,
                Errno.ENODEV);
    }
}
