package io.fastdp.netlink.route;

import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetlinkProtocol;
import io.fastdp.netlink.TableSocket;
import java.io.Closeable;
import java.util.Optional;

/**
 * The rtnetlink client, which gives access to links, addresses, routes and neighbours over one socket. Thread-safe:
 * requests are serialised. It belongs to the network namespace in which its socket was opened.
 *
 * <p>Every method blocks until the kernel has answered and throws {@link NetlinkException} with the kernel's error.
 */
public final class RouteNetlink implements Closeable {
    private final TableSocket socket;
    private final Optional<LinkMirror> mirror;

    private RouteNetlink(TableSocket socket, Optional<LinkMirror> mirror) {
        this.socket = socket;
        this.mirror = mirror;
    }

    public static RouteNetlink open(NetlinkKernel kernel) throws NetlinkException {
        return new RouteNetlink(TableSocket.open(kernel, NetlinkProtocol.ROUTE), Optional.empty());
    }

    /**
     * Opens a client for a caller that lists the links periodically. With a second socket, it follows the kernel's
     * notifications, so that {@link Links#list} and {@link Links#ofKind} read only what has changed in a long list.
     */
    public static RouteNetlink openForAudits(NetlinkKernel kernel) throws NetlinkException {
        TableSocket socket = TableSocket.open(kernel, NetlinkProtocol.ROUTE);
        return NetlinkCalls.closingOnFailure(
                socket::close, () -> new RouteNetlink(socket, Optional.of(new LinkMirror(kernel))));
    }

    public Links links() {
        return new Links(socket, mirror);
    }

    public Addresses addresses() {
        return new Addresses(socket);
    }

    public Routes routes() {
        return new Routes(socket);
    }

    public Nexthops nexthops() {
        return new Nexthops(socket);
    }

    public Neighbours neighbours() {
        return new Neighbours(socket);
    }

    /** Forwarding tables of Linux bridges. */
    public FdbEntries fdb() {
        return new FdbEntries(socket);
    }

    public VxlanDevices vxlan() {
        return new VxlanDevices(socket);
    }

    public Redirects redirects() {
        return new Redirects(socket);
    }

    public TrafficShaping shaping() {
        return new TrafficShaping(socket);
    }

    public NamespaceIds namespaceIds() {
        return new NamespaceIds(socket);
    }

    @Override
    public void close() {
        socket.close();
        mirror.ifPresent(LinkMirror::close);
    }
}
