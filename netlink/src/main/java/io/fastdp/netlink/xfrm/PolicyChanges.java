package io.fastdp.netlink.xfrm;

import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetlinkProtocol;
import io.fastdp.netlink.NetlinkSubscription;
import java.io.Closeable;
import java.time.Duration;

/** Tells without blocking whether IPsec policies were added, replaced or removed. Expiry is not reported. Not thread-safe. */
public final class PolicyChanges implements Closeable {
    private final NetlinkSubscription subscription;

    private PolicyChanges(NetlinkSubscription subscription) {
        this.subscription = subscription;
    }

    /** Subscribes. */
    public static PolicyChanges open(NetlinkKernel kernel) throws NetlinkException {
        return new PolicyChanges(NetlinkSubscription.open(kernel, NetlinkProtocol.XFRM, Xfrm.XFRMNLGRP_POLICY));
    }

    /** Takes waiting notifications, and returns whether there were any or some were lost. */
    public boolean poll() throws NetlinkException {
        return !subscription.receive(Duration.ZERO).isEmpty();
    }

    @Override
    public void close() {
        subscription.close();
    }
}
