package io.fastdp.controller.datapath.openvswitch;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import io.fastdp.base.concurrent.Closer;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.attach.AttachedContainers;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.PortAttacher;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.controller.datapath.DataPath;
import io.fastdp.controller.datapath.DatapathState;
import io.fastdp.controller.datapath.SleeveOpener;
import io.fastdp.controller.device.BridgeException;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.ContainerPorts;
import io.fastdp.controller.forwarding.DatapathPorts;
import io.fastdp.controller.forwarding.EventSink;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.path.CleartextAllowlist;
import io.fastdp.controller.forwarding.plan.IncrementalFlowPlanner;
import io.fastdp.controller.forwarding.routing.TunnelId;
import io.fastdp.controller.kernel.DataPathReconciler;
import io.fastdp.controller.kernel.KernelPlan;
import io.fastdp.controller.kernel.KernelScheduler;
import io.fastdp.controller.kernel.ProgrammerCounters;
import io.fastdp.controller.kernel.ReachableEndpoints;
import io.fastdp.controller.neighbour.PeerPorts;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.odp.DatapathIndex;
import io.fastdp.odp.Flow;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.OdpEvents;
import io.fastdp.odp.Vport;
import io.fastdp.odp.VportNumber;
import io.fastdp.sleeve.forwarder.SleeveForwarder;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards in the kernel's openvswitch datapath. {@link IncrementalFlowPlanner} derives the flows from the forwarding state, and
 * frames that match no flow reach the agent as upcalls. Containers are attached to a Linux bridge in front of the
 * datapath or, with {@code --no-bridged-fastdp}, directly as vports.
 */
public final class OpenvswitchDataPath implements DataPath {
    /** Keeps the sum of the estimates within an integer. */
    private static final int MAX_COUNT = 100_000;

    private static final Logger LOG = LoggerFactory.getLogger(OpenvswitchDataPath.class);

    private final NetlinkKernel kernel;
    private final CleartextAllowlist cleartext;
    private final EventSink events;
    private final OpenProblems problems;
    private final BridgeState devices;
    private final DatapathState datapath;
    private final UpcallRegistration claim;
    private final OdpClient odp;
    private final UpcallReader upcalls;
    private final UpcallReader heartbeats;
    private final UpcallReconciler dispatch;
    private final FlowReconciler flows;
    private final VportAdder vports;
    private final IncrementalFlowPlanner plans = new IncrementalFlowPlanner();

    // These are confined to the caller of takeMisses.
    private long readBefore;
    private long lostBefore;

    /**
     * Opens the sockets, but starts no thread.
     *
     * @param claim has claimed the datapath's upcalls while the devices were set up
     */
    public OpenvswitchDataPath(
            BridgeState devices,
            UpcallRegistration claim,
            NetlinkKernel kernel,
            CleartextAllowlist cleartext,
            EventSink events,
            OpenProblems problems,
            ProgrammerCounters counters,
            Closer parts)
            throws NetlinkException {
        this.kernel = kernel;
        this.cleartext = cleartext;
        this.events = events;
        this.problems = problems;
        this.devices = devices;
        this.datapath = devices.openvswitch().orElseThrow();
        this.claim = claim;
        DatapathIndex index = datapath.index();
        this.odp = parts.add(OdpClient.open(kernel));
        parts.add(new DatapathRelease(odp, index));
        this.upcalls = parts.add(new UpcallReader("fastdp-upcall", claim.misses(), index, events));
        this.heartbeats = parts.add(new UpcallReader("fastdp-heartbeat", claim.heartbeats(), index, events));
        this.dispatch = parts.add(new UpcallReconciler(odp, OdpEvents.open(kernel), index, claim, events));
        this.flows = new FlowReconciler(odp, index, counters);
        this.vports = new VportAdder(kernel, index, claim);
    }

    @Override
    public BridgeState devices() {
        return devices;
    }

    @Override
    public DatapathPorts ports(int vxlanPort) {
        return new DatapathPorts(
                datapath.access(),
                datapath.sleeveVport(),
                ImmutableMap.copyOf(datapath.vxlanVports()),
                vxlanPort,
                claim.heartbeats().portId());
    }

    private boolean containersAreVports() {
        return datapath.access() instanceof ContainerPorts.Direct;
    }

    @Override
    public PortAttacher portAttacher(RouteNetlink route) {
        return containersAreVports() ? new VportAttacher(odp, datapath.index(), claim) : new PortAttacher.Bridge(route);
    }

    @Override
    public void follow(AttachedContainers attached) {
        if (containersAreVports()) {
            attached.follow(all -> events.post(vportsOf(all)));
        }
    }

    private AgentEvent vportsOf(List<Attachment> attached) throws NetlinkException {
        Map<String, VportNumber> byLink = DatapathState.containers(odp, datapath.index());
        ImmutableMap<MacAddress, VportNumber> byMac = attached.stream()
                .filter(each -> byLink.containsKey(each.hostLink()))
                .collect(ImmutableMap.toImmutableMap(
                        Attachment::mac, each -> byLink.get(each.hostLink()), (one, other) -> one));
        return new AgentEvent.VportsListed(ImmutableSet.copyOf(byLink.values()), byMac);
    }

    @Override
    public Inherited readInherited(boolean hasIpsec) throws NetlinkException {
        List<Flow> found = flows();
        Optional<AgentEvent> containers = containersAreVports() ? Optional.of(vportsIn(found)) : Optional.empty();
        return new Inherited(TunnelId.sender(found, datapath.vxlanVports().values()), () -> {
            flows.adopt(found);
            containers.ifPresent(events::post);
        });
    }

    /** Recovers from inherited flows which containers are behind which vports. */
    private AgentEvent vportsIn(List<Flow> found) throws NetlinkException {
        ImmutableSet<VportNumber> existing = ImmutableSet.copyOf(
                DatapathState.containers(odp, datapath.index()).values());
        Map<MacAddress, VportNumber> byMac =
                Maps.filterValues(ContainerPorts.Direct.stations(found), existing::contains);
        return new AgentEvent.VportsListed(existing, ImmutableMap.copyOf(byMac));
    }

    @Override
    public Optional<SleeveForwarder> openSleeve(SleeveOpener opener) throws IOException {
        return opener.openAsFallback(devices, datapath.sleeveVport());
    }

    @Override
    public DataPathReconciler openTables(Optional<SleeveForwarder> sleeve, PeerPorts peerPorts) {
        return flows;
    }

    @Override
    public void start() throws NetlinkException {
        upcalls.start();
        heartbeats.start();
        dispatch.start();
    }

    @Override
    public KernelPlan plan(ForwardingState state) {
        return KernelPlan.of(state, cleartext, flows.want(plans.next(state)), ReachableEndpoints.of(state, false));
    }

    @Override
    public void openVxlanPort(int udpPort, KernelScheduler scheduler) {
        scheduler.run("vxlan vport " + udpPort, () -> {
            try {
                events.post(new AgentEvent.VxlanVportOpened(udpPort, vports.ensureVxlan(udpPort)));
            } catch (BridgeException e) {
                LOG.info("Unable to use fastdp for connections to UDP port {}: {}", udpPort, e.getMessage());
            }
        });
    }

    @Override
    public void closeVxlanPort(int udpPort, KernelScheduler scheduler) {
        scheduler.run("vxlan vport " + udpPort, () -> {
            try (RouteNetlink route = RouteNetlink.open(kernel)) {
                new VxlanVports(route, odp, datapath.index(), claim.receivers()).remove(udpPort);
            }
        });
    }

    @Override
    public void restoreBridgePort(KernelScheduler scheduler) {
        scheduler.run("vport to the bridge", () -> {
            try {
                events.post(new AgentEvent.BridgeVportOpened(vports.ensureNetdev(DeviceNames.DATAPATH_PORT)));
                problems.resolve("bridge vport");
            } catch (BridgeException e) {
                reportLostVport("bridge vport", "No frame reaches or leaves the containers of this node", e);
            }
        });
    }

    @Override
    public void restoreSleevePort(KernelScheduler scheduler) {
        scheduler.run("vport to the sleeve thread", () -> {
            try {
                events.post(new AgentEvent.SleeveVportOpened(vports.ensureNetdev(DeviceNames.SLEEVE_PORT)));
                problems.resolve("sleeve vport");
            } catch (BridgeException e) {
                reportLostVport("sleeve vport", "No frame can be sent over sleeve", e);
            }
        });
    }

    private void reportLostVport(String cause, String what, BridgeException failure) {
        if (failure.getCause() instanceof NetlinkException why && why.is(Errno.ENODEV)) {
            LOG.debug("The device is missing too, and must be recreated first: {}", failure.getMessage());
        } else {
            String line = what + ": " + failure.getMessage();
            LOG.error("{}", line);
            problems.report(cause, ProblemCode.KERNEL_PROGRAMMING, line);
        }
    }

    @Override
    public List<Vport> vports() throws NetlinkException {
        return odp.vports().list(datapath.index());
    }

    @Override
    public List<Flow> flows() throws NetlinkException {
        return odp.flows().dump(datapath.index());
    }

    @Override
    public Multiset<MacAddress> takeMisses() throws NetlinkException {
        Multiset<MacAddress> senders = upcalls.takeSenders();
        if (!senders.isEmpty()) {
            // If the queue has overflowed, the misses that were read are a sample.
            long read = upcalls.misses();
            long lost = odp.datapaths()
                    .get(datapath.index())
                    .map(it -> it.stats().lost())
                    .orElse(lostBefore);
            double factor = 1 + (double) Math.max(0, lost - lostBefore) / Math.max(1, read - readBefore);
            readBefore = read;
            lostBefore = lost;
            for (MacAddress each : List.copyOf(senders.elementSet())) {
                senders.setCount(each, (int) Math.min(MAX_COUNT, senders.count(each) * factor));
            }
        }
        return senders;
    }

    @Override
    public UpcallCounts upcalls() {
        return new UpcallCounts(
                upcalls.received() + heartbeats.received(),
                upcalls.misses(),
                upcalls.malformed() + heartbeats.malformed());
    }
}
