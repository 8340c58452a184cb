package io.fastdp.controller.datapath;

import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.EventSink;
import io.fastdp.controller.forwarding.MissedFrame;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.odp.FlowKey;
import io.fastdp.odp.FlowKeys;
import io.fastdp.odp.VportNumber;
import io.fastdp.sleeve.forwarder.SleeveListener;
import io.fastdp.sleeve.path.UdpAddress;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns the callbacks of sleeve, the user-space fallback overlay, into events for the agent's main event loop. Called
 * on the thread that runs sleeve.
 */
public final class SleeveEventAdapter implements SleeveListener {
    private static final Logger LOG = LoggerFactory.getLogger(SleeveEventAdapter.class);

    private final EventSink events;
    private final Optional<FlowKeys> origin;

    /** @param vport where frames of the sleeve thread enter the datapath, if there is one */
    public SleeveEventAdapter(EventSink events, Optional<VportNumber> vport) {
        this.events = events;
        this.origin = vport.map(number -> new FlowKeys(List.of(new FlowKey.InPort(number))));
    }

    @Override
    public void established(long connection) {
        events.post(new AgentEvent.SleeveEstablished(connection));
    }

    @Override
    public void failed(long connection, String reason) {
        events.post(new AgentEvent.SleeveFailed(connection, reason));
    }

    @Override
    public void unanswered(long connection) {
        events.post(new AgentEvent.SleeveUnanswered(connection));
    }

    @Override
    public void mtuVerified(long connection, int mtu) {
        events.post(new AgentEvent.SleeveVerified(connection, mtu));
    }

    @Override
    public void moved(long connection, UdpAddress to) {
        LOG.debug("Sleeve of connection {} sends to {} from now on", connection, to);
    }

    @Override
    public void learned(MacAddress mac, PeerName at) {
        events.post(new AgentEvent.FrameLearned(mac, at));
    }

    @Override
    public void forKernel(PeerName source, PeerName destination, byte[] frame) {
        origin.flatMap(vport -> MissedFrame.of(vport, frame))
                .ifPresent(whole -> events.post(new AgentEvent.FrameRelayed(source, destination, whole)));
    }
}
