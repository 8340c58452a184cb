package io.fastdp.tests.lab.weave;

import io.fastdp.netlink.NetlinkClosedException;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.odp.Action;
import io.fastdp.odp.DatapathIndex;
import io.fastdp.odp.FlowMatch;
import io.fastdp.odp.FlowPut;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.PacketOut;
import io.fastdp.odp.TunnelKey;
import io.fastdp.odp.Upcall;
import io.fastdp.odp.UpcallSocket;
import io.fastdp.odp.VportNumber;
import io.fastdp.odp.VportSpec;
import io.fastdp.tests.lab.StaticFlowDatapath;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet4Address;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Simulates Weave Net's reactive datapath for one pod and one neighbour. The first frame between two addresses misses,
 * is forwarded, and installs a flow for that pair.
 */
final class WeaveDatapath implements AutoCloseable {
    private final OdpClient client;
    private final UpcallSocket misses;
    private final DatapathIndex datapath;
    private final VportNumber pod;
    private final VportNumber vxlan;

    /** The way to the neighbour: the tunnel id of what goes there, and addresses on the underlay. */
    record Tunnel(long id, Inet4Address here, Inet4Address there) {}

    /** @param pod the device that leads to it */
    WeaveDatapath(NetworkNamespace namespace, String pod) throws IOException {
        client = OdpClient.open(namespace.kernel());
        misses = UpcallSocket.open(namespace.kernel());
        datapath = client.datapaths().create("datapath", Set.of()).index();
        this.pod = create(new VportSpec.Netdev(pod));
        vxlan = StaticFlowDatapath.createVxlanVport(
                        namespace, datapath, new VportSpec.Vxlan("vxlan-6784", 6784), misses.portId())
                .number();
    }

    private VportNumber create(VportSpec spec) throws IOException {
        return client.vports().create(datapath, spec, List.of(misses.portId())).number();
    }

    /** Hands over all misses, on a thread of its own, until this is closed. */
    void onMiss(Consumer<Upcall> handler) {
        Thread thread = new Thread(() -> read(handler), "original-misses");
        thread.setDaemon(true);
        thread.start();
    }

    private void read(Consumer<Upcall> handler) {
        try {
            while (true) {
                misses.receive(Duration.ofHours(1)).forEach(handler);
            }
        } catch (NetlinkClosedException e) {
            return; // as it should end
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends the neighbour a frame of our own. */
    void send(byte[] frame, Tunnel tunnel) throws IOException {
        client.packets().execute(datapath, List.of(PacketOut.of(ByteBuffer.wrap(frame), encapsulate(tunnel))));
    }

    /** Gives the pod a frame that came by other means, for which there is never a flow. */
    void deliver(ByteBuffer frame) throws IOException {
        client.packets().execute(datapath, List.of(PacketOut.of(frame, List.of(new Action.Output(pod)))));
    }

    /** Gives the pod a missed frame from a tunnel, and all that follow with the same addresses. */
    void deliver(Upcall miss, TunnelKey outer) throws IOException {
        FlowMatch.Builder match = FlowMatch.builder()
                .inPort(vxlan)
                .tunnel(outer.id(), (Inet4Address) outer.src(), (Inet4Address) outer.dst());
        forward(miss, match, List.of(new Action.Output(pod)));
    }

    /** Sends the neighbour a missed frame of the pod, and all that follow with the same addresses. */
    void encapsulate(Upcall miss, Tunnel tunnel) throws IOException {
        forward(miss, FlowMatch.builder().inPort(pod), encapsulate(tunnel));
    }

    private void forward(Upcall miss, FlowMatch.Builder match, List<Action> actions) throws IOException {
        match.exact(miss.key().ethernet().orElseThrow());
        client.packets().execute(datapath, List.of(PacketOut.of(miss, actions)));
        client.flows().put(datapath, List.of(FlowPut.of(match.build(), actions)));
    }

    private List<Action> encapsulate(Tunnel tunnel) {
        TunnelKey outer = TunnelKey.builder()
                .id(tunnel.id())
                .src(tunnel.here())
                .dst(tunnel.there())
                .ttl(64)
                .dontFragment()
                .build();
        return List.of(new Action.SetTunnel(outer), new Action.Output(vxlan));
    }

    @Override
    public void close() throws IOException {
        misses.close();
        client.datapaths().delete(datapath);
        client.close();
    }
}
