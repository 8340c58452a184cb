package io.fastdp.diagnostics.testing;

import static com.google.common.net.InetAddresses.forString;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.neighbour.BridgeNeighbours;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetlinkMessage;
import io.fastdp.netlink.NetlinkProtocol;
import io.fastdp.netlink.route.InterfaceAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.LinkSpec;
import io.fastdp.netlink.route.Neighbour;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.testing.FailingKernel;
import io.fastdp.netlink.testing.FakeKernel;
import io.fastdp.netlink.testing.FakeRouteKernel;
import io.fastdp.netlink.testing.FakeRoutingKernel;
import io.fastdp.netlink.testing.FakeXfrmKernel;
import io.fastdp.netlink.testing.Replies;
import io.fastdp.odp.DatapathIndex;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.VportNumber;
import io.fastdp.odp.VportSpec;
import io.fastdp.odp.testing.FakeOvsKernel;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/** The fake kernel of a node with an uplink, a bridge and a datapath. It has no nftables. */
public final class FakeNode {
    public static final HostResourceNames NAMES = new HostResourceNames("weave", "datapath", "/nonexistent/weave");

    /** A kernel that refuses every request, as it does for a process without privileges. */
    public static final NetlinkKernel REFUSING = new FakeKernel() {
        @Override
        protected void handle(NetlinkProtocol protocol, NetlinkMessage request, Replies replies) {
            replies.refuse(Errno.EPERM);
        }
    };

    public final FakeOvsKernel ovs = new FakeOvsKernel();
    private final FakeXfrmKernel xfrm = new FakeXfrmKernel();
    private final FakeRouteKernel devices = new FakeRouteKernel(protocol -> switch (protocol) {
        case GENERIC -> ovs.open(protocol);
        case XFRM -> xfrm.open(protocol);
        default -> throw new NetlinkException("open netlink socket", Errno.EPROTONOSUPPORT);
    });
    public final FakeRoutingKernel kernel = new FakeRoutingKernel(devices);

    /** The test's own socket, which does not count among those of {@link #kernel}. */
    public final RouteNetlink route = RouteNetlink.open(devices);

    public final LinkIndex uplink = create(LinkSpec.dummy("eth0"));
    public final LinkIndex bridge = create(LinkSpec.bridge("weave"));
    public final DatapathIndex datapath;
    public final VportNumber fromBridge;

    public FakeNode() throws IOException {
        create(LinkSpec.veth(DeviceNames.ROUTER_PORT, LinkSpec.peer(DeviceNames.DATAPATH_PORT))
                .withMaster(bridge));
        route.addresses().add(new InterfaceAddress(uplink, IpPrefix.parse("192.0.2.1/24")));
        route.addresses().add(new InterfaceAddress(bridge, IpPrefix.parse("10.32.0.1/12")));
        ovs.addNetdev(DeviceNames.DATAPATH_PORT);
        try (OdpClient odp = OdpClient.open(ovs)) {
            datapath = odp.datapaths().create("datapath", Set.of()).index();
            fromBridge = odp.vports()
                    .create(datapath, new VportSpec.Netdev(DeviceNames.DATAPATH_PORT), List.of(0))
                    .number();
        }
    }

    public LinkIndex create(LinkSpec link) throws NetlinkException {
        route.links().create(link.started());
        return route.links().get(link.name()).orElseThrow().index();
    }

    /** Adds the bridge's entries for a container behind a port, as the agent does. */
    public void announce(String address, MacAddress mac, String port) throws NetlinkException {
        route.neighbours().put(Neighbour.permanent(bridge, forString(address), mac, BridgeNeighbours.PROTOCOL));
        devices.frameFrom(mac, port);
    }

    /** Code that reads from a kernel. */
    public interface Reading {
        void from(NetlinkKernel kernel) throws IOException;
    }

    /** Fails each request of a reading in turn. The reading must throw rather than return a part, and leak no socket. */
    public void assertEachFailureIsReported(Reading reading) {
        for (int nth = 1; ; nth++) {
            FailingKernel failing = new FailingKernel(kernel, nth);
            Throwable thrown = catchThrowable(() -> reading.from(failing));
            assertThat(kernel.openSockets() + ovs.openSockets())
                    .as("sockets left after request %d", nth)
                    .isZero();
            if (!failing.hasFailed()) {
                assertThat(thrown).isNull();
                assertThat(nth).isGreaterThan(1);
                return;
            }
            assertThat(thrown).as("request %d", nth).isInstanceOf(IOException.class);
        }
    }
}
