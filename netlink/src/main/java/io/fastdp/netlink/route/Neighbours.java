package io.fastdp.netlink.route;

import static io.fastdp.netlink.route.Rtnetlink.RTM_DELNEIGH;
import static io.fastdp.netlink.route.Rtnetlink.RTM_GETNEIGH;
import static io.fastdp.netlink.route.Rtnetlink.RTM_NEWNEIGH;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.TableSocket;
import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads and changes the ARP and IPv6 neighbour tables, like {@code ip neighbour}. Thread-safe; see
 * {@link RouteNetlink}.
 */
public final class Neighbours {
    private final TableSocket socket;

    Neighbours(TableSocket socket) {
        this.socket = socket;
    }

    /** IPv4 and IPv6 entries of one link. */
    public List<Neighbour> of(LinkIndex link) throws NetlinkException {
        return socket.dump(query("list neighbours of link " + link), NeighbourCodec.list(link)).stream()
                .filter(neighbour -> neighbour.link().equals(link))
                .toList();
    }

    /** Like {@link #of}, without holding all entries in memory. {@code neighbours} must not use this socket. */
    public void forEach(LinkIndex link, Consumer<Neighbour> neighbours) throws NetlinkException {
        socket.forEach(query("list neighbours of link " + link), NeighbourCodec.list(link), neighbour -> {
            if (neighbour.link().equals(link)) {
                neighbours.accept(neighbour);
            }
        });
    }

    /** The entry of one address. From Linux 5.0 on this needs no dump of the table. */
    public Optional<Neighbour> get(LinkIndex link, InetAddress address) throws NetlinkException {
        String operation = "get neighbour " + address.getHostAddress() + " of link " + link;
        try {
            return socket.get(query(operation), NeighbourCodec.of(link, address), Errno.ENOENT);
        } catch (NetlinkException e) {
            if (e.is(Errno.EOPNOTSUPP)) {
                return of(link).stream()
                        .filter(neighbour -> neighbour.address().equals(address))
                        .findFirst();
            }
            throw e;
        }
    }

    private static TableSocket.Query<Neighbour> query(String operation) {
        return new TableSocket.Query<>(operation, RTM_GETNEIGH, RTM_NEWNEIGH, NeighbourCodec::readNeighbour);
    }

    /** Adds or replaces one entry. */
    public void put(Neighbour neighbour) throws NetlinkException {
        String operation = "set neighbour " + neighbour.address().getHostAddress();
        socket.replace(operation, RTM_NEWNEIGH, NeighbourCodec.write(neighbour));
    }

    /**
     * Adds or replaces many entries, far faster than one by one. All are tried.
     *
     * @throws NetlinkException the first failure, if any; the others are suppressed exceptions of it
     */
    public void putAll(Collection<Neighbour> neighbours) throws NetlinkException {
        socket.replaceAll(
                "set " + neighbours.size() + " neighbours",
                RTM_NEWNEIGH,
                neighbours.stream().map(NeighbourCodec::write));
    }

    /** Deletes many entries; absent ones do not matter. */
    public void deleteAll(Collection<Neighbour> neighbours) throws NetlinkException {
        socket.deleteAll(
                "delete " + neighbours.size() + " neighbours",
                RTM_DELNEIGH,
                neighbours.stream().map(NeighbourCodec::write),
                Errno.ENOENT);
    }
}
