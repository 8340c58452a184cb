package io.fastdp.controller.datapath;

import io.fastdp.base.concurrent.Closer;
import io.fastdp.controller.config.MeshOptions;
import io.fastdp.controller.forwarding.EventSink;
import io.fastdp.controller.overlay.MeshConfigFactory;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.odp.VportNumber;
import io.fastdp.sleeve.forwarder.SleeveForwarder;
import io.fastdp.sleeve.path.UdpAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the sleeve forwarder, which every data path needs, without starting it.
 *
 * @param clock monotonic time since the agent started
 * @param parts closes the forwarder with the agent
 */
public record SleeveOpener(PeerName self, MeshOptions mesh, EventSink events, Supplier<Duration> clock, Closer parts) {
    private static final Logger LOG = LoggerFactory.getLogger(SleeveOpener.class);

    /**
     * Opens sleeve for a kernel data path, which uses it for peers that VXLAN does not reach. A failure is logged and
     * gives empty.
     *
     * @param port where frames from sleeve enter the kernel data path
     */
    public Optional<SleeveForwarder> openAsFallback(BridgeState devices, VportNumber port) throws IOException {
        try {
            return Optional.of(open(devices, Optional.of(port)));
        } catch (NetlinkException e) {
            LOG.warn("Sleeve is off ({}); peers that VXLAN does not reach are unreachable", e.getMessage());
            return Optional.empty();
        }
    }

    /** Opens sleeve as the only data path. */
    public SleeveForwarder open(BridgeState devices) throws IOException {
        return open(devices, Optional.empty());
    }

    private SleeveForwarder open(BridgeState devices, Optional<VportNumber> port) throws IOException {
        int udpPort = mesh.port();
        UdpAddress local = MeshConfigFactory.host(mesh)
                .map(host -> UdpAddress.of(new InetSocketAddress(host, udpPort)))
                .orElse(UdpAddress.any(udpPort));
        SleeveEventAdapter listener = new SleeveEventAdapter(events, port);
        return parts.add(SleeveForwarder.open(self, local, devices.capture(), devices.captureName(), listener, clock));
    }
}
