package io.fastdp.netlink.testing;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetlinkProtocol;
import io.fastdp.netlink.NetlinkTransport;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Injects a fault for tests: wraps a kernel, often the real one, and fails the nth request of all its sockets before it
 * is sent. A test that tries every n shows whether a multi-step operation cleans up after a failure at any step.
 * Thread-safe.
 */
public final class FailingKernel implements NetlinkKernel {
    private final NetlinkKernel real;
    private final AtomicInteger left;

    /**
     * Wraps a kernel.
     *
     * @param nth counted from 1
     */
    public FailingKernel(NetlinkKernel real, int nth) {
        this.real = real;
        this.left = new AtomicInteger(nth);
    }

    /** Whether the nth request has been made. */
    public boolean hasFailed() {
        return left.get() <= 0;
    }

    @Override
    public NetlinkTransport open(NetlinkProtocol protocol) throws NetlinkException {
        return new ForwardingTransport(real.open(protocol)) {
            @Override
            public void send(ByteBuffer datagram) throws NetlinkException {
                if (left.decrementAndGet() == 0) {
                    throw new NetlinkException("send to netlink", Errno.ENOMEM);
                }
                delegate.send(datagram);
            }
        };
    }
}
