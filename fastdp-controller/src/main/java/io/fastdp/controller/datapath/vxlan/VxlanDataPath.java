package io.fastdp.controller.datapath.vxlan;

import io.fastdp.base.concurrent.Closer;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.controller.datapath.DataPath;
import io.fastdp.controller.datapath.SleeveOpener;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.DatapathPorts;
import io.fastdp.controller.forwarding.EventSink;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.path.AllowedSenders;
import io.fastdp.controller.forwarding.path.CleartextAllowlist;
import io.fastdp.controller.forwarding.plan.CleartextGuardPlan;
import io.fastdp.controller.forwarding.plan.SplitHorizon;
import io.fastdp.controller.forwarding.plan.TunnelPlan;
import io.fastdp.controller.kernel.DataPathReconciler;
import io.fastdp.controller.kernel.KernelPlan;
import io.fastdp.controller.kernel.KernelScheduler;
import io.fastdp.controller.kernel.ReachableEndpoints;
import io.fastdp.controller.neighbour.PeerPorts;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.odp.VportNumber;
import io.fastdp.sleeve.forwarder.SleeveForwarder;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Forwards in the kernel without openvswitch: each peer has a VXLAN device that is a port of the Linux bridge, and tc redirects
 * relay frames between peers. {@link TunnelPlan} derives the devices from the forwarding state.
 */
public final class VxlanDataPath implements DataPath {
    private final RouteNetlink route;
    private final CleartextAllowlist cleartext;
    private final boolean hasPassword;
    private final EventSink events;
    private final Closer parts;
    private final BridgeState devices;
    private final SplitHorizonFilter splitHorizon;

    /** Set by {@link #openTables}, before the agent loop starts. */
    private @Nullable VxlanDeviceReconciler table;

    /** Set by {@link #readInherited}, before the agent loop starts. */
    private boolean hasIpsec;

    public VxlanDataPath(
            BridgeState devices,
            NetlinkKernel kernel,
            RouteNetlink route,
            CleartextAllowlist cleartext,
            boolean hasPassword,
            EventSink events,
            Closer parts) {
        this.route = route;
        this.cleartext = cleartext;
        this.hasPassword = hasPassword;
        this.events = events;
        this.parts = parts;
        this.devices = devices;
        this.splitHorizon = parts.add(new SplitHorizonFilter(kernel));
    }

    @Override
    public BridgeState devices() {
        return devices;
    }

    @Override
    public DatapathPorts ports(int vxlanPort) {
        return DatapathPorts.ofTunnels(vxlanPort);
    }

    @Override
    public Inherited readInherited(boolean hasIpsec) {
        this.hasIpsec = hasIpsec;
        return new Inherited(Optional.empty(), () -> table().adopt());
    }

    @Override
    public Optional<SleeveForwarder> openSleeve(SleeveOpener opener) throws IOException {
        return opener.openAsFallback(devices, VportNumber.LOCAL);
    }

    @Override
    public DataPathReconciler openTables(Optional<SleeveForwarder> sleeve, PeerPorts peerPorts)
            throws NetlinkException {
        TunnelReader.Relay relay =
                (source, destination, frame) -> sleeve.ifPresent(it -> it.relay(source, destination, frame));
        TunnelReader reader = parts.add(TunnelReader.start(devices.routerPort().orElseThrow(), events, relay));
        table = new VxlanDeviceReconciler(route, devices, peerPorts, reader, parts.add(new TunnelSender()));
        return table;
    }

    private VxlanDeviceReconciler table() {
        return Objects.requireNonNull(table, "the tables are not open");
    }

    @Override
    public KernelPlan plan(ForwardingState state) {
        TunnelPlan tunnels = TunnelPlan.of(state);
        SplitHorizon horizon = SplitHorizon.of(state, tunnels);
        // A VXLAN device accepts frames from any host, so the senders are limited to the current neighbours.
        CleartextAllowlist senders = cleartext.among(state.links());
        // With a password the kernel looks up IPsec policies in any case, and only they can tell encrypted packets.
        Optional<AllowedSenders> filter = hasIpsec && hasPassword
                ? Optional.empty()
                : Optional.of(senders.hosts(state.ports().vxlan().keySet()));
        return new KernelPlan(
                KernelPlan.ipsec(state, senders, cleartext),
                CleartextGuardPlan.of(state, cleartext),
                filter,
                () -> {
                    splitHorizon.want(horizon);
                    table().want(tunnels);
                },
                ReachableEndpoints.of(state, true));
    }

    /** Each device has its own UDP port, so nothing needs to be opened. */
    @Override
    public void openVxlanPort(int udpPort, KernelScheduler scheduler) {
        events.post(new AgentEvent.VxlanVportOpened(udpPort, new VportNumber(udpPort)));
    }
}
