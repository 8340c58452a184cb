package io.fastdp.netlink.testing;

import io.fastdp.netlink.AttributeWriter;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkMessage;
import io.fastdp.netlink.NetlinkProtocol;
import io.fastdp.netlink.NetlinkTransport;
import io.fastdp.netlink.route.LinkIndex;
import java.net.InetAddress;
import java.util.Optional;

/** A {@link FakeRouteKernel} that also answers route lookups, all in the same way. Its routing tables list nothing. */
public final class FakeRoutingKernel extends FakeKernel {
    private static final int RTM_NEWROUTE = 24;
    private static final int RTM_GETROUTE = 26;
    private static final int RTM_GETRULE = 34;
    private static final int RTN_UNICAST = 1;
    private static final int RTA_OIF = 4;
    private static final int RTA_GATEWAY = 5;

    private final FakeRouteKernel devices;
    private Optional<LinkIndex> link = Optional.empty();
    private Optional<InetAddress> gateway = Optional.empty();

    /** Creates a kernel for which every destination is unreachable. */
    public FakeRoutingKernel(FakeRouteKernel devices) {
        this.devices = devices;
    }

    public void routeAllBy(LinkIndex newLink, Optional<InetAddress> newGateway) {
        locked(() -> {
            link = Optional.of(newLink);
            gateway = newGateway;
        });
    }

    @Override
    public NetlinkTransport open(NetlinkProtocol protocol) throws NetlinkException {
        return protocol == NetlinkProtocol.ROUTE ? super.open(protocol) : devices.open(protocol);
    }

    @Override
    protected void handle(NetlinkProtocol protocol, NetlinkMessage request, Replies replies) {
        if (request.type() != RTM_GETROUTE && request.type() != RTM_GETRULE) {
            devices.locked(() -> devices.handle(protocol, request, replies));
        } else if (!replies.isDump()) {
            lookUp(request, replies);
        }
    }

    private void lookUp(NetlinkMessage request, Replies replies) {
        if (link.isEmpty()) {
            replies.refuse(Errno.ENETUNREACH);
            return;
        }
        // struct rtmsg: the family, six bytes that do not matter here, the type and the flags
        AttributeWriter route = new AttributeWriter()
                .putU8(request.payload().get(0))
                .putU8(0)
                .putU16(0)
                .putU16(0)
                .putU8(0)
                .putU8(RTN_UNICAST)
                .putU32(0)
                .u32(RTA_OIF, link.get().value());
        gateway.ifPresent(address -> route.ip(RTA_GATEWAY, address));
        replies.object(RTM_NEWROUTE, route.toByteBuffer());
    }
}
