package io.fastdp.netlink.testing;

import io.fastdp.netlink.MessagePattern;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkOption;
import io.fastdp.netlink.NetlinkTransport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Forwards every call to another transport. Subclasses override the calls that they observe or change. */
public abstract class ForwardingTransport implements NetlinkTransport {
    protected final NetlinkTransport delegate;

    protected ForwardingTransport(NetlinkTransport delegate) {
        this.delegate = delegate;
    }

    @Override
    public int portId() {
        return delegate.portId();
    }

    @Override
    public void send(ByteBuffer datagram) throws NetlinkException {
        delegate.send(datagram);
    }

    @Override
    public Optional<ByteBuffer> receive(Duration timeout) throws NetlinkException {
        return delegate.receive(timeout);
    }

    @Override
    public void joinGroup(int group) throws NetlinkException {
        delegate.joinGroup(group);
    }

    @Override
    public void ignore(List<MessagePattern> patterns) throws NetlinkException {
        delegate.ignore(patterns);
    }

    @Override
    public void setOption(NetlinkOption option, boolean enabled) throws NetlinkException {
        delegate.setOption(option, enabled);
    }

    @Override
    public int setReceiveBuffer(int bytes) throws NetlinkException {
        return delegate.setReceiveBuffer(bytes);
    }

    @Override
    public void wake() {
        delegate.wake();
    }

    @Override
    public void close() {
        delegate.close();
    }
}
