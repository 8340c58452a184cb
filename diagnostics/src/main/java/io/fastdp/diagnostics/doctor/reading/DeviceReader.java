package io.fastdp.diagnostics.doctor.reading;

import com.google.common.collect.Lists;
import com.google.common.net.InetAddresses;
import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.StateFile;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.device.BridgeFeature;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.neighbour.BridgeNeighbours;
import io.fastdp.controller.state.SavedState;
import io.fastdp.controller.state.StateJournal;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.Devices;
import io.fastdp.diagnostics.packetpath.NetworkManagerDetector;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.InterfaceAddress;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.odp.Datapath;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.OdpUnavailableException;
import io.fastdp.odp.Vport;
import java.io.IOException;
import java.net.Inet4Address;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Reads the host's links, routes, neighbour entries and openvswitch datapath from the kernel, for {@code fastdp
 * doctor}. Needs no privileges. Confined to one thread at a time.
 */
public final class DeviceReader {
    private static final int NOARP = 0x40;

    private final NetlinkKernel kernel;
    private final HostResourceNames parts;
    private final boolean agentIsDown;
    private int neighbours;
    private boolean hasInstalledNeighbours;

    /** @param agentIsDown whether no agent is running that would restore missing neighbour entries */
    public DeviceReader(NetlinkKernel kernel, HostResourceNames parts, boolean agentIsDown) {
        this.kernel = kernel;
        this.parts = parts;
        this.agentIsDown = agentIsDown;
    }

    public static Devices unknown(HostResourceNames parts) {
        return new Devices(
                parts.bridge(),
                parts.datapath(),
                List.of(),
                List.of(),
                List.of(),
                Optional.empty(),
                0,
                List.of(),
                Map.of(),
                List.of());
    }

    /** The number of neighbour entries that {@link #read} found and that count towards the kernel's limit. */
    public int neighbours() {
        return neighbours;
    }

    public Devices read(DoctorFileReader files) throws IOException {
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            List<Link> links = route.links().list();
            Optional<Link> bridge = links.stream()
                    .filter(link -> link.name().equals(parts.bridge()))
                    .findFirst();
            countNeighbours(route, links);
            Optional<Set<String>> vports = Optional.empty();
            long flows = 0;
            try (OdpClient odp = OdpClient.open(kernel)) {
                Optional<Datapath> datapath = parts.findDatapath(odp);
                if (datapath.isPresent()) {
                    flows = datapath.get().stats().flows();
                    vports = Optional.of(odp.vports().list(datapath.get().index()).stream()
                            .map(Vport::name)
                            .collect(Collectors.toUnmodifiableSet()));
                }
            } catch (OdpUnavailableException e) {
                flows = 0; // this kernel has no datapaths
            }
            return new Devices(
                    parts.bridge(),
                    parts.datapath(),
                    links,
                    bridge.isPresent() ? addresses(route, bridge.get()) : List.of(),
                    route.routes().list(),
                    vports,
                    flows,
                    agentIsDown && bridge.isPresent() && !hasInstalledNeighbours ? savedRemoteAddresses() : List.of(),
                    managers(links, files),
                    bridge.isPresent()
                            ? BridgeFeature.enabled(route, bridge.get().index())
                            : List.of());
        }
    }

    /**
     * Counts the dynamic neighbour entries, and looks for those that the agent has installed. The kernel walks its whole
     * table for each link, so the agent's many bridge ports, which have no entries, are left out.
     */
    private void countNeighbours(RouteNetlink route, List<Link> links) throws NetlinkException {
        for (Link link : links) {
            if (!link.isLoopback() && !DeviceNames.isTunnel(link) && !DeviceNames.isPort(link)) {
                boolean isBridge = link.name().equals(parts.bridge());
                route.neighbours().forEach(link.index(), each -> {
                    if (each.isPermanent()) {
                        hasInstalledNeighbours |= isBridge && each.protocol() == BridgeNeighbours.PROTOCOL;
                    } else if (each.address() instanceof Inet4Address && (each.state() & NOARP) == 0) {
                        neighbours++;
                    }
                });
            }
        }
    }

    private static List<Cidr> addresses(RouteNetlink route, Link bridge) throws NetlinkException {
        return Cidr.ipv4(Lists.transform(route.addresses().of(bridge.index()), InterfaceAddress::prefix));
    }

    /** Returns the addresses of remote containers according to the agent's saved state. */
    private List<String> savedRemoteAddresses() throws IOException {
        Path file = AgentFile.STATE.path(parts.dbPrefix());
        Optional<byte[]> content =
                Files.isReadable(file) ? StateFile.content(Files.readAllBytes(file)) : Optional.empty();
        if (content.isEmpty()) {
            return List.of();
        }
        SavedState saved = StateJournal.read(file, content.get());
        Set<PeerName> reachable = saved.routingTable().peers().keySet();
        return saved.endpointClaims().all().stream()
                .filter(claim -> claim.present() && reachable.contains(claim.peer()))
                .filter(claim -> !claim.isAboutPeer())
                .flatMap(claim -> claim.addresses().stream())
                .map(InetAddresses::toAddrString)
                .toList();
    }

    private Map<String, String> managers(List<Link> links, DoctorFileReader files) throws IOException {
        Map<String, String> managers = new TreeMap<>();
        if (!NetworkManagerDetector.applyToThisNamespace()) {
            return managers;
        }
        NetworkManagerDetector programs = new NetworkManagerDetector(files.root());
        for (Link link : links) {
            boolean ours = link.name().startsWith(DeviceNames.PREFIX)
                    || link.name().equals(parts.bridge())
                    || link.name().equals(parts.datapath());
            if (ours) {
                programs.of(link.index().value()).ifPresent(program -> managers.put(link.name(), program));
            }
        }
        return managers;
    }
}
