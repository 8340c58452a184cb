package io.fastdp.netlink.route;

import static io.fastdp.netlink.route.Rtnetlink.RTM_DELADDR;
import static io.fastdp.netlink.route.Rtnetlink.RTM_GETADDR;
import static io.fastdp.netlink.route.Rtnetlink.RTM_NEWADDR;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.TableSocket;
import java.util.List;
import java.util.Optional;

/**
 * Lists, adds and deletes the IP addresses of interfaces, like {@code ip address}. Thread-safe; see
 * {@link RouteNetlink}.
 */
public final class Addresses {
    private final TableSocket socket;

    Addresses(TableSocket socket) {
        this.socket = socket;
    }

    /** IPv4 and IPv6 addresses of all links. */
    public List<InterfaceAddress> list() throws NetlinkException {
        return socket.dump(query("list addresses"), AddressCodec.list(LinkIndex.NONE));
    }

    /** IPv4 and IPv6 addresses of one link. */
    public List<InterfaceAddress> of(LinkIndex link) throws NetlinkException {
        return socket.dump(query("list addresses of link " + link), AddressCodec.list(link)).stream()
                .filter(address -> address.link().equals(link))
                .toList();
    }

    private static TableSocket.Query<InterfaceAddress> query(String operation) {
        return new TableSocket.Query<>(
                operation, RTM_GETADDR, RTM_NEWADDR, payload -> Optional.of(AddressCodec.read(payload)));
    }

    /**
     * IPv4 and IPv6 addresses of all links in another network namespace. Empty if the namespace is gone, and on kernels before 4.20.
     *
     * @param namespaceId as in {@link LinkDetails#peerNamespaceId}
     */
    public List<InterfaceAddress> inNamespace(int namespaceId) throws NetlinkException {
        var query = new TableSocket.Query<InterfaceAddress>(
                "list addresses in network namespace " + namespaceId,
                RTM_GETADDR,
                RTM_NEWADDR,
                payload -> Optional.of(payload)
                        .filter(AddressCodec::isOfOtherNamespace)
                        .map(AddressCodec::read));
        return socket.dump(query, AddressCodec.listIn(namespaceId), Errno.EINVAL);
    }

    /**
     * Adds an address.
     *
     * @return false if the link has it already
     */
    public boolean add(InterfaceAddress address) throws NetlinkException {
        return add(address, 0);
    }

    /** Adds an address without IPv6 duplicate address detection, during which it could not be used. */
    public boolean addUnique(InterfaceAddress address) throws NetlinkException {
        return add(address, AddressCodec.IFA_F_NODAD);
    }

    private boolean add(InterfaceAddress address, int flags) throws NetlinkException {
        String operation = "add address " + address.prefix() + " to link " + address.link();
        return socket.add(operation, RTM_NEWADDR, AddressCodec.write(address, flags));
    }

    /**
     * Deletes an address.
     *
     * @return false if the link does not have it
     */
    public boolean delete(InterfaceAddress address) throws NetlinkException {
        String operation = "delete address " + address.prefix() + " of link " + address.link();
        return socket.delete(operation, RTM_DELADDR, AddressCodec.write(address), Errno.EADDRNOTAVAIL);
    }
}
