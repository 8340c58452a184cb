package io.fastdp.agent.cds;

import io.fastdp.controller.device.DeviceNames;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetlinkProtocol;
import io.fastdp.netlink.NetlinkTransport;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.LinkSpec;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.testing.FakeRouteKernel;
import io.fastdp.odp.Action;
import io.fastdp.odp.DatapathIndex;
import io.fastdp.odp.FlowKey;
import io.fastdp.odp.FlowKeys;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.TunnelKey;
import io.fastdp.odp.VportNumber;
import io.fastdp.odp.VportSpec;
import io.fastdp.odp.testing.Execution;
import io.fastdp.odp.testing.FakeOvsKernel;
import java.util.List;
import java.util.Set;

/**
 * A simulated kernel with the network devices of one node, so that a whole agent can run without privileges. Its tunnel
 * traffic can be delivered to another simulated node.
 */
public final class SimulatedNode implements NetlinkKernel {
    static final String BRIDGE = "made-up-bridge";
    static final String DATAPATH = "made-up-dp";

    private static final String POD = "made-up-pod";

    private final FakeOvsKernel openvswitch = new FakeOvsKernel();
    private final FakeRouteKernel links = new FakeRouteKernel(openvswitch);
    private final DatapathIndex datapath;
    private final VportNumber vxlan;

    /** Creates a bridge, a datapath and a pod. The bridge is not connected to the datapath yet. */
    public SimulatedNode(MacAddress mac, int udpPort) throws NetlinkException {
        openvswitch.addNetdev(DeviceNames.DATAPATH_PORT);
        openvswitch.addNetdev(DeviceNames.SLEEVE_PORT);
        try (OdpClient odp = OdpClient.open(openvswitch);
                RouteNetlink route = RouteNetlink.open(links)) {
            // The agent binds a real ARP socket to the bridge's index. The first index is that of the loopback device.
            route.links().create(LinkSpec.bridge(BRIDGE).withMac(mac));
            datapath = odp.datapaths().create(DATAPATH, Set.of()).index();
            // A datapath has the index of its device. The agent would take any other for a replaced device.
            links.addLink(DATAPATH, "openvswitch", datapath.value());
            vxlan = odp.vports()
                    .create(datapath, new VportSpec.Vxlan("vxlan-" + udpPort, udpPort), List.of())
                    .number();
            LinkIndex bridge = route.links().get(BRIDGE).orElseThrow().index();
            route.links().create(LinkSpec.veth(POD, LinkSpec.peer(POD + "-in")).withMaster(bridge));
        }
    }

    @Override
    public NetlinkTransport open(NetlinkProtocol protocol) throws NetlinkException {
        return links.open(protocol);
    }

    /** The pod sends a frame. */
    void podSends(MacAddress from) {
        links.frameFrom(from, POD);
    }

    /** Whether the flow dump contains this text. */
    boolean hasFlow(String text) {
        return openvswitch.describe().contains(text);
    }

    /** Delivers the frames that this node has sent into tunnels to the other node. */
    public void deliverTo(SimulatedNode other) {
        for (Execution sent : openvswitch.takeExecutions()) {
            for (Action action : sent.actions()) {
                if (action instanceof Action.SetTunnel set) {
                    other.receive(set.tunnel(), sent);
                }
            }
        }
    }

    private void receive(TunnelKey tunnel, Execution sent) {
        // A heartbeat: all-zero MAC addresses and no EtherType.
        FlowKeys key = FlowKeys.of(
                new FlowKey.Tunnel(tunnel),
                new FlowKey.InPort(vxlan),
                new FlowKey.Ethernet(MacAddress.ZERO, MacAddress.ZERO));
        openvswitch.miss(datapath, 0, key, sent.frame().toByteBuffer());
    }
}
