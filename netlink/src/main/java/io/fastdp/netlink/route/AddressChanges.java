package io.fastdp.netlink.route;

import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetlinkProtocol;
import io.fastdp.netlink.NetlinkSubscription;
import java.io.Closeable;
import java.time.Duration;

/**
 * Tells whether a link or an address has changed, in one network namespace or in any that has an id in it, such as that of a
 * veth's other end. The kernel queues a notification before the changing call returns. Not thread-safe.
 */
public final class AddressChanges implements Closeable {

    private final NetlinkSubscription subscription;

    private AddressChanges(NetlinkSubscription subscription) {
        this.subscription = subscription;
    }

    /**
     * Subscribes to the changes.
     *
     * @throws NetlinkException EPERM without CAP_NET_BROADCAST
     */
    public static AddressChanges open(NetlinkKernel kernel) throws NetlinkException {
        NetlinkSubscription subscription = NetlinkSubscription.open(
                kernel,
                NetlinkProtocol.ROUTE,
                RouteGroup.LINK.number(),
                RouteGroup.IPV4_ADDRESS.number(),
                RouteGroup.IPV6_ADDRESS.number());
        return NetlinkCalls.closingOnFailure(subscription::close, () -> {
            subscription.includeOtherNamespaces();
            return new AddressChanges(subscription);
        });
    }

    /** Returns false only if nothing has changed since the last call. It never waits. */
    public boolean poll() throws NetlinkException {
        return !subscription.receive(Duration.ZERO).isEmpty();
    }

    @Override
    public void close() {
        subscription.close();
    }
}
