package io.fastdp.netlink.route;

import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetlinkProtocol;
import io.fastdp.netlink.NetlinkSubscription;
import java.io.Closeable;
import java.time.Duration;

/** A subscription to changes of the queueing disciplines and tc filters of one network namespace. One thread waits. */
public final class QdiscEvents implements Closeable {
    private static final int RTNLGRP_TC = 4;

    private final NetlinkSubscription subscription;

    private QdiscEvents(NetlinkSubscription subscription) {
        this.subscription = subscription;
    }

    public static QdiscEvents open(NetlinkKernel kernel) throws NetlinkException {
        return new QdiscEvents(NetlinkSubscription.open(kernel, NetlinkProtocol.ROUTE, RTNLGRP_TC));
    }

    /** Waits for a change or a lost notification; returns false after the timeout or {@link #wake}. */
    public boolean await(Duration timeout) throws NetlinkException {
        return !subscription.receive(timeout).isEmpty();
    }

    /** Ends the current wait, or the next one if there is none. Any thread may call this. */
    public void wake() {
        subscription.wake();
    }

    @Override
    public void close() {
        subscription.close();
    }
}
